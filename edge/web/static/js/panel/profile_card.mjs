// The card with a person's profile: who they are, whether they are there, their status and their local time.

import { avatar, h, icon, setText } from '../shared/dom.mjs';
import { minutesAhead, until, when } from '../shared/format.mjs';
import { isolate, plural, t, tAs } from '../shared/i18n.mjs';
import { dialog } from '../views/view_dialog.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * Opens the card.
 * @param {Client} client
 * @param {string} user
 * @param {(user: string) => void} onWrite opens the direct conversation
 */
export function profileCard(client, user, onWrite) {
  const { profiles, signals } = client;
  const [face, name, about] = [h('span', {}), h('bdi', {}), h('p', { class: 'hint' })];
  const [status, time] = [fact('smile', ''), fact('clock')];
  const write = () => {
    box.close();
    onWrite(user);
  };
  const box = dialog(t('Profile'),
    h('div', { class: 'profile-head' }, face, h('div', {}, h('p', { class: 'profile-name' }, name), about)),
    status.el,
    time.el,
    user !== client.me && !profiles.of(user).bot
      && h('button', { class: 'secondary', type: 'button', onclick: write }, tAs('verb', 'Message')));
  box.classList.add('profile-card');

  let drawn = ''; // what the avatar shows
  const update = () => {
    const { picture, bot, deactivated } = profiles.of(user);
    const { status: text = '', status_until: end, time_zone: zone } = profiles.detailsOf(user);
    const sign = JSON.stringify([profiles.name(user), picture, signals.statusOf(user)]);
    if (sign !== drawn) {
      face.replaceChildren(avatar(user, 'person', signals.statusOf(user), { name: profiles.name(user), picture }));
    }
    drawn = sign;
    setText(name, profiles.name(user));
    const presence = deactivated ? t('Deactivated') : bot ? t('Bot') : describePresence(signals.presence.get(user));
    setText(about, [isolate(`@${user}`), user === client.me ? t('You') : presence].filter(Boolean).join(' · '));
    status.show(text, end ? until(end) : '');
    const ahead = zone && user !== client.me ? minutesAhead(zone, Date.now()) : null;
    time.show(profiles.localTimeOf(user), ahead === null ? '' : describeOffset(ahead));
  };
  profiles.refresh(user);
  if (user !== client.me) signals.watch([user]);
  update();
  box.addEventListener('close', client.onChange(update));
}

/**
 * Returns a line with an icon, a text and a note, which is hidden without a text.
 * @param {string} symbol
 * @param {string} [lang] of the text: empty if a user wrote it
 */
function fact(symbol, lang) {
  const [text, note] = [h('bdi', { lang }), h('p', { class: 'hint' })];
  const el = h('div', { class: 'profile-fact' }, icon(symbol), h('div', {}, text, note));
  const show = (/** @type {string} */ value, /** @type {string} */ remark) => {
    el.hidden = !value;
    setText(text, value);
    setText(note, remark);
  };
  return { el, show };
}

/** @param {{status?: string, since?: number, unreachable?: boolean}} [presence] */
function describePresence({ status, since, unreachable } = {}) {
  if (unreachable || !status) return '';
  if (status === 'offline') return since ? t('Last seen {when}', { when: when(since) }) : '';
  return status === 'away' ? t('Away') : t('Online');
}

/** @param {number} ahead in minutes */
function describeOffset(ahead) {
  if (ahead === 0) return t('Same time as you');
  const [hours, minutes] = [Math.floor(Math.abs(ahead) / 60), Math.abs(ahead) % 60];
  if (hours === 0) {
    return ahead > 0
      ? plural(minutes, '{count} minute ahead of you', '{count} minutes ahead of you')
      : plural(minutes, '{count} minute behind you', '{count} minutes behind you');
  }
  if (minutes === 0) {
    return ahead > 0
      ? plural(hours, '{count} hour ahead of you', '{count} hours ahead of you')
      : plural(hours, '{count} hour behind you', '{count} hours behind you');
  }
  // Time zones differ by 15, 30 or 45 minutes, which take the same plural form.
  return ahead > 0
    ? plural(hours, '{count} hour {minutes} minutes ahead of you', '{count} hours {minutes} minutes ahead of you',
      { minutes })
    : plural(hours, '{count} hour {minutes} minutes behind you', '{count} hours {minutes} minutes behind you',
      { minutes });
}
