// Extracts the English texts from the calls of the web client's functions in shared/i18n.mjs.

import ts from 'typescript';

import { placeholdersIn } from './catalog_rules.mjs';

/**
 * For each function: the position of its first literal, how many literals precede its values, and its catalog entries.
 * @type {Map<string, {first: number, literals: number, entries: (texts: string[]) => Record<string, string>}>}
 */
const FUNCTIONS = new Map([
  ['t', { first: 0, literals: 1, entries: ([text]) => ({ [text]: text }) }],
  ['rich', { first: 0, literals: 1, entries: ([text]) => ({ [text]: text }) }],
  ['tAs', { first: 0, literals: 2, entries: ([context, text]) => ({ [`${text}_${context}`]: text }) }],
  ['plural', { first: 1, literals: 2, entries: ([one, other]) => ({ [`${other}_one`]: one, [`${other}_other`]: other }) }],
]);

/** The attributes whose values are for style sheets, scripts and browsers, and mustn't be translated. */
const DATA_ATTRIBUTES = new Set(['class', 'id', 'for', 'role', 'type']);

/**
 * Returns the text of a string literal, or of several that are joined with +.
 * @param {ts.Node | undefined} node
 * @returns {string | undefined}
 */
function literalOf(node) {
  if (node && ts.isStringLiteralLike(node)) return node.text;
  if (!node || !ts.isBinaryExpression(node) || node.operatorToken.kind !== ts.SyntaxKind.PlusToken) return undefined;
  const parts = [literalOf(node.left), literalOf(node.right)];
  return parts.includes(undefined) ? undefined : parts.join('');
}

/**
 * Returns the placeholders to which a call gives no value, as far as its source shows.
 * @param {string[]} texts
 * @param {ts.Node | undefined} values
 */
function unfilled(texts, values) {
  const placeholders = texts.flatMap(placeholdersIn);
  if (!values) return placeholders;
  if (!ts.isObjectLiteralExpression(values) || values.properties.some(ts.isSpreadAssignment)) return [];
  return placeholders.filter((name) => !values.properties.some((property) => property.name?.getText() === name));
}

/**
 * Returns the catalog entries of a call, or what is wrong with it.
 * @param {ts.CallExpression} call
 * @returns {{entries?: Record<string, string>, problem?: string}}
 */
function readCall(call) {
  const name = call.expression.getText();
  const shape = FUNCTIONS.get(name);
  if (!shape) return {};

  const property = ts.isPropertyAssignment(call.parent) ? call.parent.name.getText() : '';
  if (DATA_ATTRIBUTES.has(property)) return { problem: `${property} takes no translated text` };

  const end = shape.first + shape.literals;
  const texts = call.arguments.slice(shape.first, end).map(literalOf).filter((text) => text !== undefined);
  if (texts.length < shape.literals) return { problem: `${name} takes string literals, with placeholders such as {name}` };

  const [missing] = unfilled(texts, call.arguments[end]).filter((value) => name !== 'plural' || value !== 'count');
  return missing ? { problem: `no value for {${missing}}` } : { entries: shape.entries(texts) };
}

/**
 * Returns the texts by key, in the order of their first use, which keeps those of one screen together.
 * @param {{path: string, code: string}[]} sources
 */
export function extractTexts(sources) {
  /** @type {Record<string, string>} */
  const texts = {};
  /** @type {string[]} */
  const problems = [];

  for (const { path, code } of sources) {
    const file = ts.createSourceFile(path, code, ts.ScriptTarget.Latest, true);
    const visit = (/** @type {ts.Node} */ node) => {
      const { entries, problem } = ts.isCallExpression(node) ? readCall(node) : {};
      Object.assign(texts, entries);
      if (problem) problems.push(`${path}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}: ${problem}`);
      node.forEachChild(visit);
    };
    visit(file);
  }
  return { texts, problems };
}
