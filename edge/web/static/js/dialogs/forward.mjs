// The dialog that forwards a message to other conversations, or to people.

import { directionOf } from '../shared/direction.mjs';
import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { fold } from '../shared/fold.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { authorOf, plain } from '../shared/markdown.mjs';
import { contentOf } from '../state/items.mjs';
import { Lookup } from '../state/lookup.mjs';
import { nameMatches } from '../state/name_matches.mjs';
import { awaitsOriginal } from '../state/outbox.mjs';
import { KEEP_TYPING } from '../state/profiles.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { field } from './controls.mjs';
import { remarks } from '../views/view_text.mjs';
import { ORIGINAL_UNAVAILABLE } from '../views/view_unsent.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Forward } from '../state/forwards.mjs' */

const MOST = 50; // conversations and people listed
const USERNAME = /^[\w.:@-]{1,64}$/;

/** The label of a target's button by its state, and what screen readers say instead. */
const BUTTONS = {
  ready: { label: t('Send'), spoken: (name) => t('Send to {name}', { name }) },
  sending: { label: t('Sending…'), spoken: (name) => t('Sending to {name}', { name }) },
  waiting: { label: t('Waiting…'), spoken: (name) => t('Waiting to send to {name}', { name }) },
  sent: { label: t('Sent'), spoken: (name) => t('Sent to {name}', { name }) },
  failed: { label: t('Retry'), spoken: (name) => t('Retry sending to {name}', { name }) },
};

/**
 * Returns what screen readers call the button of a target.
 * @param {keyof typeof BUTTONS} state
 * @param {Target} target
 */
function spokenLabel(state, { title, isEncrypted }) {
  const label = BUTTONS[state].spoken(title);
  return isEncrypted ? t('{label}, encrypted', { label }) : label;
}

/**
 * A room, or a person with whom there may be no conversation yet.
 * @typedef {{key: string, title: string, conv?: string, user?: string, isEncrypted?: boolean}} Target
 */

/**
 * Returns what the row of a target says about its copy of the message.
 * @param {Client} client
 * @param {Forward | null | undefined} copy null until it is in the outbox, and undefined if there is none
 * @returns {{state: keyof typeof BUTTONS, note?: string, canSend?: boolean, canCancel?: boolean}}
 */
function progressOf({ connection, outbox }, copy) {
  if (copy === undefined) return { state: 'ready', canSend: true };
  if (copy === null) return { state: 'sending' };
  if (copy.isSent) return { state: 'sent' };
  if (!outbox.items.includes(copy)) { // another tab has sent or canceled it
    return { state: 'ready', note: t('Check the conversation before you send this again.'), canSend: true };
  }

  if (copy.state === 'failed') return { state: 'failed', note: `${t('Not sent.')} ${copy.error}`, canSend: true };
  if (awaitsOriginal(copy)) return { state: 'waiting', note: ORIGINAL_UNAVAILABLE, canCancel: true };
  if (connection.state === 'online') return { state: 'sending' };
  return { state: 'waiting', note: t('Waiting for connection…') };
}

