// The console's queue of reported messages.

import { h, icon } from '../shared/dom.mjs';
import { toggle } from '../dialogs/controls.mjs';
import { revokeBot } from './bots.mjs';
import { confirm } from './confirm.mjs';
import { bytes, exactTime } from './english.mjs';
import { keepLinkChoice } from './keep_link.mjs';
import { Listing } from './listing.mjs';
import { BAN_EFFECT, BAN_LINK_EFFECT } from './members.mjs';
import { actionMenu, button, identity, moment, reporting, switcher, tag, userLink } from './parts.mjs';
import { deactivate } from './users.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */

/** @typedef {keyof typeof OUTCOMES} Outcome */

/**
 * @typedef {object} Report
 * @property {string} id
 * @property {string} time
 * @property {string} reporter
 * @property {string} reason
 * @property {string} room
 * @property {string} [room_name]
 * @property {boolean} [direct]
 * @property {string} message
 * @property {string} author
 * @property {string[]} [bots] among the reporter and the author
 * @property {string} [sent]
 * @property {string} [text] as it was when it was reported
 * @property {{name: string, size: number}[]} [files]
 * @property {string} [forwarded] the author of the original
 * @property {boolean} [edited]
 * @property {boolean} [deleted]
 * @property {boolean} [encrypted] the text is what the reporter claims to have decrypted
 * @property {'available' | 'deleted' | 'unavailable' | 'closed'} content
 * @property {Outcome} [outcome]
 * @property {string} [resolved_by]
 * @property {string} [resolved_at]
 */

/** @type {Record<string, string>} */
const REASONS = {
  spam: 'Spam',
  harassment: 'Harassment or bullying',
  inappropriate: 'Inappropriate content',
  other: 'Something else',
};
const OUTCOMES = { dismissed: 'Dismissed', resolved: 'Resolved', deleted: 'Message deleted' };
const MISSING = {
  deleted: 'This message was deleted.',
  unavailable: 'This message can’t be loaded because its region is unreachable.',
};
const NO_TEXT = 'This message is end-to-end encrypted, and the report doesn’t have its text.';
const UNVERIFIED = 'This message is end-to-end encrypted. The reporter supplied this text, and it can’t be verified.';

/** @type {Section} */
export const reportsSection = {
  id: 'reports',
  title: 'Reports',
  icon: 'flag',
  about: 'Messages that people have reported. You see only the reported message, and each visit goes in the audit log.',
  render(admin) {
    let resolved = false;
    const el = h('ul', { class: 'cards', 'aria-label': 'Reports' });
    /** @type {(r: Report, outcome: Outcome) => Promise<void>} */
    const close = async (r, outcome) => {
      await admin.send('reports/resolve', { report: r.id, outcome });
      list.remove(({ room, message }) => room === r.room && message === r.message);
    };
    /** @type {Listing<Report>} */
    const list = new Listing({
      noun: 'reports',
      get empty() { return resolved ? 'No closed reports' : 'No reports to review'; },
      tools: switcher('Status', ['Open', 'Closed'], (i) => {
        resolved = i === 1;
        list.restart();
      }),
      load: (page) => admin.read('reports', { ...page, resolved }),
      key: ({ id }) => id,
      layout: { el, parent: el, make: (r) => card(admin, r, (outcome) => close(r, outcome)) },
    });
    return list.el;
  },
};

/**
 * @param {Admin} admin
 * @param {Report} r
 * @param {(outcome: Outcome) => Promise<void>} close
 */
