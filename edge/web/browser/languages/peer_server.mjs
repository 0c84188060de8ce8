// A scripted server that also passes signals between pages, records calls, and stores the records of encryption.

import { randomUUID } from 'node:crypto';
import { Server } from '../../js_test/e2e_server.mjs';
import { Scripted } from '../scripted.mjs';

export class PeerServer extends Scripted {
  /** Has the records, and the devices of users who need no page. */
  keys = Object.assign(new Server(), { time: Date.now() });
  /** @type {Set<{id: string, user: string, send: (frame: object) => void}>} */
  #peers = new Set();

  constructor(homes) {
    super(homes);
    const receive = (frame) => {
      for (const { send } of this.#peers) send(frame);
    };
    this.keys.devices.push({ receive, close: () => {} });
  }

  connect({ send, ...options }) {
    const peer = { id: randomUUID(), user: '', send };
    const session = super.connect({
      ...options,
      send: (frame) => {
        if (frame.t !== 'welcome') return send(frame);
        this.#peers.add(Object.assign(peer, { user: frame.user }));
        return send({ ...frame, session: peer.id, calls: true, encryption: true });
      },
    });
    const receive = async (frame) => {
      const answer = await this.#answer(peer, frame).catch(({ code, message }) => ({ t: 'error', code, message }));
      if (answer) send({ re: frame.id, ...answer });
      else session.receive(frame);
    };
    const gone = () => {
      this.#peers.delete(peer);
      session.gone();
    };
    return { receive, gone };
  }

  /** Appends the event of a call. Its text is the medium, and then the seconds of a call that has connected. */
  recordCall(from, conv, state, text, call = randomUUID()) {
    this.send(from, conv, { kind: `call_${state}`, text, key: `call/${call}/${state === 'started' ? 'start' : 'end'}` });
  }

  /** Returns the answer to a frame, or null to leave it to the scripted server. */
  async #answer(peer, frame) {
    const { user } = peer;
    switch (frame.t) {
      case 'ice': return { t: 'ice', servers: [] };
      case 'signal':
        this.#pass(peer, frame);
        return { t: 'ok' };
      case 'call': {
        const text = [frame.video ? 'video' : 'voice', frame.seconds].filter(Boolean).join(' ');
        if (frame.state !== 'answered') this.recordCall(user, frame.conv, frame.state, text, frame.call);
        return { t: 'ok' };
      }
      case 'records': return { t: 'records', ...await this.keys.request(user, frame) };
      case 'add_records': return { t: 'ok', ...await this.keys.request(user, frame) };
      case 'list': return { t: 'conversations', ...await this.keys.request(user, frame) };
      case 'create':
        if (frame.encrypted) frame.encryptedId = (await this.keys.request(user, frame)).id;
        return null;
      default: return null;
    }
  }

  #pass({ id, user }, { conv, to, payload }) {
    const { users } = this.conversations.get(conv);
    for (const other of this.#peers) {
      const isAddressed = other.user !== user && users.includes(other.user) && (!to || to === other.id);
      if (isAddressed) other.send({ t: 'signal', conv, from: user, session: id, payload });
    }
  }
}
