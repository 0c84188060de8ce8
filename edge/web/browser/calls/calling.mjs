// A person who makes calls, and what a test can see of their connections.

import assert from 'node:assert/strict';
import { eventually, launch, Person } from '../person.mjs';

export const LINKS = JSON.parse(process.env.PARLEY_LINKS ?? '{}'); // {name: url}; none with a scripted server

/** Starts a browser with fake devices. Unless it allows them, it refuses permissions that a test hasn't granted. */
export const launchForCalls = ({ allows = true, notifies = false, profile = '' } = {}) => launch({
  notifies,
  profile,
  args: [
    '--allow-loopback-in-peer-connection',
    '--disable-features=WebRtcHideLocalIpsWithMdns',
    '--use-fake-device-for-media-stream=device-count=3,fps=5', // the second camera measures depth, and can't be sent
    allows ? '--use-fake-ui-for-media-stream' : '--deny-permission-prompts',
  ],
});

/** Runs in the page. It records connections, sockets, tracks and signals, and keeps all traffic on loopback. */
export function observe() {
  const seen = { connections: [], sockets: [], tracks: [], signals: [], tones: 0 };
  window.seen = seen;
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(config) {
      super(config);
      seen.connections.push(this);
    }

    async addIceCandidate(candidate) {
      if (candidate.candidate.includes(' 127.0.0.1 ')) await super.addIceCandidate(candidate);
    }
  };
  window.WebSocket = class extends WebSocket {
    send(data) {
      if (!seen.sockets.includes(this)) seen.sockets.push(this);
      const { t, payload } = JSON.parse(data);
      if (t === 'signal') seen.signals.push(payload);
      super.send(data);
    }
  };
  window.AudioBufferSourceNode = class extends AudioBufferSourceNode {
    start() {
      seen.tones++;
      super.start();
    }
  };
  for (const name of ['getUserMedia', 'getDisplayMedia']) {
    const open = navigator.mediaDevices[name].bind(navigator.mediaDevices);
    navigator.mediaDevices[name] = async (constraints) => {
      const stream = await open(constraints);
      seen.tracks.push(...stream.getTracks());
      return stream;
    };
  }
}

export class Caller extends Person {
  /** Opens a page of alice, bob or carol. */
  static enter(browser, name, options = {}) {
    const routes = (page) => page.addInitScript(observe);
    return this.open(browser, name, options.url ?? LINKS[name], { routes, ...options });
  }

  button(name) { return this.page.getByRole('button', { name, exact: true }); }

  press(name) { return this.button(name).click(); }

  sees(text) { return this.page.getByText(text).filter({ visible: true }).first().waitFor(); }

  get incoming() { return this.page.getByRole('alertdialog'); }

  get call() { return this.page.locator('.call'); }

  /** Waits until the call shows its duration. */
  connected() { return this.call.getByText(/^\d+:\d\d$/).waitFor(); }

  /** Waits until there is no call, and no device is in use. */
  async idle() {
    await this.page.locator('.call, .incoming').waitFor({ state: 'detached' });
    await eventually(async () => assert.deepEqual(await this.devices(), []));
  }

  /** Returns the labels of the devices that are in use. */
  devices() {
    return this.page.evaluate(() => window.seen.tracks.filter((t) => t.readyState === 'live').map((t) => t.label));
  }

  /** Returns the WebRTC statistics of the latest connection. */
  stats() {
    return this.page.evaluate(async () => [...(await window.seen.connections.at(-1).getStats()).values()]);
  }

  /** Returns the local and the remote candidate that are in use. */
  async path() {
    const stats = await this.stats();
    const byId = (wanted) => stats.find(({ id }) => id === wanted);
    const pair = byId(stats.find(({ type }) => type === 'transport').selectedCandidatePairId);
    return [byId(pair.localCandidateId), byId(pair.remoteCandidateId)];
  }

  /** Waits until more sound has been played. The fake microphone beeps. */
  hears() {
    return grows(async () => {
      const audio = (await this.stats()).find(({ type, kind }) => type === 'inbound-rtp' && kind === 'audio');
      const isPlaying = await this.call.locator('audio').evaluate((el) => !el.paused);
      return isPlaying ? audio?.totalAudioEnergy ?? 0 : 0;
    });
  }

  /** Waits until a visible video shows more frames. */
  async watches(selector) {
    await this.page.locator(selector).waitFor();
    await grows(() => this.page.locator(selector).evaluate((el) => el.getVideoPlaybackQuality().totalVideoFrames));
  }
}

/** Waits until a number has grown. */
async function grows(measure) {
  const before = await measure();
  await eventually(async () => assert.ok(await measure() > before, `stays at ${before}`));
}