export function forward(client, c, item) {
  const { me, profiles } = client;
  const copies = new Map(); // key of a target -> its copy: see progressOf
  let offered = []; // the users whom the search may mean, if the server couldn't look it up
  const order = new Map(); // key of a target -> its place, which stays while the dialog is open
  const directory = new Lookup(client, (text) => profiles.search(text));
  const problem = h('p', { class: 'problem', role: 'alert' });
  const none = h('p', { class: 'hint', role: 'status' });
  const typed = () => search.input.value.trim().replace(/^[@#]/, '');
  const search = field(tAs('recipients', 'To'), '', {
    type: 'search', autofocus: true, dir: 'auto',
    placeholder: c.zone ? t('Search rooms') : t('Search rooms and people'),
    oninput: () => {
      offered = [];
      directory.search((!c.zone && !c.isEncrypted && typed()) || null);
      update();
    },
  });
  const list = h('ul', { class: 'members targets' });

  /** @param {Target} target */
  const send = async ({ key, conv, user }) => {
    const copy = copies.get(key);
    if (!progressOf(client, copy).canSend) return;
    setText(problem, '');
    if (client.outbox.items.includes(copy)) {
      client.retry(copy.key);
      return;
    }

    copies.set(key, null);
    update();
    try {
      copies.set(key, await client.forward(c, item, conv ?? await client.create({ kind: 'dm', members: [user] })));
    } catch (error) {
      const matches = await nameMatches(client, error, [user]);
      offered = matches?.people.map((match) => match.user) ?? [];
      copies.delete(key);
      if (box.isConnected) setText(problem, (matches ?? error).message);
      else client.on.notice(`${t('Couldn’t forward the message.')} ${error.message}`);
    }
    update();
  };
  /** @param {Target} target */
  const cancel = ({ key }) => {
    client.forwards.cancel(copies.get(key).key, (warning) => setText(problem, warning));
    copies.delete(key);
    search.input.focus();
    update();
  };
  const rows = new Rows(list, {
    face: (to) => ({
      ...to, picture: to.user ? profiles.of(to.user).picture : '', ...progressOf(client, copies.get(to.key)),
    }),
    make: ({ picture, state, note, canSend, canCancel, ...to }) => h('li', {},
      avatar(to.user ?? to.title, to.user ? 'person' : 'room', '', { name: to.title, picture }),
      h('span', { class: 'member' }, h('strong', { class: to.isEncrypted && 'encrypted' }, h('bdi', {}, to.title)),
        to.isEncrypted ? h('span', { class: 'meta' }, to.user ? t('Direct message') : t('Room'))
          : to.user && to.user !== to.title && h('span', { class: 'meta' }, to.user),
        note && h('span', { class: 'meta', role: 'alert' }, note)),
      h('button', {
        class: 'link', type: 'button', 'aria-disabled': String(!canSend), onclick: () => send(to),
        'aria-label': spokenLabel(state, to),
      }, BUTTONS[state].label),
      canCancel && h('button', {
        class: 'link', type: 'button', 'aria-label': t('Cancel forwarding to {name}', { name: to.title }),
        onclick: ({ detail }) => detail < 2 && cancel(to), // not the end of a double click on Send
      }, t('Cancel'))),
  });

  /** @returns {Target} */
  const person = (user) => ({ key: `@${user}`, title: profiles.name(user), user });
  /** @returns {Target} */
  const targetOf = (to) => ({
    ...to.isOneToOne ? person(to.person(me)) : { key: to.id }, title: client.title(to), conv: to.id,
    ...to.isEncrypted && { key: to.id, isEncrypted: true },
  });

  /** Returns the user's conversations that match the search, and then people with whom there is none. */
  const find = () => {
    const words = fold(typed()).split(/\s+/).filter(Boolean);
    const matches = ({ title, user = '' }) => words.every((word) => fold(`${title}\n${user}`).includes(word));
    const isListed = ({ user }) => directory.results.some((profile) => profile.user === user); // it ignores accents
    const isOpen = (to) => to.canPost && !to.blocked && !to.isUnidentified
      && (!c.zone || to.zone === c.zone) && (!c.isEncrypted || to.isEncrypted);
    const found = client.list().filter(isOpen).map(targetOf).filter((to) => matches(to) || isListed(to));
    if (c.zone || c.isEncrypted) return found; // a new direct conversation is in no zone, and not encrypted
    const known = new Set(client.list().filter((to) => to.member).map((to) => targetOf(to).key));
    const members = c.people.map(({ user }) => user).filter((user) => words.length > 0 && matches(person(user)));
    const users = new Set([...members, ...offered, ...directory.results.map(({ user }) => user)]);
    // The directory may be off, or list only contacts.
    if (found.length + users.size === 0 && !directory.isLoading && USERNAME.test(typed())) users.add(typed());
    return [...found, ...[...users].map(person).filter(({ key, user }) => !known.has(key) && !profiles.of(user).bot)];
  };
  const update = () => {
    const found = find();
    for (const { key } of found) if (!order.has(key)) order.set(key, order.size);
    found.sort((a, b) => order.get(a.key) - order.get(b.key));
    rows.update(found.slice(0, MOST));
    const empty = directory.isLoading ? t('Searching…') : t('No results');
    const hint = found.length === 0 ? empty : found.length > MOST ? t('Search to see more.') : '';
    setText(none, directory.isIncomplete && !directory.isLoading ? KEEP_TYPING : hint);
  };
  const preview = item.text ? plain(item.text, authorOf(item)) : contentOf(item.event);
  const box = dialog(t('Forward message'),
    h('p', { class: 'quoted', dir: directionOf(item.text ?? ''), lang: '' }, preview), remarks(item),
    c.zone && h('p', { class: 'hint' },
      t('This message can only be forwarded to rooms stored in {zone}.', { zone: c.zone })),
    c.isEncrypted && h('p', { class: 'hint' }, t('This message can only be forwarded to encrypted conversations.')),
    item.files && !c.isEncrypted && h('p', { class: 'hint' },
      t('Attachments may become unavailable if the original message is deleted.')),
    search.el, list, none, problem);
  update();
  box.addEventListener('close', client.onChange(update));
  box.addEventListener('close', client.onFrame('event', ({ from, key }) => { // also of a copy that another tab sent
    for (const copy of copies.values()) if (copy && from === me && key === copy.key) copy.isSent = true;
  }));
  client.directory.listAll().then(() => { if (box.isConnected) update(); });
}
