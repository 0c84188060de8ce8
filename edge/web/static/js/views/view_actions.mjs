// What can be done with a message, in its conversation and in its thread: the menu, the buttons for the pointer, reactions, and what
// they send.

import { format as addressOf } from '../shared/address.mjs';
import { copy } from '../shared/clipboard.mjs';
import { directionOf } from '../shared/direction.mjs';
import { h, icon, iconButton } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { itemsOf, unsentEvent } from '../state/items.mjs';
import { hasUncounted, ownReactions } from '../state/reactions.mjs';
import { dialog, form, menu } from './view_dialog.mjs';
import { chooseEmoji } from './view_emoji.mjs';
import { details } from './view_message.mjs';

const REACTIONS = ['👍', '❤️', '😂', '🎉', '👀'];

export class Actions {
  // view is the list of the messages: { items, conversation, composer, list, scroller, update(), write(user), openThread?(id) }
  constructor(client, store, view) {
    Object.assign(this, { client, store, view });
    // Only for the pointer: the keyboard and screen readers have the menu. A click leaves the focus where it is.
    const of = (f) => () => f(this.pointerActions.closest('[data-id]').dataset.id);
    const [first] = REACTIONS;
    this.pointerActions = h('span', { class: 'pointer-actions', 'aria-hidden': 'true', onmousedown: (event) => event.preventDefault() },
      h('button', {
        type: 'button', class: 'icon-button', title: t('React with {emoji}', { emoji: first }), tabindex: -1,
        onclick: of((id) => this.react(id, first)),
      }, first),
      iconButton('smile', t('Add reaction'), of((id) => this.with(id, (item) => this.#choose(item))), { tabindex: -1 }),
      iconButton('reply', t('Reply'), of((id) => this.reply(id)), { tabindex: -1, class: 'posts' }),
      view.openThread
        && iconButton('thread', t('Reply in thread'), of((id) => view.openThread(id)),
          { tabindex: -1, class: 'posts' }));
    view.list.addEventListener('pointerover', (event) => this.#hover(event));
    view.list.addEventListener('click', (event) => this.#clickPerson(event), true); // before a tap opens the menu
  }

  // clickPerson opens the profile of a message's sender, or of someone whom it mentions.
  #clickPerson(event) {
    const el = event.target.closest('.msg > .avatar, .msg .sender, [data-person]');
    const id = el?.closest('[data-id]')?.dataset.id;
    const user = el?.dataset.person ?? (id && this.view.items.find((item) => item.id === id)?.event.from);
    if (!user) return;
    event.stopPropagation();
    this.client.on.profile(user);
  }

  // hover puts the buttons beside the message under the pointer.
  #hover({ pointerType, target }) {
    const row = pointerType === 'mouse' && target.closest('[data-id]');
    if (row && !row.contains(this.pointerActions)) this.with(row.dataset.id, () => row.querySelector('.bubble-line').append(this.pointerActions));
  }

  // with calls f with a message that can be acted on.
  with(id, f) {
    const item = this.view.items.find((i) => i.id === id);
    if (item && !item.deleted && this.view.conversation?.isActive) f(item);
  }

  reply(id) {
    this.with(id, (item) => { if (this.view.conversation.canPost) this.view.composer.reply(item); });
  }

  edit(id) {
    if (!this.view.conversation.canPost) return;
    this.with(id, (item) => { if (item.event.from === this.client.me && item.text && !item.forwarded) this.view.composer.edit(item); });
  }

  // editLast edits the user's last message. It returns whether there is one.
  editLast() {
    this.view.update(); // the one just sent may not be drawn yet
    const own = [...this.view.items, ...this.#ownBeyondLog()]
      .filter((i) => i.type === 'message' && i.event.from === this.client.me && i.text && !i.forwarded);
    const isPassed = ({ event }) => event.unsent?.state === 'failed' && own.some((i) => i.event.ts > event.ts);
    const item = own.findLast((i) => !isPassed(i)); // a failed message stays below later ones
    if (item) this.view.composer.edit(item);
    return Boolean(item);
  }

  /** Returns the items of what the user has just written here, while the end of the timeline isn't loaded. */
  #ownBeyondLog() {
    const { client: { me, outbox, thread }, view: { conversation: c, composer: { thread: root } } } = this;
    const { log } = root ? thread : c;
    if (!log.ahead) return [];

    const end = log.events.at(-1)?.ts ?? 0;
    const sent = [...outbox.recent.values()].filter(({ conv, ts }) => conv === c.id && ts > end);
    const events = [...sent, ...log.changes, ...outbox.of(c.id).map((item) => unsentEvent(item, me))];
    return itemsOf(events).filter((item) => (root ? item.root === root : !item.event.in_thread));
  }

  /**
   * Takes a message out of the outbox of all tabs, and returns its text to the composer.
   * @param {string} key
   */
  cancel(key) {
    const { client, view } = this;
    view.update();
    const item = view.items.find(({ event }) => event?.unsent && event.key === key);
    if (item?.event.unsent.forward) {
      client.forwards.cancel(key);
      return;
    }

    const stored = client.outbox.refresh(key);
    if (item && !item.forwarded) view.composer.takeBack(item);
    client.discard(key);
    if (!stored || stored.tried) {
      client.on.notice(t('This message may have been sent already. If it appears, you can delete it.'));
    }
  }

  menu(id, beside) {
    const { view, client } = this;
    const item = view.items.find((i) => i.id === id);
    const c = view.conversation;
    const can = c.member && !item.deleted;
    const canPost = can && c.canPost;
    const mine = item.event.from === client.me;
    const { from, in_thread: isInThread } = item.event;
    const hasSettings = can && Boolean(client.notify.settings);
    const ask = (name, ...args) => () => client.on.dialog(name, c, ...args);
    const groups = [[
      canPost && ['reply', t('Reply'), () => view.composer.reply(item)],
      view.openThread && (canPost || item.replies > 0 || (can && item.root))
        && ['thread', item.replies > 0 || item.root ? t('View thread') : t('Reply in thread'),
          () => view.openThread(id)],
      can && (item.text || item.files) && ['forward', t('Forward…'), ask('forward', item)],
    ], [
      hasSettings && !isInThread && ['unread', t('Mark unread'), () => client.notify.markUnread(c, true, id)],
      hasSettings && this.#save(item),
      can && client.pins.may(c) && this.#pin(item),
      view.openThread && c.member && (item.replies > 0 || !mine) && this.#follow(item),
    ], [
      item.text && ['copy', t('Copy text'), () => this.#copy(item.text)],
      ['link', t('Copy link'), () => this.#copy(`${location.origin}/${addressOf(c.id, id, isInThread && item.root)}`)],
      can && hasUncounted(item.event) && ['smile', t('Show all reactions'), () => this.moreReactions(id)],
      !mine && ['person', t('View profile'), () => client.on.profile(from)],
      !c.isOneToOne && !mine
        && ['send', t('Message {name}', { name: client.profiles.name(from) }), () => view.write(from)],
    ], [
      canPost && mine && item.text && !item.forwarded
        && ['pencil', t('Edit message'), () => view.composer.edit(item)],
      can && !mine && ['flag', t('Report message…'), ask('report', item)],
      c.isOwned && !mine && ['ban', t('Ban from room…'), ask('confirmBan', from), 'danger'],
      can && (mine || c.isOwned) && ['trash', t('Delete message…'), () => this.#delete(item), 'danger'],
    ]];
    const reactions = REACTIONS.map((text) => (
      [text, t('React with {emoji}', { emoji: text }), () => this.react(id, text)]));
    const quick = can && c.isActive ? [...reactions, [icon('plus'), t('Add reaction'), () => this.#choose(item)]] : [];
    menu(beside, { quick, groups, details: details(item), after: () => view.update() });
  }

  /** Returns the entry that saves a message for later, or ends that. */
  #save({ id: ref }) {
    const { client, view: { conversation: { id: conv } } } = this;
    const saved = !client.notify.isSaved(conv, ref);
    const run = () => client.notify.change({ conv, ref, saved }).catch((error) => client.on.notice(error.message));
    return ['bookmark', saved ? t('Save for later') : t('Remove from saved'), run];
  }

  /** Returns the entry that follows the thread of a message, or stops following it. */
  #follow({ id, root = id }) {
    const { client: { threads }, view: { conversation: c } } = this;
    const isFollowing = Boolean(c.threads.get(root)?.following);
    const label = isFollowing ? t('Unfollow thread') : t('Follow thread');
    return [isFollowing ? 'bellOff' : 'bell', label, () => threads.follow(c, root, !isFollowing)];
  }

  // pin is the entry that pins a message, or ends that.
  #pin({ id }) {
    const { client, view: { conversation } } = this;
    const isPinned = client.pins.has(conversation, id);
    return ['pin', isPinned ? t('Unpin message') : t('Pin message'),
      () => client.pins.change(conversation, id, !isPinned).catch((error) => client.on.notice(error.message))];
  }

  // react adds the user's reaction, or takes it back.
  react(id, text) {
    this.with(id, (item) => {
      const mine = ownReactions(item, this.client.me, text);
      if (mine.length === 0) this.#act(item, { kind: 'reaction', ref: id, text });
      for (const ref of mine) this.#act(item, { kind: 'delete', ref });
    });
  }

  moreReactions(id) {
    const item = this.view.items.find((i) => i.id === id);
    if (item) this.client.reactions.loadAll(item.event);
  }

  // choose adds any emoji as a reaction.
  #choose(item) {
    const { id } = item;
    const row = this.view.list.querySelector(`[data-id="${CSS.escape(id)}"]`);
    chooseEmoji(row?.querySelector('.bubble') ?? this.view.scroller, this.store, (emoji) => {
      if (ownReactions(item, this.client.me, emoji).length === 0) this.react(id, emoji);
    });
  }

  #delete(item) {
    const quoted = h('p', { class: 'quoted', dir: directionOf(item.text ?? ''), lang: '' }, item.text);
    const box = dialog(t('Delete this message?'), quoted, form(t('Delete'), async () => {
      box.close();
      this.#act(item, { kind: 'delete', ref: item.id });
    }));
  }

  #act({ id, root = id }, what) {
    try {
      this.client.send(this.view.conversation.id, { ...what, thread: root === what.ref ? undefined : root });
    } catch (error) {
      this.client.on.notice(error.message);
    }
  }

  async #copy(text) {
    this.client.on.notice(await copy(text));
  }
}
