// Blocks of code. They are drawn as plain text, and get their colors from a worker that the first one downloads.

import { h } from '../shared/dom.mjs';

/** @import { Token } from '../code/tokens.mjs' */

const CACHED = 200; // blocks
const DEADLINE = 20_000; // ms for one block: some texts make a grammar backtrack
const SCRIPT = new URL('../code/worker.mjs', import.meta.url).href;
const policy = /** @type {any} */ (window).trustedTypes?.createPolicy('highlighter', { createScriptURL: () => SCRIPT });

/** @type {Map<string, Promise<Token[] | null>>} by language and code */
const known = new Map();
/** @type {Promise<unknown>} the worker takes one block at a time */
let queue = Promise.resolve();
/** @type {Worker | null} */
let running = null;

/**
 * Returns the element of a block. Without a language, it has no colors.
 * @param {string} code
 * @param {string} language
 */
export function codeBlock(code, language) {
  const el = h('code', {}, code);
  if (language) paint(el, code, language);
  return h('pre', { tabindex: -1 }, language && h('span', { class: 'language' }, language), el);
}

/**
 * @param {HTMLElement} el
 * @param {string} code
 * @param {string} language
 */
async function paint(el, code, language) {
  const key = `${language} ${code}`;
  el.dataset.keep = key; // coloring it again would clear a selection
  if (!known.has(key)) {
    if (known.size >= CACHED) known.delete(known.keys().next().value ?? '');
    const result = queue.then(() => ask(code, language)).catch(() => null);
    known.set(key, result);
    queue = result;
  }
  const tokens = await known.get(key);
  if (!tokens) { // the download may succeed when the block is next drawn
    known.delete(key);
    delete el.dataset.keep;
  } else if (tokens.length > 0) {
    el.replaceChildren(...tokens.map(([text, scope]) => (scope ? h('span', { 'data-scope': scope }, text) : text)));
  }
}

/**
 * Returns the worker's tokens for a block, or none after the deadline. It rejects if the worker can't be loaded.
 * @param {string} code
 * @param {string} language
 * @returns {Promise<Token[]>}
 */
function ask(code, language) {
  const worker = running ?? new Worker(policy?.createScriptURL('') ?? SCRIPT, { type: 'module' });
  running = worker;
  return new Promise((resolve, reject) => {
    /** @type {ReturnType<typeof setTimeout> | undefined} runs only once the worker is downloaded */
    let timer;
    const stop = () => {
      clearTimeout(timer);
      worker.terminate();
      running = null;
    };
    const giveUp = () => {
      stop();
      resolve([]);
    };
    worker.onerror = (event) => {
      stop();
      reject(event);
    };
    worker.onmessage = ({ data }) => {
      clearTimeout(timer);
      if (data === 'started') timer = setTimeout(giveUp, DEADLINE);
      else resolve(data);
    };
    worker.postMessage({ code, language });
  });
}
