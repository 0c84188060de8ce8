// What is shown of a conversation: its events turned into messages, with their edits,
// reactions and deletion, and notices. The same events always look the same, in whatever
// order they came.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { describeCall, endsAnswered, isCall, standingCalls } from './calls.mjs';
import { caveat, isOutdated, mayReferTo, mayReplace } from './encrypted.mjs';
import { directed, firstDirection } from '../shared/direction.mjs';
import { dayAt } from '../shared/format.mjs';
import { list, plural, t } from '../shared/i18n.mjs';
import { idOf } from './log.mjs';
import { inOneLine } from '../shared/mentions.mjs';
import { repliesTo } from './summaries.mjs';

const GROUP_WITHIN = 5 * 60_000;
const MOST_LISTED = 5; // names in a notice
const NOTICES = new Set(['join', 'leave', 'rename', 'topic', 'role', 'pin']); // what the server makes to say who is in a room, and what it is
/** The sender of what is changed in the admin console. */
export const ADMINISTRATOR = '@admin';
/** What a `setting` event says, by its text. Events with other texts aren't shown. */
const SETTINGS = new Map([
  ['public', {
    byMember: (name) => t('{name} made this room public', { name }),
    byAdministrator: t('An administrator made this room public'),
  }],
  ['private', {
    byMember: (name) => t('{name} made this room private', { name }),
    byAdministrator: t('An administrator made this room private'),
  }],
  ['announcement', {
    byMember: (name) => t('{name} limited posting to owners', { name }),
    byAdministrator: t('An administrator limited posting to owners'),
  }],
  ['discussion', {
    byMember: (name) => t('{name} allowed all members to post', { name }),
    byAdministrator: t('An administrator allowed all members to post'),
  }],
  ['archived', {
    byMember: (name) => t('{name} archived this room', { name }),
    byAdministrator: t('An administrator archived this room'),
  }],
  ['unarchived', {
    byMember: (name) => t('{name} unarchived this room', { name }),
    byAdministrator: t('An administrator unarchived this room'),
  }],
  ['deleted', {
    byMember: (name) => t('{name} deleted this room', { name }),
    byAdministrator: t('An administrator deleted this room'),
  }],
]);
/** Likewise for the settings that operators or the server change. */
const OPERATOR_SETTINGS = new Map([
  ['default', t('New users now join this room automatically')],
  ['optional', t('New users no longer join this room automatically')],
  ['restored', t('This room was restored because its deletion was no longer authorized')],
]);
const SELF_JOINS = ['public', 'invitation'].map((text) => btoa(text)); // the data of a join whose users have added themselves
const UNDO = btoa('undo'); // the data of an event by which a server reverses a change that has lost a conflict
/** What such a `setting` event says, by its text. */
const RESTORED_SETTINGS = new Map([
  ['public', t('This room is public again because of a conflicting change in another region')],
  ['private', t('This room is private again because of a conflicting change in another region')],
  ['announcement', t('Posting is limited to owners again because of a conflicting change in another region')],
  ['discussion', t('All members can post again because of a conflicting change in another region')],
  ['archived', t('This room is archived again because of a conflicting change in another region')],
  ['unarchived', t('This room is no longer archived because of a conflicting change in another region')],
  ['default', t('New users join this room automatically again because of a conflicting change in another region')],
  ['optional', t('New users no longer join this room automatically because of a conflicting change in another region')],
]);
const NONE = new Map(); // what most messages have of reactions

// timesOf returns when sorted events were said, as far as their order tells: what a wrong clock has
// stamped far in the future was said no later than what begins the next epoch.
export function timesOf(events) {
  const times = events.map((event) => event.ts);
  let latest = Infinity;
  for (let i = events.length - 2; i >= 0; i--) {
    if ((events[i].epoch ?? 0) < (events[i + 1].epoch ?? 0)) latest = Math.min(latest, times[i + 1]);
    times[i] = Math.min(times[i], latest);
  }
  return times;
}

