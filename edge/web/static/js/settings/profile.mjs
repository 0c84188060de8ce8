// The user's own profile, as others see it.

import { h } from '../shared/dom.mjs';
import { hasCodes, load, withEmoji } from '../shared/emoji.mjs';
import { dayAt, ownZone, until } from '../shared/format.mjs';
import { plural, t, tAs } from '../shared/i18n.mjs';
import { Completion } from '../views/view_complete.mjs';
import { form } from '../views/view_dialog.mjs';
import { field, select, toggle } from '../dialogs/controls.mjs';
import { emojiCodes } from '../views/view_emoji.mjs';
import { pictureField } from './picture.mjs';

const HOUR = 3_600_000;

/** @type {Record<string, {label: string, endOf: (now: number) => number | undefined}>} when a status expires */
const EXPIRIES = {
  never: { label: t('Don’t clear'), endOf: () => undefined },
  halfHour: { label: plural(30, '{count} minute', '{count} minutes'), endOf: (now) => now + HOUR / 2 },
  hour: { label: plural(1, '{count} hour', '{count} hours'), endOf: (now) => now + HOUR },
  fourHours: { label: plural(4, '{count} hour', '{count} hours'), endOf: (now) => now + 4 * HOUR },
  today: { label: t('Today'), endOf: (now) => dayAt(now, 1) },
  week: { label: t('This week'), endOf: (now) => dayAt(now, 7 - ((new Date(now).getDay() + 6) % 7)) }, // until Monday
};

// profile returns the form for the user's own profile.
export function profile(client) {
  const { me, profiles } = client;
  const known = profiles.of(me);
  const photo = pictureField('photo', { id: me, name: known.name || me, picture: known.picture });
  const name = field(t('Display name'), t('Shown instead of your username, {user}.', { user: me }), {
    value: known.name, autocapitalize: 'words', dir: 'auto', maxlength: 64,
  });
  const status = profiles.canSetStatus ? statusFields(client) : null;
  const saved = h('span', { class: 'hint', role: 'status' });
  const el = form(t('Save'), async () => {
    saved.textContent = '';
    await profiles.set({ name: name.input.value.trim(), picture: photo.chosen, ...await status?.changes() });
    status?.markSaved();
    saved.textContent = tAs('confirmation', 'Saved');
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
  const text = field(t('Status'), '', {
    value: status, placeholder: t('What’s your status?'), maxlength: 100, dir: 'auto', autocapitalize: 'sentences',
    lang: '',
    oninput: () => {
      isStatusEdited = true;
      completion.update();
    },
    onkeydown: (event) => { if (completion.key(event)) event.preventDefault(); },
  });
  const completion = new Completion(text.input, [emojiCodes]);
  text.input.after(completion.el);
  const expiries = { ...end && { current: { label: until(end), endOf: () => end } }, ...EXPIRIES };
  const expiry = select(t('Clear after'), '', Object.entries(expiries).map(([id, { label }]) => [id, label]));
  expiry.input.addEventListener('change', () => { isStatusEdited = true; });
  const time = toggle(t('Share my local time'),
    t('Shown on your profile. This device’s time zone is {zone}.', { zone: ownZone() }),
    !isHidden, (on) => { sharesTime = on; });
  return {
    parts: [h('div', { class: 'status-fields' }, text.el, expiry.el), time],
    async changes() {
      let typed = text.input.value.trim();
      if (hasCodes(typed)) typed = withEmoji(typed, await load().catch(() => []));
      text.input.value = typed;
      const ends = typed ? expiries[expiry.input.value].endOf(Date.now()) : undefined;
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
