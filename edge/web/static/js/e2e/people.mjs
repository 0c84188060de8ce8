// Who can read an encrypted conversation: the Encryption tab, admitting members, and safety numbers.

import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { toggle } from '../dialogs/controls.mjs';
import { ACCESS } from './advice.mjs';
import { betaNote, button, codeBlock } from './parts.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Keyring } from './keyring.mjs' */
/** @import { Member } from './roster.mjs' */

/**
 * Fills the Encryption tab, and returns what draws it.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {HTMLElement} el
 * @param {Conversation} c
 */
export function fillTab(client, keyring, el, c) {
  const { e2e } = keyring;
  const problem = h('p', { class: 'problem', role: 'alert' });
  /** @type {(label: string, name: string, work: () => Promise<unknown>, style?: string) => HTMLElement} */
  const action = (label, name, work, style) => {
    const control = button(label, () => {
      setText(problem, '');
      work().catch((error) => setText(problem, error.message));
    }, style);
    control.setAttribute('aria-label', `${label} ${name}`);
    return control;
  };
  /** @type {Set<string>} */
  let verified = new Set();
  /** @type {Member[] | undefined} */
  let checked;
  /** @param {Member[]} members */
  const check = async (members) => {
    checked = members;
    const people = await Promise.all(members.map(({ user }) => e2e.person(user).catch(() => null)));
    verified = new Set(people.flatMap((person) => (person?.verified ? [person.user] : [])));
    client.on.changed();
  };
  const faceOf = (/** @type {Member} */ { user, state }) => ({
    key: user,
    state,
    name: client.profiles.name(user, c.id),
    picture: client.profiles.of(user).picture,
    isVerified: verified.has(user),
    canCompare: user !== client.me && state !== 'no_keys' && e2e.status === 'ready',
    canAdmit: state === 'pending' && c.isActive && e2e.status === 'ready'
      && Boolean(checked?.some((member) => member.user === client.me && member.state === 'member')),
  });
  const list = h('ul', { class: 'members', 'aria-label': 'Who can read' });
  const rows = new Rows(list, {
    face: faceOf,
    make: (/** @type {ReturnType<typeof faceOf>} */ { key: user, state, name, picture, ...can }) => {
      const compare = () => compareSafetyNumber(client, keyring, c, user, () => check(checked ?? []));
      const label = state === 'key_changed' ? 'Review' : can.isVerified ? 'Verified' : 'Verify';
      return h('li', { 'data-user': user },
        avatar(user, 'person', '', { name, picture }),
        h('span', { class: 'member' },
          h('strong', {}, h('bdi', {}, name), user === client.me && ' (you)'),
          h('span', { class: 'meta' },
            h('span', { class: state === 'key_changed' && 'danger' }, ACCESS[state] ?? 'Can read messages'))),
        can.canCompare && action(label, name, compare),
        can.canAdmit && action('Admit', name, () => keyring.noting(e2e.admit(c.id, [user])), 'secondary'));
    },
  });
  const status = h('p', { class: 'hint', role: 'status' });
  el.replaceChildren(
    h('p', { class: 'hint' }, 'Messages and files here are end-to-end encrypted. The server can still see ',
      `who is here, who writes or is mentioned, and when${c.direct ? '' : ', and the room’s name and topic'}.`),
    h('section', {}, h('h3', {}, 'Who can read'), list, status, problem),
    betaNote());
  return () => {
    const members = keyring.roster.members.get(c.id);
    if (members && members !== checked) check(members);
    const isFirst = (/** @type {Member} */ { state }) => Number(state === 'pending' || state === 'key_changed');
    rows.update([...members ?? []].sort((a, b) => isFirst(b) - isFirst(a)));
    const missing = client.connection.state === 'online' ? 'Loading…' : 'Members will load when you’re back online.';
    setText(status, members ? '' : missing);
  };
}

/**
 * Shows the safety number with a user. If it has changed, the user can accept the new one.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Conversation} c
 * @param {string} user
 * @param {() => void} [onVerified]
 */
export async function compareSafetyNumber(client, keyring, c, user, onVerified = () => {}) {
  const { e2e } = keyring;
  const { key, keyChanged, safetyNumber, verified } = await e2e.person(user);
  const who = h('strong', {}, h('bdi', {}, client.profiles.name(user, c.id)));
  const number = codeBlock(safetyNumber, 'Safety number');
  if (keyChanged) {
    const accept = async () => {
      await e2e.acceptKey(user, key);
      const members = await e2e.members(c.id);
      const has = (/** @type {string} */ member, /** @type {string} */ state) => (
        members.some((other) => other.user === member && other.state === state));
      if (has(user, 'pending') && has(client.me, 'member')) await keyring.noting(e2e.admit(c.id, [user]));
      box.close();
    };
    const box = dialog('Safety number changed',
      h('p', {}, who, ' has new keys. They may have reset them, or someone may be impersonating them.'),
      number,
      h('p', { class: 'hint' }, 'To be sure, compare this number with theirs in person or on a call. ',
        'If you accept it, whoever has the new keys can read new messages here.'),
      form('Accept new number', accept));
    return;
  }
  const problem = h('p', { class: 'problem', role: 'alert' });
  const mark = (/** @type {boolean} */ isOn) => e2e.setVerified(user, key, isOn)
    .then(onVerified, (error) => setText(problem, error.message));
  dialog('Safety number',
    h('p', {}, 'Compare this number with ', who, ' in person or on a call. If theirs is the same, nobody is ',
      'impersonating either of you.'),
    number,
    toggle('Mark as verified', 'On this device. You’ll be warned if the number changes.', verified, mark),
    problem);
}