// itemsOf takes sorted events and, after them, what is not sent yet (unsent events, see below). nameOf returns the name of a user.
// direct says that they are of a direct conversation, and me is the user who sees them.
export function itemsOf(events, nameOf, direct = false, me = '') {
  const items = [];
  const first = new Map(); // sender and key -> id of the first event with them
  const copies = new Map(); // id of another -> id of the one that stands
  const messages = new Map(); // id -> item
  const removals = new Map(); // id of what may be a reaction, even if it isn't held -> its deletion
  const times = timesOf(events);
  const calls = standingCalls(events);
  const answers = events.filter(({ kind }) => kind === 'answered');
  const crowds = new Map(); // the notice of several joins -> their users, as in the text of one
  const deleted = new Set(events.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref));
  for (const [i, event] of events.entries()) {
    const id = idOf(event);
    const ts = times[i];
    if (event.kind === 'topic' && deleted.has(id)) continue; // its author was erased
    if (event.imported && event.seq > 1 && (NOTICES.has(event.kind) || event.kind === 'setting')) continue; // the import's own
    if (isCall(event)) {
      const text = calls.has(event) && !deleted.has(id) && describeCall(event, me, endsAnswered(event, answers));
      if (text) items.push({ type: 'notice', key: id, event, ts, text });
      continue;
    }
    if (NOTICES.has(event.kind) || (event.kind === 'setting' && notice(event))) {
      const above = items.at(-1);
      if (followsBan(above?.event, event)) continue;
      if (continues(above, event, ts)) crowds.set(above, `${crowds.get(above) ?? above.event.text} ${event.text}`);
      else items.push({ type: 'notice', key: id, event, ts, text: notice(event, nameOf, direct) });
      continue;
    }
    const key = `${event.from} ${event.key}`;
    const stands = first.get(key) ?? (event.kind === 'dup' ? event.ref : null);
    if (stands) {
      copies.set(id, copies.get(stands) ?? stands);
      continue;
    }
    first.set(key, id);
    const ref = copies.get(event.ref) ?? event.ref;
    const about = mayReferTo(event, messages.get(ref)?.event) ? messages.get(ref) : undefined;
    if (event.unsent?.state === 'failed' && event.kind !== 'message') {
      items.push({ type: 'failed', key, event, ts });
    } else if (event.kind === 'message') {
      const thread = copies.get(event.thread) ?? event.thread;
      const item = {
        type: 'message', key, id, event, ts, text: event.text ?? '', mentions: event.mentions, reactions: NONE, replyTo: ref, quoted: about,
        root: thread ?? about?.root ?? ref, replies: repliesTo(event), // the first message of its thread, and how many reply to this one
        edited: false, changing: false, deleted: !event.text && !event.data && !event.files && !event.sealed, files: event.files, forwarded: event.forwarded,
        warning: event.warning, repeated: event.repeated, removals,
      };
      messages.set(id, item);
      items.push(item);
    } else if (event.kind === 'edit' && about?.event.from === event.from && event.unreadable) {
      about.hasUnreadableEdit ||= !event.unreadable.isPending && !event.unreadable.isReplay;
    } else if (event.kind === 'edit' && about?.event.from === event.from && event.text) {
      applyEdit(about, event);
    } else if (event.kind === 'delete' && about) {
      Object.assign(about, { text: '', deleted: true, changing: Boolean(event.unsent) });
    } else if (event.kind === 'delete') {
      if (!removals.has(ref)) removals.set(ref, event);
    } else if (event.kind === 'reaction' && about && event.text) {
      const text = reactionOf(event.text);
      about.reactionEvents ??= new Map();
      if (!about.reactionEvents.has(text)) about.reactionEvents.set(text, []);
      about.reactionEvents.get(text).push(event);
      if (event.warning) (about.reactionWarnings ??= new Map()).set(id, event.warning);
    }
  }
  for (const item of messages.values()) if (item.reactionEvents) item.reactions = standingReactions(item);
  for (const [item, users] of crowds) {
    item.text = notice({ ...item.event, text: [...new Set(users.split(' '))].join(' ') }, nameOf, direct);
  }
  return items;
}

/**
 * Returns the users who have reacted to a message, by text, each with the ID of their latest standing reaction.
 * @param {{reactionEvents: Map<string, any[]>, removals: Map<string, unknown>}} item
 */
function standingReactions({ reactionEvents, removals }) {
  const reactions = new Map();
  for (const [text, events] of reactionEvents) {
    const users = new Map(events.map((event) => [event.from, idOf(event)]).filter(([, id]) => !removals.has(id)));
    if (users.size > 0) reactions.set(text, users);
  }
  return reactions;
}

/**
 * Reports whether a join belongs on the line above it: users have joined on the same day, or the same one added them.
 * @param {{event: any, ts: number} | undefined} above
 * @param {{kind: string, from: string, data?: string}} event
 * @param {number} ts
 */
