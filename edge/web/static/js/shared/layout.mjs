// The layout of a message from a webhook: its data says which lines of its text are a title, a field or a button.
// Anyone can send any data, so nothing in it is trusted.

const ROLES = new Set(['author', 'title', 'field', 'button', 'footer', 'divider']);
const COLOR = /^#([0-9a-f]{3}|[0-9a-f]{6})$/i;
const FIELD_TITLE = /^\*\*(.+?):\*\*(?:[ \n]|$)/; // as in "**Severity:** page"
const MAX_PARTS = 400;
const MAX_TS = 2 ** 32 * 1000;

/**
 * @typedef {object} Part
 * @property {string} role one of ROLES, or "text"
 * @property {string} text Markdown
 * @property {boolean} isShort whether it may share a row with another field
 * @property {number} ts the time in a footer, or 0
 */

/**
 * Splits the text of a message by the layout in its data.
 * @param {string} text
 * @param {string} [data] base64
 * @returns {{color: string, parts: Part[]}[] | null} null if the data is no layout of this text
 */
export function sectionsOf(text, data) {
  const layout = decode(data);
  if (!Array.isArray(layout) || !layout.every((section) => Array.isArray(section?.parts))) return null;
  const lines = text.split('\n');
  const counts = layout.flatMap(({ parts }) => parts.map((part) => part?.lines));
  const areValid = counts.length <= MAX_PARTS && counts.every((n) => Number.isInteger(n) && n >= 0);
  if (!areValid || counts.reduce((sum, n) => sum + n, 0) !== lines.length) return null;
  return layout.map(({ color, parts }) => ({
    color: typeof color === 'string' && COLOR.test(color) ? color : '',
    parts: parts.map((part) => partOf(part, lines.splice(0, part.lines).join('\n'))),
  }));
}

/**
 * @param {string} [data]
 * @returns {{color?: any, parts: any[]}[] | null} what the data claims to be a layout
 */
function decode(data) {
  try {
    return data && JSON.parse(atob(data)).layout;
  } catch {
    return null; // the data of another application
  }
}

/**
 * @param {{role?: any, short?: any, ts?: any}} part
 * @param {string} text
 * @returns {Part}
 */
function partOf({ role, short, ts }, text) {
  return {
    role: ROLES.has(role) ? role : 'text',
    text: role === 'field' ? text.replace(FIELD_TITLE, '**$1**\n') : text,
    isShort: short === true,
    ts: Number.isInteger(ts) && ts > 0 && ts <= MAX_TS ? ts : 0,
  };
}
