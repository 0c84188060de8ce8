// Sender sends what waits in the outbox, and shows it in its conversation once the server has it.

import { t } from '../shared/i18n.mjs';
import { typedNames } from '../shared/mentions.mjs';
import { Conversation } from './conversation.mjs';
import { isEncrypted } from './encrypted.mjs';
import { idOf } from './log.mjs';

const HEAD_START = 3000; // ms in which only the tab that has queued a message sends it

export class Sender {
  constructor(client) {
    this.client = client;
  }

  // flush sends what may go out now.
  flush() {
    const { attachments, connection, forwards, outbox, on } = this.client;
    attachments.update();
    if (connection.state === 'online') for (const frame of outbox.take()) this.#send(frame);
    forwards.update();
    on.changed();
  }

  /**
   * Takes up another tab's change of an item. That tab may close or be offline, so this one soon sends it too.
   * @param {string} name
   * @param {object | null} stored
   */
  follow(name, stored) {
    const queued = this.client.outbox.follow(name, stored);
    if (queued) this.hold(queued, new Promise((resolve) => { this.client.after(resolve, HEAD_START); }));
    this.flush();
  }

  /**
   * Keeps this tab from sending an item, and those behind it, until a promise resolves.
   * @param {object} item
   * @param {Promise<unknown>} until
   */
  async hold(item, until) {
    const { held } = this.client.outbox;
    held.add(item);
    await until;
    held.delete(item);
    this.flush();
  }

  async #send({ t: type, ...said }) {
    const { client } = this;
    const item = client.outbox.items.find(({ key }) => key === said.key);
    const { files, forwarded } = isEncrypted(said.conv) ? {} : item; // files with their names
    try {
      const lookup = this.#resolveMentions(item);
      if (lookup) {
        await lookup;
        if (client.outbox.giveWay(item)) {
          this.flush();
          return;
        }
      }
      said.mentions = item.mentions;

      const keyring = isEncrypted(said.conv) && await client.encrypted.load(); // which restores unsent messages
      if (keyring) {
        const sealed = !client.outbox.giveWay(item) && await keyring.seal(item); // which may wait for the user
        if (!sealed || client.outbox.giveWay(item)) {
          this.flush();
          return;
        }
        said = sealed;
      } else client.direct?.onSend({ t: type, ...said });
      const { origin, seq, ts, n } = await client.connection.request({ t: type, ...said });
      const event = { ...said, files, forwarded, origin, seq, ts, n, from: client.me, own: true };
      event.took = client.outbox.acknowledge(said.key, event);
      client.encrypted.screen({ conv: said.conv, events: [event] });
      if (files) event.hasGuessedFiles = true; // until the server's event brings their types and sizes
      const c = client.get(said.conv);
      if (c) {
        c.log.put(event);
        client.onEvent(c, event);
      }
    } catch (error) {
      if (error.code === 'lost') return; // said again after welcome
      if (said.kind === 'delete' && error.code === 'forbidden' && await this.#isGone(said)) {
        client.outbox.settle(said.key);
        this.flush();
        return;
      }

      error.message = client.explain(error, { t: type, ...said });
      const wait = client.outbox.refused(said.key, error, client.connection.hasOutage);
      if (wait > 0) this.#flushAfter(wait);
      else if (error.code !== 'unavailable') this.#strand(said.conv, error);
    }
    this.flush();
  }

  /**
   * Decides whom an item mentions before it is first sent. A retry must repeat that, or the server reports a conflict.
   * @returns {Promise<void> | undefined} a promise if names must be looked up
   */
  #resolveMentions(item) {
    const { outbox, profiles: { members } } = this.client;
    const c = this.client.get(item.conv);
    const isWritten = (item.kind === 'message' || item.kind === 'edit') && !item.forwarded;
    const isUnsent = item.left !== null || item.awaitsNames;
    if (!c || !isWritten || !isUnsent || typedNames(item.text).length === 0) return undefined;

    const decide = (mentions) => outbox.change(item, { mentions, awaitsNames: false });
    if (!members.needsLookup(c, item.text)) return decide(members.mentionsIn(c, item.text));

    outbox.change(item, { awaitsNames: true });
    return members.resolve(c, item.text).then((mentions) => {
      if (item.awaitsNames) decide(mentions); // or else another tab has
    });
  }

  /**
   * Asks the server whether a deletion's target is already deleted, and reports false if it can't say. It refuses a
   * repeated deletion where the user can't post, and this tab may not hold the first one.
   * @param {{conv: string, ref: string}} deletion
   */
  async #isGone({ conv, ref }) {
    const { client } = this;
    const isTarget = (event) => idOf(event) === ref;
    const thread = client.thread?.log.events.filter((event) => event.conv === conv);
    const target = client.get(conv)?.log.events.find(isTarget) ?? thread?.find(isTarget);
    const ask = (fields) => client.request({ t: 'history', conv, ...fields });
    try {
      if (target?.kind !== 'reaction') return (await ask({ message: ref })).events.length === 0;
      const { events, more } = await ask({ current: true, reactions: target.ref });
      return !more && !events.some(isTarget);
    } catch {
      return false;
    }
  }

  // flushAfter flushes when the server's wait is over. A timer may fire a moment early, when nothing can go out yet.
  #flushAfter(ms) {
    const { client } = this;
    client.after(() => {
      const rest = client.outbox.holdUntil - client.now();
      if (rest > 0) this.#flushAfter(Math.ceil(rest));
      else this.flush();
    }, ms);
  }

  // strand lists a conversation that the user is no longer in, where words for it were refused:
  // they are still the user's.
  #strand(conv, { message }) {
    const { client } = this;
    if (client.get(conv)) return;
    client.on.notice(`${t('A message wasn’t sent.')} ${message}`);
    const c = new Conversation({ id: conv, kind: 'room', name: t('Unavailable conversation'), member_count: 0 });
    c.member = false;
    client.conversations.set(conv, c);
  }
}
