// Prints mutants of the state code as JSON, drawn from a seed: node draw.mjs SEED COUNT
//
// Each statement in a function has one mutant. An `if` or `while` has its condition negated, and a call, assignment,
// `return`, `throw`, `break` or `continue` is deleted. Declarations have none, because any run would notice.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const ts = createRequire(new URL('../../../../../.ci/js/', import.meta.url))('typescript');

const STATE = new URL('../../../static/js/state/', import.meta.url);
const DELETED = ['Expression', 'Return', 'Throw', 'Break', 'Continue'].map((kind) => ts.SyntaxKind[`${kind}Statement`]);

/**
 * @typedef {object} Mutant
 * @property {string} name it stays the same while other functions change
 * @property {string} file
 * @property {number} line
 * @property {number} start of what is replaced, in UTF-16 code units
 * @property {number} end
 * @property {string} replacement
 */

/** Returns how a node is mutated, or null. */
function changeOf(node) {
  if (ts.isIfStatement(node) || ts.isWhileStatement(node) || ts.isDoStatement(node)) {
    return { verb: 'negate', target: node.expression, replacement: `!(${node.expression.getText()})` };
  }
  return DELETED.includes(node.kind) ? { verb: 'delete', target: node, replacement: ';' } : null;
}

/** Returns the name of the innermost named function around a node, or nothing at the top level. */
function functionOf(node) {
  const isNamed = (f) => ts.isConstructorDeclaration(f) || (ts.isFunctionLike(f) && (f.name ?? f.parent.name));
  const f = ts.findAncestor(node, (other) => Boolean(isNamed(other)));
  return f && ((f.name ?? (ts.isConstructorDeclaration(f) ? null : f.parent.name))?.getText() ?? 'constructor');
}

/**
 * @param {string} file
 * @returns {Mutant[]}
 */
function mutantsOf(file) {
  const source = ts.createSourceFile(file, readFileSync(new URL(file, STATE), 'utf8'), ts.ScriptTarget.Latest, true);
  const mutants = [];
  const counts = new Map();

  const visit = (node) => {
    const change = changeOf(node);
    if (change && functionOf(node)) {
      const { verb, target, replacement } = change;
      const what = `${file} ${functionOf(node)}: ${verb} ${target.getText().replace(/\s+/g, ' ')}`;
      counts.set(what, (counts.get(what) ?? 0) + 1);

      const name = counts.get(what) > 1 ? `${what} (${counts.get(what)})` : what;
      const line = source.getLineAndCharacterOfPosition(target.getStart()).line + 1;
      mutants.push({ name, file, line, start: target.getStart(), end: target.end, replacement });
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return mutants;
}

/** Returns the names in equivalent.txt, where each paragraph is a name and a reason. */
function readEquivalents() {
  const text = readFileSync(new URL('equivalent.txt', import.meta.url), 'utf8');
  return text.trim().split('\n\n').filter((paragraph) => !paragraph.startsWith('#')).map((paragraph) => {
    const [name, reason] = paragraph.split('\n');
    assert.ok(reason, `equivalent.txt: want a reason below ${name}`);
    return name;
  });
}

const [seed, count] = process.argv.slice(2);
const all = readdirSync(STATE).flatMap(mutantsOf);
const equivalents = readEquivalents();
for (const name of equivalents) assert.ok(all.some((m) => m.name === name), `equivalent.txt: no such mutant: ${name}`);

const drawn = all.filter(({ name }) => !equivalents.includes(name))
  .map((mutant) => ({ mutant, rank: createHash('sha256').update(`${seed} ${mutant.name}`).digest() }))
  .sort((a, b) => Buffer.compare(a.rank, b.rank));
process.stdout.write(JSON.stringify(drawn.slice(0, Number(count)).map(({ mutant }) => mutant)));
