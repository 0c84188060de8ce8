// The user's own profile, as others see it.

import { avatar, h } from '../shared/dom.mjs';
import { hasCodes, load, withEmoji } from '../shared/emoji.mjs';
import { dayAt, ownZone, until } from '../shared/format.mjs';
import { Completion } from '../views/view_complete.mjs';
import { field, form, select, toggle } from '../views/view_dialog.mjs';
import { emojiCodes } from '../views/view_emoji.mjs';

const SIZE = 128; // px of a picture
const QUALITIES = [0.9, 0.7, 0.5];
const MOST = 32_768; // bytes of a picture as a data URL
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
  let picture; // the new one, '' for none, or undefined if it stays
  const face = h('span', {});
  const none = h('button', { class: 'link', type: 'button', onclick: () => show('') }, 'Remove photo');
  const show = (chosen) => {
    if (chosen !== undefined) picture = chosen;
    const shown = picture ?? known.picture;
    face.replaceChildren(avatar(me, 'person', '', { name: known.name || me, picture: shown }));
    none.hidden = !shown;
  };
  const problem = h('p', { class: 'problem', role: 'alert' });
  const file = h('input', {
    type: 'file', accept: 'image/*', class: 'sr',
    onchange: async () => {
      problem.textContent = '';
      try {
        if (file.files[0]) show(await small(file.files[0]));
      } catch {
        problem.textContent = 'Couldn’t read this image. Try a JPEG or PNG file.';
      }
      file.value = '';
    },
  });
  show();
  const name = field('Display name', `Shown instead of your username, ${me}.`, { value: known.name, autocapitalize: 'words', dir: 'auto', maxlength: 64 });
  const status = profiles.canSetStatus ? statusFields(client) : null;
  const saved = h('span', { class: 'hint', role: 'status' });
  const el = form('Save', async () => {
    saved.textContent = '';
    await profiles.set({ name: name.input.value.trim(), picture, ...await status?.changes() });
    status?.markSaved();
    saved.textContent = 'Saved';
  }, name.el, h('div', { class: 'picture' }, face, h('label', { class: 'link' }, 'Upload photo', file), none), problem,
  ...status?.parts ?? [], saved);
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

// small returns a picture as a square data URL that the server takes.
async function small(file) {
  const image = await createImageBitmap(file);
  const side = Math.min(image.width, image.height);
  const canvas = h('canvas', { width: SIZE, height: SIZE });
  const to = canvas.getContext('2d');
  to.fillStyle = '#fff'; // JPEG has no transparency
  to.fillRect(0, 0, SIZE, SIZE);
  to.imageSmoothingQuality = 'high';
  to.drawImage(image, (image.width - side) / 2, (image.height - side) / 2, side, side, 0, 0, SIZE, SIZE);
  image.close();
  return QUALITIES.map((quality) => canvas.toDataURL('image/jpeg', quality)).find((url) => url.length <= MOST);
}
