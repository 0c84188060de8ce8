// What this device sends in a call: its microphone, camera and screen.

import { t } from '../shared/i18n.mjs';

/** @import { Store } from '../state/store.mjs' */

/** @typedef {'microphone' | 'camera' | 'screen'} Source */

/** @type {Source[]} in the order of a call's media sections */
export const SOURCES = ['microphone', 'camera', 'screen'];

const CONSTRAINTS = {
  microphone: { echoCancellation: true, noiseSuppression: true, autoGainControl: true },
  camera: { width: 1280, height: 720, facingMode: 'user' },
};

const PROBLEMS = {
  microphone: {
    deniedBySystem: t('Parley can’t access your microphone. '
      + 'Allow it for your browser in your system settings, and try again.'),
    denied: t('Parley can’t access your microphone. Allow it for this site in your browser settings, and try again.'),
    missing: t('No microphone was found. Connect one and try again.'),
    busy: t('Couldn’t start your microphone. Close other apps that use it, and try again.'),
  },
  camera: {
    deniedBySystem: t('Parley can’t access your camera. '
      + 'Allow it for your browser in your system settings, and try again.'),
    denied: t('Parley can’t access your camera. Allow it for this site in your browser settings, and try again.'),
    missing: t('No camera was found. Connect one and try again.'),
    busy: t('Couldn’t start your camera. Close other apps that use it, and try again.'),
  },
};

/**
 * Returns the name under which a browser's store has the ID of a chosen device.
 * @param {Source | 'speaker'} kind
 */
export const choiceOf = (kind) => `device.${kind}`;

export class Devices {
  /** @type {Partial<Record<Source, MediaStreamTrack>>} */
  tracks = {};

  #media;
  #store;
  #onLost;
  /** @type {Partial<Record<Source, object>>} the latest request for each source, until that is stopped */
  #wanted = {};

  /**
   * @param {MediaDevices | undefined} media pages over plain HTTP have none
   * @param {Store} store
   * @param {(source: Source) => void} onLost is called when a device is unplugged, or the browser ends the sharing
   */
  constructor(media, store, onLost) {
    this.#media = media;
    this.#store = store;
    this.#onLost = onLost;
  }

  get canShareScreen() {
    return Boolean(this.#media?.getDisplayMedia);
  }

  /**
   * Reports whether a source is on, or about to be.
   * @param {Source} source
   */
  isOn(source) {
    return Boolean(this.#wanted[source]);
  }

  /**
   * Turns a source on, or switches it to the chosen device. It throws a sentence for the user.
   * @param {Source} source
   */
  async start(source) {
    this.stop(source); // a phone can't open two cameras
    if (!this.#media) throw new Error(t('Calls need a secure connection. Open Parley over HTTPS.'));
    const request = {};
    this.#wanted[source] = request;
    let track;
    try {
      [track] = (await this.#open(this.#media, source)).getTracks();
    } catch (error) {
      if (this.#wanted[source] !== request) return;
      this.stop(source);
      const sentence = explain(source, /** @type {Error} */ (error));
      if (sentence) throw new Error(sentence, { cause: error });
      return;
    }
    if (this.#wanted[source] !== request) { // it was turned off while the browser asked for permission
      track.stop();
      return;
    }
    if (source === 'screen') track.contentHint = 'detail';
    track.onended = () => {
      this.stop(source);
      this.#onLost(source);
    };
    this.tracks[source] = track;
  }

  /** @param {Source} source */
  stop(source) {
    this.tracks[source]?.stop();
    delete this.tracks[source];
    delete this.#wanted[source];
  }

  stopAll() {
    for (const source of SOURCES) this.stop(source);
  }

  /**
   * Opens the chosen device, or the default one if that is gone.
   * @param {MediaDevices} media
   * @param {Source} source
   */
  async #open(media, source) {
    if (source === 'screen') return media.getDisplayMedia({ video: true });
    const open = (/** @type {MediaTrackConstraints} */ more) => (
      media.getUserMedia({ [source === 'camera' ? 'video' : 'audio']: { ...CONSTRAINTS[source], ...more } }));
    const exact = this.#store.get(choiceOf(source));
    if (!exact) return open({});
    return open({ deviceId: { exact } }).catch((error) => (isMissing(error) ? open({}) : Promise.reject(error)));
  }
}

/** @param {Error} error */
const isMissing = ({ name }) => name === 'NotFoundError' || name === 'OverconstrainedError';

/**
 * Returns what to tell the user about a source that didn't start, or '' if they have canceled it.
 * @param {Source} source
 * @param {Error} error
 */
function explain(source, error) {
  const isDenied = error.name === 'NotAllowedError' || error.name === 'SecurityError';
  const isBySystem = /system/i.test(error.message);
  if (source === 'screen') {
    if (isDenied && !isBySystem) return '';
    return t('Couldn’t share your screen. Allow screen recording for your browser in your system settings.');
  }
  const problems = PROBLEMS[source];
  if (isDenied) return isBySystem ? problems.deniedBySystem : problems.denied;
  return isMissing(error) ? problems.missing : problems.busy;
}
