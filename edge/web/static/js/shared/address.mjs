// The address of the page: which conversation is open, and a link to a message. It stands in the fragment, which no server sees.

const CONV = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const EVENT = /^[a-z][a-z0-9-]*(\.[0-9a-z]+)?\/\d+$/;

// What follows a link in a sentence, and gets copied with it. Browsers encode some of these characters.
const PUNCTUATION = /(?:[.,;:!?)\]}>'"*]|%[\dA-F]{2})+$/;
const trimmed = (/** @type {string} */ fragment) => fragment.slice(0, 600).replace(PUNCTUATION, '');

/**
 * Reports whether a fragment has a token or a link, which the page takes out of the address.
 * @param {string} fragment
 */
export const isOneTimeAddress = (fragment) => /^#(token|join|setup|reset|email|terminal)=/.test(fragment);

// invitationIn returns the token of an invitation to a room that a fragment has, or null.
export function invitationIn(fragment) {
  return /^#join=(\S{1,500})$/.exec(trimmed(fragment))?.[1] ?? null;
}

/**
 * Returns the one-time link in a fragment, as "KIND=TOKEN", or null.
 * @param {string} fragment
 */
export function oneTimeLinkIn(fragment) {
  return /^#((?:setup|reset|email)=\S+)$/.exec(trimmed(fragment))?.[1] ?? null;
}

/**
 * Returns the place in the admin console that a fragment names, or null.
 * @param {string} fragment
 */
export function consoleIn(fragment) {
  const [isConsole, section, search] = /^#\/admin\/?(\w*)(\?.*)?$/.exec(fragment) ?? [];
  return isConsole ? { section, query: new URLSearchParams(search).get('q') ?? '' } : null;
}

/**
 * Returns the fragment of a section of the admin console.
 * @param {string} section
 * @param {string} [query] its search
 */
export function consoleAddress(section, query = '') {
  return `#/admin/${section}${query && `?${new URLSearchParams({ q: query })}`}`;
}

/**
 * Returns the conversation whose details a fragment names, and their tab, or null.
 * @param {string} fragment
 */
export function detailsIn(fragment) {
  const [, conv, tab] = /^#conv=([^&]+)&details=(\w+)$/.exec(fragment) ?? [];
  return CONV.test(conv) ? { conv, tab } : null;
}

/**
 * Returns the fragment of a tab of a conversation's details.
 * @param {string} conv
 * @param {string} tab
 */
export function detailsAddress(conv, tab) {
  return `${format(conv)}&details=${tab}`;
}

// parse reads a fragment: {conv, message, thread}, each null if it is missing or has the wrong form. thread is the first message of the
// thread in view.
export function parse(fragment) {
  const told = new URLSearchParams(fragment.replace(/^#/, ''));
  const conv = told.get('conv');
  const event = (name) => (CONV.test(conv) && EVENT.test(told.get(name)) ? told.get(name) : null);
  return { conv: CONV.test(conv) ? conv : null, message: event('message'), thread: event('thread') };
}

// format writes the fragment of a conversation, of one of its messages, or of a thread.
/** @type {(conv?: string | null, message?: string | null, thread?: string | null) => string} */
export function format(conv, message = null, thread = null) {
  if (!conv) return '';
  return `#conv=${conv}${message ? `&message=${message}` : ''}${thread ? `&thread=${thread}` : ''}`;
}
