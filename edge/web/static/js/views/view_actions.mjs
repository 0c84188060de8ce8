// What can be done with a message, in its conversation and in its thread: the menu, the buttons for the pointer, reactions, and what
// they send.

import { format as addressOf } from '../shared/address.mjs';
import { copy } from '../shared/clipboard.mjs';
import { h, icon, iconButton } from '../shared/dom.mjs';
import { reactionOf } from '../state/items.mjs';
import { loadReactions } from '../state/reactions.mjs';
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
      h('button', { type: 'button', class: 'icon-button', title: `React with ${first}`, tabindex: -1, onclick: of((id) => this.react(id, first)) }, first),
      iconButton('smile', 'Add reaction', of((id) => this.with(id, (item) => this.#choose(item))), { tabindex: -1 }),
      iconButton('reply', 'Reply', of((id) => this.reply(id)), { tabindex: -1, class: 'posts' }),
      view.openThread
        && iconButton('thread', 'Reply in thread', of((id) => view.openThread(id)), { tabindex: -1, class: 'posts' }));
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
    const item = this.view.items.findLast((i) => i.type === 'message' && i.event.from === this.client.me && i.text && !i.forwarded && !i.event.unsent);
    if (item) this.view.composer.edit(item);
    return Boolean(item);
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
      canPost && ['reply', 'Reply', () => view.composer.reply(item)],
      view.openThread && (canPost || item.replies > 0 || (can && item.root))
        && ['thread', item.replies > 0 || item.root ? 'View thread' : 'Reply in thread', () => view.openThread(id)],
      can && (item.text || item.files) && client.pins.isSupported && ['forward', 'Forward…', ask('forward', item)], // a server without pins does not forward either
    ], [
      hasSettings && !isInThread && ['unread', 'Mark unread', () => client.notify.markUnread(c, true, id)],
      hasSettings && this.#save(item),
      can && client.pins.may(c) && this.#pin(item),
      view.openThread && c.member && (item.replies > 0 || !mine) && this.#follow(item),
    ], [
      item.text && ['copy', 'Copy text', () => this.#copy(item.text)],
      ['link', 'Copy link', () => this.#copy(`${location.origin}/${addressOf(c.id, id, isInThread && item.root)}`)],
      can && item.event.moreReactions && ['smile', 'Show all reactions', () => this.moreReactions(id)],
      !mine && ['person', 'View profile', () => client.on.profile(from)],
      !c.isOneToOne && !mine && ['send', `Message ${client.profiles.name(from)}`, () => view.write(from)],
    ], [
      canPost && mine && item.text && !item.forwarded && ['pencil', 'Edit message', () => view.composer.edit(item)],
      can && !mine && ['flag', 'Report message…', ask('report', item)],
      c.member && !c.direct && !mine && c.owner(client.me) && ['ban', 'Ban from room…', ask('confirmBan', from), 'danger'],
      can && (mine || c.owner(client.me)) && ['trash', 'Delete message…', () => this.#delete(item), 'danger'],
    ]];
    const reactions = REACTIONS.map((text) => [text, `React with ${text}`, () => this.react(id, text)]);
    const quick = can && c.isActive ? [...reactions, [icon('plus'), 'Add reaction', () => this.#choose(item)]] : [];
    menu(beside, { quick, groups, details: details(item), after: () => view.update() });
  }

  /** Returns the entry that saves a message for later, or ends that. */
  #save({ id: ref }) {
    const { client, view: { conversation: { id: conv } } } = this;
    const saved = !client.notify.isSaved(conv, ref);
    const run = () => client.notify.change({ conv, ref, saved }).catch((error) => client.on.notice(error.message));
    return ['bookmark', saved ? 'Save for later' : 'Remove from saved', run];
  }

  /** Returns the entry that follows the thread of a message, or stops following it. */
  #follow({ id, root = id }) {
    const { client: { threads }, view: { conversation: c } } = this;
    const isFollowing = Boolean(c.threads.get(root)?.following);
    const label = isFollowing ? 'Unfollow thread' : 'Follow thread';
    return threads.isSupported && [isFollowing ? 'bellOff' : 'bell', label, () => threads.follow(c, root, !isFollowing)];
  }

  // pin is the entry that pins a message, or ends that.
  #pin({ id }) {
    const { client, view: { conversation } } = this;
    const isPinned = client.pins.has(conversation, id);
    return ['pin', isPinned ? 'Unpin message' : 'Pin message', () => client.pins.change(conversation, id, !isPinned).catch((error) => client.on.notice(error.message))];
  }

  // react adds the user's reaction, or takes it back. One that is not sent yet has no event
  // to take back.
  react(id, text) {
    this.with(id, (item) => {
      const mine = item.reactions.get(reactionOf(text))?.get(this.client.me);
      if (!mine) this.#act(item, { kind: 'reaction', ref: id, text });
      else if (!mine.startsWith('unsent/')) this.#act(item, { kind: 'delete', ref: mine });
    });
  }

  moreReactions(id) {
    const item = this.view.items.find((i) => i.id === id);
    if (item) loadReactions(this.client, this.view.conversation, item.event);
  }

  // choose adds any emoji as a reaction.
  #choose({ id, reactions }) {
    const row = this.view.list.querySelector(`[data-id="${CSS.escape(id)}"]`);
    chooseEmoji(row?.querySelector('.bubble') ?? this.view.scroller, this.store, (emoji) => {
      if (!reactions.get(reactionOf(emoji))?.has(this.client.me)) this.react(id, emoji);
    });
  }

  #delete(item) {
    const box = dialog('Delete this message?', h('p', { class: 'quoted', dir: 'auto' }, item.text), form('Delete', async () => {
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