function continues(above, { kind, from, data }, ts) {
  if (kind !== 'join' || above?.event.kind !== 'join' || dayAt(above.ts) !== dayAt(ts)) return false;
  if (SELF_JOINS.includes(data)) return SELF_JOINS.includes(above.event.data);
  return !data && !above.event.data && above.event.from === from && above.event.seq > 1; // the first made the room
}

/**
 * Reports whether an event only removes the user, or their bots, whom the event above has banned.
 * @param {{kind: string, from: string, text?: string} | undefined} above
 * @param {{kind: string, from: string, text: string, data?: string}} event
 */
function followsBan(above, { kind, from, text, data }) {
  return kind === 'leave' && !data && above?.kind === 'setting' && above.from === from
    && text.split(' ').every((user) => [user, user.replace(/:[^:]*$/, '')].some((name) => above.text === `banned ${name}`));
}

// applyEdit gives a message the text of an edit, or keeps the edit as its doubtfulEdit, which is quoted below it.
function applyEdit(item, edit) {
  const shown = item.edit ?? item.event;
  const { text, mentions, warning } = edit;
  if (!mayReplace(edit, shown)) {
    item.doubtfulEdit = { text, warning };
  } else if (!item.edit || !isOutdated(edit, item.edit)) {
    item.warning = warning ?? item.event.warning; // the files are still the original's
    item.repeated = edit.repeated ?? item.event.repeated;
    Object.assign(item, { edit, doubtfulEdit: undefined, hasUnreadableEdit: false });
    Object.assign(item, { text, mentions, edited: true, forwarded: '', changing: Boolean(edit.unsent) });
  }
}

// unsentEvent is an item of the outbox as the event that it will be: it shows at once.
export function unsentEvent(item, me) {
  return { origin: 'unsent', seq: item.key, ts: item.at, from: me, key: item.key, kind: item.kind, text: item.text, ref: item.ref, thread: item.thread, in_thread: item.inThread, mentions: item.mentions, files: item.files, forwarded: item.forwarded, unsent: item };
}

// arrange puts days between items, and a line above the first that is new to me: beyond the
// cursor newAfter, or the message newFrom. It says which messages continue the one above (group), and which
// are continued by the one below (followed), which repeat the warning of their run's first message
// (repeatsWarning), and how many repeat that one's (repeats).
export function arrange(items, me, newAfter, newFrom = null) {
  const out = [];
  let above = null;
  let day = [0, 0]; // from when to when it lasts
  let told = false;
  let isAfterImported = false; // the day's previous message was imported
  const runs = new Map(); // by sender: the first of their latest messages with one warning, since the latest divider
  for (const item of items) {
    const { event, ts } = item;
    if (ts < day[0] || ts >= day[1]) {
      day = [dayAt(ts), dayAt(ts, 1)];
      out.push({ type: 'day', key: `day ${day[0]}`, ts });
      above = null;
      isAfterImported = false;
      runs.clear();
    }
    const isNew = newAfter !== null && event.from !== me && !event.unsent && !Cursor.has(newAfter, event);
    if (!told && item.type === 'message' && (isNew || item.id === newFrom)) {
      out.push({ type: 'new', key: 'new' });
      told = true;
      above = null;
      runs.clear();
    }
    if (item.type === 'message' && !item.deleted) {
      const first = runs.get(event.from);
      item.repeats = 0;
      item.repeatsWarning = Boolean(item.warning?.coversRun) && first?.warning?.code === item.warning.code;
      if (item.repeatsWarning) first.repeats++;
      else runs.set(event.from, item);
    }
    item.group = item.type === 'message' && above?.type === 'message' && above.event.from === event.from
      && ts - above.ts < GROUP_WITHIN && item.replyTo === above.replyTo;
    item.followed = false;
    item.isFirstImported = Boolean(event.imported) && !isAfterImported;
    if (item.type === 'message') isAfterImported = Boolean(event.imported);
    if (item.group) above.followed = true;
    out.push(item);
    above = item;
  }
  return out;
}

