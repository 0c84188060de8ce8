// A call that the user has placed or accepted: a bar above the page, which expands to fill the window.

import { h, isVisible, setText } from '../shared/dom.mjs';
import { duration, stopwatch } from '../shared/format.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { isControl } from '../views/view_keys.mjs';
import { choiceOf } from './devices.mjs';
import { callIcon, control, portrait } from './parts.mjs';
import { play } from './tones.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Call } from './call.mjs' */

const TICK = 500; // ms between updates of the duration and the route

/** @type {Record<string, string>} */
const STATES = {
  starting: t('Starting…'),
  calling: t('Calling…'),
  ringing: t('Ringing…'),
  connecting: t('Connecting…'),
  connected: t('Connected'),
  reconnecting: t('Reconnecting…'),
};

export class ActiveView {
  #client;
  #call;
  #portrait;
  #isExpanded = false;
  #removed = new AbortController();
  /** @type {AbortController | null} stops the tone that a caller hears */
  #ringing = null;
  /** Gets the focus back when the call is minimized or ends. */
  #back = document.activeElement;

  /** @type {HTMLAudioElement} */
  #audio = h('audio', { autoplay: true });
  #main = video('call-main');
  #beside = video('call-beside'); // the other person's camera, while they share their screen
  #self = video('call-self');
  #name = h('bdi', {});
  #status = h('span', {});
  #route = h('span', { class: 'net' });
  #muted = h('span', { class: 'call-note' }, callIcon('microphoneOff'), tAs('microphone', 'Muted'));
  #sharing = h('span', { class: 'call-note sharing' }, callIcon('screen'), t('You’re sharing your screen'));
  #announcement = h('p', { class: 'sr', role: 'status' });
  #mute = control(() => this.#call.mute(!this.#call.isMuted));
  #camera = control(() => this.#call.turn('camera', !this.#call.devices.isOn('camera')));
  #screen = control(() => this.#call.turn('screen', !this.#call.devices.isOn('screen')), 'share');
  #size = control(() => this.expand(!this.#isExpanded));
  /** @type {HTMLElement} */
  #el;

