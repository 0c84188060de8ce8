// The user's own profile, as others see it.

import { h } from '../shared/dom.mjs';
import { hasCodes, load, withEmoji } from '../shared/emoji.mjs';
import { dayAt, ownZone, until } from '../shared/format.mjs';
import { Completion } from '../views/view_complete.mjs';
import { form } from '../views/view_dialog.mjs';
import { field, select, toggle } from '../dialogs/controls.mjs';
import { emojiCodes } from '../views/view_emoji.mjs';
import { pictureField } from './picture.mjs';

const HOUR = 3_600_000;

/** @type {Record<string, (now: number) => number | undefined>} when a status expires, by the label of the choice */
const EXPIRIES = {
  'Don’t clear': () => undefined,
  '30 minutes': (now) => now + HOUR / 2,
  '1 hour': (now) => now + HOUR,
  '4 hours': (now) => now + 4 * HOUR,
  Today: (now) => dayAt(now, 1),
  'This week': (now) => dayAt(now, 7 - ((new Date(now).getDay() + 6) % 7)), // until Monday begins
};

// profile returns the form for the user's own profile.
export function profile(client) {
  const { me, profiles } = client;
  const known = profiles.of(me);
  const photo = pictureField('photo', { id: me, name: known.name || me, picture: known.picture });
  const name = field('Display name', `Shown instead of your username, ${me}.`, { value: known.name, autocapitalize: 'words', dir: 'auto', maxlength: 64 });
  const status = profiles.canSetStatus ? statusFields(client) : null;
  const saved = h('span', { class: 'hint', role: 'status' });
  const el = form('Save', async () => {
    saved.textContent = '';
    await profiles.set({ name: name.input.value.trim(), picture: photo.chosen, ...await status?.changes() });
    status?.markSaved();
    saved.textContent = 'Saved';
  }, name.el, ...photo.parts, ...status?.parts ?? [], saved);
  el.classList.add('profile');
  return el;
}

/**
 * Returns the fields for the status and the local time. `changes` has only what the user has edited since `markSaved`,
 * so that saving a name doesn't extend a status, or undo what another device has changed.
 * @param {import('../state/client.mjs').Client} client
 */
function statusFields({ profiles, me }) {
  const { status = '', status_until: end, hide_time: isHidden } = profiles.detailsOf(me);
  let [isStatusEdited, sharesTime] = [false, undefined];
  const text = field('Status', '', {
    value: status, placeholder: 'What’s your status?', maxlength: 100, dir: 'auto', autocapitalize: 'sentences',
    oninput: () => {
      isStatusEdited = true;
      completion.update();
    },
    onkeydown: (event) => { if (completion.key(event)) event.preventDefault(); },
  });
  const completion = new Completion(text.input, [emojiCodes]);
  text.input.after(completion.el);
  const expiries = { ...end && { [until(end)]: () => end }, ...EXPIRIES };
  const expiry = select('Clear after', '', Object.keys(expiries).map((label) => [label, label]));
  expiry.input.addEventListener('change', () => { isStatusEdited = true; });
  const time = toggle('Share my local time', `Shown on your profile. This device’s time zone is ${ownZone()}.`,
    !isHidden, (on) => { sharesTime = on; });
  return {
    parts: [h('div', { class: 'status-fields' }, text.el, expiry.el), time],
    async changes() {
      let typed = text.input.value.trim();
      if (hasCodes(typed)) typed = withEmoji(typed, await load().catch(() => []));
      text.input.value = typed;
      const ends = typed ? expiries[expiry.input.value](Date.now()) : undefined;
      return {
        ...isStatusEdited && { status: typed, status_until: ends },
        ...sharesTime !== undefined && { hide_time: !sharesTime, time_zone: sharesTime ? ownZone() : undefined },
      };
    },
    markSaved() {
      [isStatusEdited, sharesTime] = [false, undefined];
    },
  };
}