function card(admin, r, close) {
  admin.noteRoom(r.room, r.room_name);
  const notes = [
    r.forwarded && `Forwarded from ${r.forwarded}`,
    r.edited && 'Edited since the report',
    r.deleted && 'Deleted since the report',
  ];
  const about = h('span', {}, r.direct ? 'Direct message' : h('bdi', {}, admin.roomName(r.room)),
    r.sent && [' · ', moment(r.sent, exactTime)], notes.map((note) => note && ` · ${note}`));
  return h('li', { class: 'card report' },
    h('div', { class: 'card-head' },
      tag(REASONS[r.reason] ?? r.reason, r.outcome ? '' : 'warn'),
      h('p', { class: 'hint' }, 'Reported by ', userLink(r.reporter, r.bots), ' · ', moment(r.time))),
    identity(r.author, r.author, { below: about }),
    quote(r),
    r.encrypted && r.text && h('p', { class: 'hint' }, UNVERIFIED),
    r.outcome
      ? h('p', { class: 'hint' }, h('strong', {}, OUTCOMES[r.outcome]), r.resolved_by && ` by ${r.resolved_by}`,
        r.resolved_at && [' · ', moment(r.resolved_at)])
      : decisions(admin, r, close));
}

/**
 * Returns the reported message as plain text, so that its links show where they lead and can't be clicked by mistake.
 * @param {Report} r
 */
function quote({ content, text, files = [], encrypted }) {
  if (content === 'closed') return false;
  if (content !== 'available') return h('blockquote', { class: 'gone' }, MISSING[content]);
  if (encrypted && !text) return h('blockquote', { class: 'gone' }, NO_TEXT);
  return h('blockquote', {},
    text && h('p', { dir: 'auto' }, text),
    files.map(({ name, size }) => h('p', { class: 'together' },
      icon('file'), h('bdi', {}, name), h('span', { class: 'hint' }, bytes(size)))));
}

/**
 * @param {Admin} admin
 * @param {Report} r
 * @param {(outcome: Outcome) => Promise<void>} close
 */
function decisions(admin, r, close) {
  const { author } = r;
  const isBot = Boolean(r.bots?.includes(author));
  const closeAs = (/** @type {Outcome} */ outcome) => async () => {
    await close(outcome);
    admin.notify(`Report ${outcome}.`);
  };
  return h('div', { class: 'together' },
    button('Dismiss', reporting(admin, closeAs('dismissed'))),
    r.content !== 'deleted' && button('Delete message…', () => deleteMessage(admin, r, close), 'secondary danger'),
    !r.direct && button('Ban from room…', () => ban(admin, r, close), 'secondary danger'),
    actionMenu(admin, `the report about ${author}`, [
      ['check', 'Mark as resolved', closeAs('resolved')],
      isBot && ['trash', `Revoke ${author}…`, () => revokeBot(admin, author), 'danger'],
      !isBot && ['ban', `Deactivate ${author}…`, () => deactivate(admin, author), 'danger'],
    ]));
}

/**
 * @param {Admin} admin
 * @param {Report} r
 * @param {(outcome: Outcome) => Promise<void>} close
 */
function deleteMessage(admin, r, close) {
  confirm(admin, {
    title: `Delete ${r.author}’s message?`,
    body: ['The message and its files will be deleted for everyone, and its reports closed. This can’t be undone.'],
    label: 'Delete message',
    isDestructive: true,
    async run() {
      await close('deleted');
      return { message: 'Message deleted.' };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {Report} r
 * @param {(outcome: Outcome) => Promise<void>} close
 */
function ban(admin, { room, author, content }, close) {
  let deletes = false;
  const link = keepLinkChoice(BAN_LINK_EFFECT);
  confirm(admin, {
    title: `Ban ${author} from ${admin.roomName(room)}?`,
    body: [BAN_EFFECT, content !== 'deleted' && toggle('Also delete the message', 'This can’t be undone.', deletes,
      (/** @type {boolean} */ isOn) => { deletes = isOn; }), link.el],
    label: 'Ban',
    isDestructive: true,
    async run() {
      await admin.send('rooms/ban', { room, user: author, ...link.fields });
      await close(deletes ? 'deleted' : 'resolved');
      return { message: `${author} was banned.` };
    },
  });
}
