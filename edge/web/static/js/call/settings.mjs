// The settings of calls in this browser: devices, the ringtone and the relay.

import { ALWAYS_RELAY } from '../peer/ice.mjs';
import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { select, toggle } from '../dialogs/controls.mjs';
import { choiceOf } from './devices.mjs';

/** @import { Store } from '../state/store.mjs' */

/** @typedef {'microphone' | 'camera' | 'speaker'} Kind */

/** The name under which a browser's store says that incoming calls are silent. */
export const NO_RINGTONE = 'no_ringtone';

/** @type {{kind: Kind, label: string, type: MediaDeviceKind}[]} */
const KINDS = [
  { kind: 'microphone', label: t('Microphone'), type: 'audioinput' },
  { kind: 'speaker', label: t('Speaker'), type: 'audiooutput' },
  { kind: 'camera', label: t('Camera'), type: 'videoinput' },
];

/**
 * Returns the fields of the settings.
 * @param {Store} store
 * @param {(kind: Kind) => void} onChosen is called when another device was chosen
 */
export function settingsForm(store, onChosen) {
  const canChoose = (/** @type {{kind: Kind}} */ { kind }) => kind !== 'speaker' || 'setSinkId' in Audio.prototype;
  const fields = KINDS.filter(canChoose).map(({ kind, label, type }) => {
    const { input, el } = select(label, '', []);
    input.addEventListener('change', () => {
      store.set(choiceOf(kind), input.value || null);
      onChosen(kind);
    });
    return { kind, type, input, el };
  });
  const hint = h('p', { class: 'hint', hidden: true },
    t('Your devices are listed once you’ve allowed them in a call.'));
  const el = h('div', { class: 'call-settings' },
    fields.map((field) => field.el),
    hint,
    toggle(t('Ringtone'), t('Play a sound for incoming calls.'), !store.get(NO_RINGTONE),
      (/** @type {boolean} */ on) => store.set(NO_RINGTONE, on ? null : true)),
    toggle(t('Always relay calls'), t('Hide your IP address from the other person, starting with your next call. '
      + 'This can reduce call quality.'), Boolean(store.get(ALWAYS_RELAY)),
    (/** @type {boolean} */ on) => store.set(ALWAYS_RELAY, on || null)));

  const list = async () => {
    const all = await navigator.mediaDevices?.enumerateDevices() ?? [];
    const named = all.filter(({ label, deviceId }) => label && deviceId !== 'default');
    hint.hidden = all.every(({ label }) => label);
    for (const { kind, type, input } of fields) {
      const chosen = store.get(choiceOf(kind));
      input.replaceChildren(new Option(t('System default'), ''), ...named.filter((device) => device.kind === type)
        .map(({ label, deviceId }) => new Option(label, deviceId, false, deviceId === chosen)));
    }
  };
  if (navigator.mediaDevices) navigator.mediaDevices.ondevicechange = list; // replaces that of an earlier form
  list();
  return el;
}
