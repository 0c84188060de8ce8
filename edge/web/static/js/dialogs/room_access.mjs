// The fields with which a room is created and edited.

import { t } from '../shared/i18n.mjs';
import { tooLong } from '../views/view_composer.mjs';
import { toggle } from './controls.mjs';

/** In bytes. */
const LIMITS = { name: 256, topic: 1024 };

/**
 * Returns the name or topic in a field. It throws if that is too long.
 * @param {{input: HTMLInputElement}} field
 * @param {'name' | 'topic'} what
 */
export function entered({ input }, what) {
  const text = input.value.trim();
  const long = tooLong(text, LIMITS[what], what);
  if (long) throw new Error(long);
  return text;
}

/**
 * Returns the checkboxes for who can join and who can post, and the settings that the user has changed with them.
 * @param {{isPublic?: boolean, isAnnouncement?: boolean, isEncrypted?: boolean}} initial
 */
export function accessToggles({ isPublic = false, isAnnouncement = false, isEncrypted = false }) {
  /** @type {{public?: boolean, announcement?: boolean}} */
  const changes = {};
  /** @type {(name: keyof typeof changes, label: string, hint: string, wasOn: boolean) => HTMLElement} */
  const setting = (name, label, hint, wasOn) => toggle(label, hint, wasOn, (/** @type {boolean} */ isOn) => {
    if (isOn === wasOn) delete changes[name];
    else changes[name] = isOn;
  });
  const toggles = [
    setting('public', t('Public room'),
      t('Anyone can find this room, join it, and read all of its history.'), isPublic),
    setting('announcement', t('Announcement room'),
      t('Only owners can post. Members can read and react.'), isAnnouncement),
  ];
  toggles[0].hidden = isEncrypted;
  return { toggles, changes };
}
