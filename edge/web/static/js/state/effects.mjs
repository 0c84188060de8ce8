// Effects applies the changes of rooms that the server has confirmed, so that a join doesn't make every page ask.

/** @import { Conversation } from './conversation.mjs' */

/** @typedef {{user: string, home: string, role?: string}} Member */
/** @typedef {{kind: string, text?: string, effect?: {member_count?: number, joined?: Member[]}}} Change */

export const LISTED = 200; // members on the first page

/** @type {Map<string, object>} what a setting changes in a conversation, by its first word */
const SETTINGS = new Map(Object.entries({
  public: { isPublic: true },
  private: { isPublic: false },
  announcement: { isAnnouncement: true },
  discussion: { isAnnouncement: false },
  archived: { isArchived: true },
  unarchived: { isArchived: false },
  default: {},
  optional: {},
  banned: {},
  unbanned: {},
  revoked: {},
}));

export class Effects {
  /** @type {Set<Map<Conversation, Change[]>>} for each request in flight, the changes since it was sent */
  #crossings = new Set();

  /**
   * Applies a live change of a room. It returns false if only the server knows the result.
   * @param {Conversation} c
   * @param {Change} change
   * @param {string} me
   */
  take(c, change, me) {
    if (!change.effect || c.direct || !canApply(c, change, me)) {
      for (const crossed of this.#crossings) crossed.delete(c); // they must not override that result
      return false;
    }

    apply(c, change);
    for (const crossed of this.#crossings) crossed.set(c, [...crossed.get(c) ?? [], change]);
    return true;
  }

  /**
   * Passes a response to take, and then repeats the changes that have arrived meanwhile, which it may lack.
   * @template T
   * @param {Promise<any>} request
   * @param {(response: any) => T} take
   */
  async during(request, take) {
    /** @type {Map<Conversation, Change[]>} */
    const crossed = new Map();
    this.#crossings.add(crossed);
    try {
      const result = take(await request);
      for (const [c, changes] of crossed) for (const change of changes) apply(c, change);
      return result;
    } finally {
      this.#crossings.delete(crossed);
    }
  }
}

/**
 * Reports whether the first page of members must be requested again: it may be wrong, or many on it have left.
 * @param {Conversation} c
 */
export function lacksMembers({ isListedStale, listed, count }) {
  return isListedStale || (count <= LISTED ? listed.length !== count : listed.length < LISTED / 2);
}

/**
 * @param {Conversation} c
 * @param {Change} change
 * @param {string} me
 */
function canApply(c, { kind, text = '' }, me) {
  const words = text.split(' ');
  if (kind === 'rename' || kind === 'topic') return true;
  if (kind === 'setting') return SETTINGS.has(words[0]);
  if (c.isEncrypted || words.includes(me)) return false;
  return kind === 'role' || !words.some((user) => c.owner(user)); // only the server knows an owner's successor
}

/**
 * Applies a change to a conversation. Applying it twice gives the same result.
 * @param {Conversation} c
 * @param {Change} change
 */
function apply(c, { kind, text = '', effect: { member_count: count = 0, joined = [] } = {} }) {
  const [word, ...rest] = text.split(' ');
  if (kind === 'rename') c.name = text;
  else if (kind === 'topic') c.topic = text;
  else if (kind === 'setting') Object.assign(c, SETTINGS.get(word));
  else if (kind === 'role') c.people = c.listed.map((m) => (rest.includes(m.user) ? { ...m, role: word } : m));
  else {
    const named = new Set([word, ...rest]);
    const known = c.listed.filter(({ user }) => !named.has(user)).concat(joined);
    const end = c.listed.at(-1)?.user ?? ''; // unknown members may follow it
    const page = known.length >= count ? known : known.filter(({ user }) => user <= end);
    c.count = count;
    c.people = page.sort((a, b) => (a.user < b.user ? -1 : 1)).slice(0, 2 * LISTED);
  }
}