// reactionOf is a reaction as it is counted: emoji that differ only in whether they ask to be coloured are one.
export function reactionOf(text) {
  return text.replace(/[\ufe0e\ufe0f]/g, '').replace(/(?!\p{Emoji_Presentation})\p{Extended_Pictographic}(?!\p{Emoji_Modifier})|[\d#*](?=\u20e3)/gu, '$&\ufe0f');
}

// notice is what a join or leave says, whose text names the users, or a change of the room's name, topic or owners.
export function notice({ kind, from, text = '', data }, nameOf = (user) => user, direct = false) {
  const outcome = data === UNDO && undone(kind, text, nameOf);
  if (outcome) return outcome;

  const isAdministrator = from === ADMINISTRATOR;
  const by = { name: isAdministrator ? from : nameOf(from), isAdministrator };
  if (kind === 'rename') return renaming(by, text);
  if (kind === 'topic') return topicChange(by, text);
  if (kind === 'setting') return settingChange(by, text, nameOf);
  if (kind === 'pin') {
    return isAdministrator ? t('An administrator pinned a message') : t('{name} pinned a message', { name: by.name });
  }
  if (kind === 'join' && SELF_JOINS.includes(data)) {
    const joined = text.split(' ').map((user, i) => (i < MOST_LISTED ? nameOf(user) : user));
    return plural(joined.length, '{names} joined the room', '{names} joined the room', { names: listed(joined) });
  }
  if (kind === 'join' && direct) {
    return isAdministrator ? t('An administrator started this conversation')
      : t('{name} started this conversation', { name: by.name });
  }

  const [role, ...users] = kind === 'role' ? text.split(' ') : ['', ...text.split(' ')];
  const others = users.filter((user) => user !== from).map(nameOf);
  return role ? ownership(by, role, others) : membership(by, kind, others, users.length > others.length);
}

/** @typedef {{name: string, isAdministrator: boolean}} Actor who has changed a room */

/**
 * @param {Actor} by
 * @param {string} room its new name
 */
function renaming({ name, isAdministrator }, room) {
  if (isAdministrator) {
    return room ? t('An administrator renamed the room to “{room}”', { room })
      : t('An administrator removed the room name');
  }
  return room ? t('{name} renamed the room to “{room}”', { name, room }) : t('{name} removed the room name', { name });
}

/**
 * @param {Actor} by
 * @param {string} topic
 */
function topicChange({ name, isAdministrator }, topic) {
  if (isAdministrator) {
    return topic ? t('An administrator set the topic to “{topic}”', { topic })
      : t('An administrator cleared the topic');
  }
  return topic ? t('{name} set the topic to “{topic}”', { name, topic }) : t('{name} cleared the topic', { name });
}

/**
 * Returns what a `setting` event says, or '' if its text is unknown.
 * @param {Actor} by
 * @param {string} text
 * @param {(user: string) => string} nameOf
 */
function settingChange({ name, isAdministrator }, text, nameOf) {
  const [, change, user] = /^(banned|unbanned) (\S+)$/.exec(text) ?? [];
  const values = { name, member: user ? nameOf(user) : '' };
  if (change === 'banned') {
    return isAdministrator ? t('An administrator banned {member}', values) : t('{name} banned {member}', values);
  }
  if (change === 'unbanned') {
    return isAdministrator ? t('An administrator unbanned {member}', values) : t('{name} unbanned {member}', values);
  }

  const [, inviter, invited] = /^revoked (\S+) (\S+)$/.exec(text) ?? [];
  if (invited) {
    return t('{name}’s invite link was revoked because {member} joined with it and has lost access',
      { name: nameOf(inviter), member: nameOf(invited) });
  }

  const setting = SETTINGS.get(text);
  if (!setting) return OPERATOR_SETTINGS.get(text) ?? '';
  return isAdministrator ? setting.byAdministrator : setting.byMember(name);
}

/**
 * Says who has joined or left a room.
 * @param {Actor} by
 * @param {string} kind
 * @param {string[]} others the names of the users besides the actor
 * @param {boolean} includesActor
 */
function membership({ name, isAdministrator }, kind, others, includesActor) {
  const values = { name, names: listed(others) };
  if (others.length === 0) {
    return kind === 'join' ? t('{name} joined the room', values) : t('{name} left the room', values);
  }
  if (kind === 'leave') {
    return isAdministrator ? t('An administrator removed {names}', values) : t('{name} removed {names}', values);
  }
  if (isAdministrator) return t('An administrator added {names}', values);
  return includesActor ? t('{name} created this room and added {names}', values) : t('{name} added {names}', values);
}

/**
 * Says what is true again after an undo, if it is of a known kind. The event's sender had no part in it.
 * @param {string} kind
 * @param {string} text
 * @param {(user: string) => string} nameOf
 */
function undone(kind, text, nameOf) {
  const [word, ...rest] = text.split(' ');
  const users = kind === 'join' || kind === 'leave' ? [word, ...rest] : rest;
  const names = () => listed(users.map(nameOf));
  if (kind === 'join') {
    return plural(users.length, '{names} was added back because of a conflicting change in another region',
      '{names} were added back because of a conflicting change in another region', { names: names() });
  }
  if (kind === 'leave') {
    return plural(users.length, '{names} was removed because of a conflicting change in another region',
      '{names} were removed because of a conflicting change in another region', { names: names() });
  }
  if (kind === 'role' && word === 'owner') {
    return plural(users.length, '{names} is an owner again because of a conflicting change in another region',
      '{names} are owners again because of a conflicting change in another region', { names: names() });
  }
  if (kind === 'role') {
    return plural(users.length, '{names} is no longer an owner because of a conflicting change in another region',
      '{names} are no longer owners because of a conflicting change in another region', { names: names() });
  }
  if (kind !== 'setting') return undefined;
  if (word === 'banned') {
    return t('{name} is banned again because of a conflicting change in another region', { name: names() });
  }
  if (word === 'unbanned') {
    return t('{name} is no longer banned because of a conflicting change in another region', { name: names() });
  }
  return RESTORED_SETTINGS.get(text);
}

// ownership says who owns a room now, or does no more.
function ownership({ name, isAdministrator }, role, others) {
  const n = others.length;
  const values = { name, names: listed(others) };
  if (role === 'owner') {
    if (n === 0) return t('{name} is now an owner', values);
    return isAdministrator
      ? plural(n, 'An administrator made {names} an owner', 'An administrator made {names} owners', values)
      : plural(n, '{name} made {names} an owner', '{name} made {names} owners', values);
  }
  if (n === 0) return t('{name} is no longer an owner', values);
  return isAdministrator
    ? plural(n, 'An administrator removed {names} as an owner', 'An administrator removed {names} as owners', values)
    : plural(n, '{name} removed {names} as an owner', '{name} removed {names} as owners', values);
}

export function listed(names) {
  if (names.length <= MOST_LISTED) return list(names);
  const [first, second, third, fourth] = names;
  return plural(names.length - 4, '{first}, {second}, {third}, {fourth}, and {count} other',
    '{first}, {second}, {third}, {fourth}, and {count} others', { first, second, third, fourth });
}

// contentOf says in words what a message without a text has.
export function contentOf({ files, data, sealed, unreadable }) {
  if (sealed && unreadable) return t('Encrypted message');
  return files ? files.map(({ name }) => name).join(', ') : data ? t('App data') : '';
}

/**
 * Translates the English in which the server lists a call, such as "Missed voice call" or "Video call, 2:05".
 * @param {{from: string, text: string}} event
 * @param {string} me
 */
function describeListedCall({ from, text }, me) {
  const [, outcome, media, length] = /^(?:(missed|declined) )?(voice|video) call(?:, ([\d:]+))?$/
    .exec(text.toLowerCase()) ?? [];
  if (!media) return text;
  if (outcome) return describeCall({ kind: `call_${outcome}`, from, text: media }, me);
  if (!length) return media === 'video' ? t('Video call') : t('Voice call');

  const seconds = length.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return describeCall({ kind: 'call_ended', from, text: `${media} ${seconds}` }, me);
}

// lastWords is the one line that the list shows of an event. In a group, it names the author, as in a room.
export function lastWords(event, me, direct, nameOf = (user) => user, isGroup = false) {
  if (isCall(event)) return describeCall(event, me, true); // no other end without seconds is listed
  // In a list, the server presents a call as a message.
  if (event.key?.startsWith('call/') && event.text) return describeListedCall(event, me);
  if (event.kind !== 'message') return notice(event, nameOf, direct);
  const text = event.text ? inOneLine(event, event.forwarded || event.from, nameOf)
    : contentOf(event) || t('Message deleted');
  const isolated = `\u2068${text}\u2069`; // its direction is its own, whatever that of the name is
  if (event.from === me) return caveat(event) + t('You: {message}', { message: isolated });
  if (direct && !isGroup) return caveat(event) + text;
  const line = caveat(event) + t('{name}: {message}', { name: nameOf(event.from), message: isolated });
  return directed(line, firstDirection(text));
}
