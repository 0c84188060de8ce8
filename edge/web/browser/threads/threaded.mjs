// A scripted server that also has marks for threads.

import * as Cursor from '../../../client/js/cursor.mjs';
import { idOf } from '../../../client/js/order.mjs';
import { currentPage, summaryOf } from '../../js_test/current_pages.mjs';
import { Scripted } from '../scripted.mjs';

const rootOf = ({ thread, ref }) => thread ?? ref;

export class Threaded extends Scripted {
  #marks = new Map();

  markOf(user, conv, root) {
    const key = `${user} ${conv} ${root}`;
    if (!this.#marks.has(key)) this.#marks.set(key, { user, conv, root, following: false, read: '' });
    return this.#marks.get(key);
  }

  connect({ send, ...options }) {
    let user;
    const session = super.connect({
      ...options,
      send: (frame) => {
        if (frame.t === 'welcome') ({ user } = frame);
        send(this.#extend(user, frame));
      },
    });
    const receive = (frame) => {
      const answer = this.#answer(user, frame);
      if (answer) send({ re: frame.id, ...answer });
      else session.receive(frame);
    };
    return { ...session, receive };
  }

  send(from, conv, fields) {
    const event = super.send(from, conv, fields);
    const root = event.kind === 'message' && rootOf(event);
    if (!root) return event;
    const author = this.conversations.get(conv).events.find((e) => idOf(e) === root).from;
    const named = [from, ...event.mentions ?? []];
    for (const user of [...named, author]) {
      const mark = this.markOf(user, conv, root);
      if (!mark.following && (named.includes(user) || !mark.hasLeft)) this.#change(mark, { following: true });
    }
    return event;
  }

  #change(mark, fields) {
    const { user, conv, root, following, read } = Object.assign(mark, fields);
    for (const s of this.sessions) if (s.user === user) s.send({ t: 'thread_mark', conv, root, following, read });
  }

  #describe(user, conv, root) {
    const { events, reads } = this.conversations.get(conv);
    const { following, read } = this.markOf(user, conv, root);
    const unread = events.filter((e) => e.kind === 'message' && rootOf(e) === root && e.from !== user
      && !Cursor.has(Cursor.parse(read), e) && (e.in_thread || !Cursor.has(Cursor.parse(reads.get(user)), e)));
    const counted = following ? unread : [];
    const inThread = counted.filter((e) => e.in_thread).length;
    const counts = { unread: counted.length, unread_in_thread: inThread, unread_in_room: counted.length - inThread };
    return { conv, ...summaryOf(events, root), following, read, ...counts };
  }

  #answer(user, { t, conv, root, thread, follow, upto, before, since, around, limit }) {
    if (t === 'threads') {
      const followed = [...this.#marks.values()].filter((mark) => mark.user === user && mark.following);
      const threads = followed.map((mark) => this.#describe(user, mark.conv, mark.root));
      return { t, threads: threads.filter(({ unread }) => unread) };
    }
    if (t === 'thread') {
      const mark = this.markOf(user, conv, root);
      const head = follow && !mark.following ? this.conversations.get(conv).heads : Cursor.parse(upto);
      const read = Cursor.format(Cursor.max(Cursor.parse(mark.read), head));
      if (follow !== undefined) this.#change(mark, { following: follow, hasLeft: !follow, read });
      else if (read !== mark.read) this.#change(mark, { read });
      return { t, ...this.#describe(user, conv, root) };
    }
    if (t !== 'history' || !thread) return null;
    const page = currentPage(this.conversations.get(conv).events, { conv, thread, before, since, around, limit });
    this.pages.push(page);
    return { ...page, threads: [this.#describe(user, conv, thread)] };
  }

  #extend(user, frame) {
    const count = (c) => {
      const hidden = this.conversations.get(c.id).events
        .filter((e) => e.in_thread && e.from !== user && !Cursor.has(Cursor.parse(c.read), e));
      const mentions = hidden.filter(({ text }) => text.includes(`@${user}`)).length;
      return { ...c, unread: { ...c.unread, in_threads: hidden.length, mentions_in_threads: mentions } };
    };
    if (frame.current) {
      return { ...frame, threads: frame.threads.map(({ root }) => this.#describe(user, frame.conv, root)) };
    }
    if (frame.t === 'welcome') return { ...frame, conversations: frame.conversations.map(count) };
    return frame.t === 'conversation' ? count(frame) : frame;
  }
}
