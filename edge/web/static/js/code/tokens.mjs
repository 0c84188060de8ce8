// Splits code into tokens with highlight.js.

import hljs from '../../lib/highlight/highlight.mjs';

/** @typedef {[text: string, scope: string]} Token the scope is highlight.js's, such as "keyword", or empty */

const PART = /<span class="([^"]*)">|<\/span>|[^<]+/g;
/** @type {Record<string, string>} */
const ENTITIES = { '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#x27;': '\'' };

/**
 * Returns the tokens of some code, or none if the language is unknown. The library's only public result is HTML, which
 * is read here and never reaches the page.
 * @param {string} code
 * @param {string} language
 * @returns {Token[]}
 */
export function tokenize(code, language) {
  if (!hljs.getLanguage(language)) return [];
  /** @type {Token[]} */
  const tokens = [];
  const scopes = [''];
  for (const [part, classes] of hljs.highlight(code, { language }).value.matchAll(PART)) {
    if (classes !== undefined) scopes.unshift(/^hljs-(\S+)/.exec(classes)?.[1] ?? '');
    else if (part === '</span>') scopes.shift();
    else tokens.push([part.replace(/&[^;]+;/g, (/** @type {string} */ entity) => ENTITIES[entity]), scopes[0]]);
  }
  return tokens.map(([text]) => text).join('') === code ? tokens : []; // colors never change what a message says
}