  /**
   * @param {Client} client
   * @param {Call} call
   * @param {{open: () => void, settings: () => void}} on open shows the call's conversation
   */
  constructor(client, call, on) {
    this.#client = client;
    this.#call = call;
    this.#portrait = portrait(client, call.user);
    const [settings, end] = [control(on.settings, 'options'), control(() => call.hangUp(), 'end')];
    settings.show('sliders', t('Call settings'));
    end.show('hangUp', t('End call'));
    const open = () => {
      this.expand(false);
      on.open();
    };
    this.#el = h('section', { class: 'call', tabindex: -1 },
      h('div', { class: 'call-stage', onclick: () => this.expand(true) },
        this.#portrait.el, this.#main, h('div', { class: 'call-tiles' }, this.#beside, this.#self)),
      h('div', { class: 'call-about' },
        h('button', { class: 'call-name', type: 'button', title: t('Open conversation'), onclick: open }, this.#name),
        h('p', { class: 'call-status' }, this.#status, this.#route, this.#muted, this.#sharing)),
      h('div', { class: 'call-controls' }, [this.#mute, this.#camera, this.#screen, settings, this.#size, end]
        .map(({ el }) => el)),
      this.#audio,
      this.#announcement);
    this.#screen.el.hidden = !call.devices.canShareScreen;
    document.body.prepend(this.#el);
    this.expand(call.isVideo);
    this.useSpeaker();

    const { signal } = this.#removed;
    document.addEventListener('keydown', (event) => this.#key(event), { signal });
    window.addEventListener('popstate', () => this.expand(false), { signal });
    window.addEventListener('beforeunload', (event) => event.preventDefault(), { signal });
    const ticks = setInterval(() => this.#tick(), TICK);
    signal.addEventListener('abort', () => clearInterval(ticks));
  }

  /**
   * Fills the window, or returns to the bar.
   * @param {boolean} isExpanded
   */
  expand(isExpanded) {
    this.#isExpanded = isExpanded;
    document.documentElement.dataset.call = isExpanded ? 'expanded' : 'bar';
    this.#el.role = isExpanded ? 'dialog' : null;
    this.#el.ariaModal = isExpanded ? 'true' : null;
    if (isExpanded && !this.#el.contains(document.activeElement)) this.#el.focus();
    this.update();
    this.#client.on.changed(); // messages that the call has covered may be seen
  }

  /** Plays the other person on the chosen speaker, or on the default one if that is gone. */
  useSpeaker() {
    const audio = this.#audio;
    const chosen = this.#client.store.get(choiceOf('speaker')) ?? '';
    audio.setSinkId?.(chosen).catch(() => audio.setSinkId('')).catch(() => {});
  }

  update() {
    const { state, user, devices: { tracks }, remote, remoteOn, isMuted } = this.#call;
    const name = this.#client.profiles.name(user, this.#call.c.id);
    this.#el.ariaLabel = t('Call with {name}', { name });
    this.#portrait.update();
    setText(this.#name, name);
    setText(this.#status, state === 'connected' ? stopwatch(this.#call.seconds) : STATES[state] ?? '');
    const news = [
      !remoteOn.microphone && t('{name} is muted.', { name }),
      remoteOn.screen && t('{name} is sharing their screen.', { name }),
    ];
    setText(this.#announcement, [STATES[state], ...news].filter(Boolean).join(' '));
    this.#muted.hidden = remoteOn.microphone;
    this.#muted.title = t('{name} is muted', { name });
    this.#sharing.hidden = !tracks.screen;

    const [camera, screen] = [remoteOn.camera ? remote.camera : undefined, remoteOn.screen ? remote.screen : undefined];
    show(this.#audio, remote.microphone);
    show(this.#main, screen ?? camera);
    show(this.#beside, screen && camera);
    show(this.#self, tracks.camera);
    this.#el.classList.toggle('has-video', Boolean(screen ?? camera));

    this.#mute.show(isMuted ? 'microphoneOff' : 'microphone',
      isMuted ? tAs('microphone', 'Unmute') : t('Mute microphone'), isMuted);
    if (tracks.camera) this.#camera.show('video', t('Turn off camera'), true);
    else this.#camera.show('videoOff', t('Turn on camera'));
    this.#screen.show('screen', tracks.screen ? t('Stop sharing') : t('Share screen'), Boolean(tracks.screen));
    this.#size.show(this.#isExpanded ? 'minimize' : 'expand',
      this.#isExpanded ? t('Minimize call') : t('Expand call'));
    this.#ringBack(state === 'calling' || state === 'ringing');
  }

  remove() {
    const hasFocus = this.#el.contains(document.activeElement);
    this.#removed.abort();
    this.#ringBack(false);
    this.#el.remove();
    delete document.documentElement.dataset.call;
    if (hasFocus && this.#back instanceof HTMLElement) this.#back.focus({ preventScroll: true });
    this.#client.on.changed();
  }

  /** @param {boolean} isOn */
  #ringBack(isOn) {
    if (isOn === Boolean(this.#ringing)) return;
    this.#ringing?.abort();
    this.#ringing = isOn ? new AbortController() : null;
    if (this.#ringing) play('outgoing', this.#ringing.signal);
  }

  async #tick() {
    this.update();
    const route = isVisible(this.#route) && await this.#call.peer?.route();
    setText(this.#route, route ? describeRoute(route) : '');
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    if (event.code === 'Space' && event.shiftKey && isControl(event)) {
      if (!event.repeat) this.#call.mute(!this.#call.isMuted);
    } else if (event.key === 'Escape' && this.#isExpanded && !document.querySelector('dialog[open]')) {
      this.expand(false);
    } else return;
    event.preventDefault();
  }
}

/** @param {{isRelayed: boolean, rtt: number}} route */
function describeRoute({ isRelayed, rtt }) {
  const latency = duration(rtt);
  return isRelayed ? t('Relayed, {latency}', { latency }) : t('Direct, {latency}', { latency });
}

/**
 * @param {string} className
 * @returns {HTMLVideoElement}
 */
function video(className) {
  const el = h('video', { class: className, autoplay: true, playsinline: true, 'aria-hidden': 'true' });
  return Object.assign(el, { muted: true });
}

/**
 * Plays a track in an element, which is hidden without one.
 * @param {HTMLMediaElement} el
 * @param {MediaStreamTrack | undefined} track
 */
function show(el, track) {
  el.hidden = !track;
  if (/** @type {MediaStream | null} */ (el.srcObject)?.getTracks()[0] === track) return;
  el.srcObject = track ? new MediaStream([track]) : null;
}
