// Who can read an encrypted conversation: the Encryption tab, admitting members, and safety numbers.

import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { rich, t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { toggle } from '../dialogs/controls.mjs';
import { ACCESS, canAdmit } from './advice.mjs';
import { betaNote, button, codeBlock, memberList } from './parts.mjs';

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
  /** @type {(label: string, fullLabel: string, work: () => Promise<unknown>, style?: string) => HTMLElement} */
  const action = (label, fullLabel, work, style) => {
    const control = button(label, () => {
      setText(problem, '');
      work().catch((error) => setText(problem, error.message));
    }, style);
    control.setAttribute('aria-label', fullLabel);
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
  const faceOf = (/** @type {Member} */ { user, state, addedBy }) => ({
    key: user,
    state,
    addedBy: state === 'pending' && addedBy,
    name: client.profiles.name(user, c.id),
    picture: client.profiles.of(user).picture,
    isVerified: verified.has(user),
    canCompare: user !== client.me && state !== 'no_keys' && e2e.status === 'ready',
    canAdmit: state === 'pending' && user !== client.me && c.isActive && e2e.status === 'ready'
      && Boolean(checked?.some((member) => member.user === client.me && canAdmit(member))),
  });
  const list = h('ul', { class: 'members', 'aria-label': t('Who can read') });
  const rows = new Rows(list, {
    face: faceOf,
    make: (/** @type {ReturnType<typeof faceOf>} */ { key: user, state, addedBy, name, picture, ...can }) => {
      const compare = () => compareSafetyNumber(client, keyring, c, user, () => check(checked ?? []));
      const [label, fullLabel] = state === 'key_changed' ? [t('Review'), t('Review {name}', { name })]
        : can.isVerified ? [t('Verified'), t('Verified {name}', { name })]
          : [t('Verify'), t('Verify {name}', { name })];
      const admit = () => keyring.noting(e2e.admit(c.id, [user]));
      const who = h('bdi', {}, name);
      return h('li', { 'data-user': user },
        avatar(user, 'person', '', { name, picture }),
        h('span', { class: 'member' },
          h('strong', {}, user === client.me ? rich('{name} (you)', { name: who }) : who),
          h('span', { class: 'meta' },
            h('span', { class: state === 'key_changed' && 'danger' }, ACCESS[state] ?? t('Can read messages')),
            addedBy && h('span', {}, rich('Added by {name}', { name: h('bdi', {}, addedBy) })))),
        can.canCompare && action(label, fullLabel, compare),
        can.canAdmit && action(t('Admit'), t('Admit {name}', { name }), admit, 'secondary'));
    },
  });
  const status = h('p', { class: 'hint', role: 'status' });
  el.replaceChildren(
    h('p', { class: 'hint' }, c.direct
      ? t('Messages and files here are end-to-end encrypted. The server can still see '
        + 'who is here, who writes or is mentioned, and when.')
      : t('Messages and files here are end-to-end encrypted. The server can still see '
        + 'who is here, who writes or is mentioned, and when, and the room’s name and topic.')),
    h('section', {}, h('h3', {}, t('Who can read')), list, status, problem),
    betaNote());
  return () => {
    const members = keyring.roster.members.get(c.id);
    if (members && members !== checked) check(members);
    const isFirst = (/** @type {Member} */ { state }) => Number(state === 'pending' || state === 'key_changed');
    rows.update([...members ?? []].sort((a, b) => isFirst(b) - isFirst(a)));
    const missing = client.connection.state === 'online' ? t('Loading…')
      : t('Members will load when you’re back online.');
    setText(status, members ? '' : missing);
  };
}

/**
 * Returns the pending members whom the user can admit.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Conversation} c
 */
async function waitingIn({ me }, { roster }, c) {
  const members = await roster.list(c);
  if (!members.some((member) => member.user === me && canAdmit(member))) return [];
  return members.filter(({ user, state }) => state === 'pending' && user !== me);
}

/**
 * Asks whether to admit all pending members of a room. It admits only those whom it has listed.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Conversation} c
 */
export async function reviewPending(client, keyring, c) {
  const waiting = await waitingIn(client, keyring, c);
  if (waiting.length === 0) return;
  const admit = async () => {
    await keyring.noting(keyring.e2e.admit(c.id, waiting.map(({ user }) => user)));
    box.close();
  };
  const choose = () => {
    box.close();
    keyring.screens.showMembers();
  };
  const isOne = waiting.length === 1;
  const title = isOne ? t('Admit this member?') : t('Admit these members?');
  const box = dialog(title, form(isOne ? t('Admit') : t('Admit all'), admit,
    h('p', {}, t('They can’t read new messages until a member admits them. Admit only people whom you expect.')),
    memberList(t('Waiting to be admitted'), client, c, waiting),
    !isOne && h('p', { class: 'hint' }, t('Don’t expect all of them?'), ' ',
      button(t('Choose whom to admit'), choose))));
}

/**
 * Asks whether to admit the members whom a message would leave out, or to send without them. It resolves with whether
 * the user has chosen either.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Conversation} c
 * @param {string[]} users
 * @returns {Promise<boolean>}
 */
export async function reviewDoubted(client, keyring, c, users) {
  const doubted = (await keyring.roster.list(c)).filter(({ user }) => users.includes(user));
  const choose = async (/** @type {Promise<void>} */ work) => {
    await keyring.noting(work);
    box.close('chosen');
  };
  const admit = () => choose(keyring.e2e.admit(c.id, users));
  const skip = () => choose(keyring.e2e.sendWithout(c.id, users)).catch((error) => client.on.notice(error.message));
  const box = dialog(t('Who can read your message?'), form(t('Admit and send'), admit,
    h('p', {}, rich('These members joined {room} through someone who has since been '
      + 'removed or reset their keys. They can read your message only if you admit them.',
    { room: h('strong', {}, h('bdi', {}, c.name)) })),
    memberList(t('Waiting to be admitted'), client, c, doubted),
    h('p', { class: 'hint' }, t('Don’t expect them here?'), ' ', button(t('Send without them'), skip))));
  return new Promise((resolve) => {
    box.addEventListener('close', () => resolve(box.returnValue === 'chosen'));
  });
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
  const number = codeBlock(safetyNumber, t('Safety number'));
  if (keyChanged) {
    const accept = async () => {
      await e2e.acceptKey(user, key);
      await reviewPending(client, keyring, c);
      box.close();
    };
    const box = dialog(t('Safety number changed'),
      h('p', {}, rich('{name} has new keys. They may have reset them, or someone may be impersonating them.',
        { name: who })),
      number,
      h('p', { class: 'hint' }, t('To be sure, compare this number with theirs in person or on a call.'), ' ',
        c.direct ? t('If you accept it, whoever has the new keys can read new messages here.')
          : t('If you accept it, whoever has the new keys can read new messages here once admitted.')),
      form(t('Accept new number'), accept));
    return;
  }
  const problem = h('p', { class: 'problem', role: 'alert' });
  const mark = (/** @type {boolean} */ isOn) => e2e.setVerified(user, key, isOn)
    .then(onVerified, (error) => setText(problem, error.message));
  dialog(t('Safety number'),
    h('p', {}, rich('Compare this number with {name} in person or on a call. If theirs is the same, nobody is '
      + 'impersonating either of you.', { name: who })),
    number,
    toggle(t('Mark as verified'), t('On this device. You’ll be warned if the number changes.'), verified, mark),
    problem);
}
