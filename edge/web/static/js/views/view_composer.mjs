// The composer: a message, a reply or an edit, and a draft of each conversation, which
// outlives a reload. So does an edit, during which the draft waits.

import { directionOf, firstDirection } from '../shared/direction.mjs';
import { h, iconButton, setText } from '../shared/dom.mjs';
import { hasCodes, load, withEmoji } from '../shared/emoji.mjs';
import { clip } from '../shared/format.mjs';
import { hasRightToLeft, plural, rich, t } from '../shared/i18n.mjs';
import { endsInCode, plain } from '../shared/markdown.mjs';
import { AT, ROOM } from '../shared/mentions.mjs';
import { hasWord, keyOf } from '../shared/names.mjs';
import { caveat } from '../state/encrypted.mjs';
import { idOf } from '../state/log.mjs';
import { unsentKey } from '../state/outbox.mjs';
import { Completion } from './view_complete.mjs';
import { chooseEmoji, emojiCodes } from './view_emoji.mjs';
import { isControl } from './view_keys.mjs';
import { AddedFiles, measure } from './view_files.mjs';
import { Formatting } from './view_formatting.mjs';
import { OutsidersView } from './view_outsiders.mjs';
import { ReadOnlyView } from './view_read_only.mjs';
import { confirmRoomMention } from './view_room_mention.mjs';
import { BEGUN_ROOM, RoomNames } from './view_room_names.mjs';

const TALLEST = 180; // px
const WIDE = 600; // px from which the toolbar fits beside the text
const PAGES = { PageUp: -0.875, PageDown: 0.875 }; // how far each key scrolls, in heights of the timeline
const EMOJI_WAIT = 2000; // ms for which a message waits for the list of emoji
const LARGE_ROOM = 20; // members, from which @room asks first
const IN_NAME = String.raw`[\p{L}\p{M}\p{N}\u200c._:・·'’-]`;
const BEGUN_NAME = new RegExp(`${AT}(${IN_NAME}*)$`, 'u');
const BEGUN_FULL_NAME = new RegExp(`${AT}(${IN_NAME}+(?:[ \u3000]${IN_NAME}+){1,3})$`, 'u');
const GROUPS = [ // the names of each, and what it does
  [['room', 'channel'], t('Notify everyone in this room')],
  [['here'], t('Notify members who are active now')],
];

// brief is a name that fits one line of the field on a phone.
const brief = (name) => clip(name, 22);

// tooLong says that a text does not fit, or nothing. most is in bytes, and what is the kind of text.
export function tooLong(text, most, what = 'message') {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(most));
  const excess = [...text.slice(read)].length;
  if (excess === 0) return '';
  if (what === 'name') {
    return plural(excess, 'This name is too long. Shorten it by {count} character.',
      'This name is too long. Shorten it by {count} characters.');
  }
  if (what === 'topic') {
    return plural(excess, 'This topic is too long. Shorten it by {count} character.',
      'This topic is too long. Shorten it by {count} characters.');
  }
  return plural(excess, 'This message is too long. Shorten it by {count} character.',
    'This message is too long. Shorten it by {count} characters.');
}

export class ComposerView {
  // id and label are of the field. on: { sent(), editLast(), leave(), staysInThread?() }
  constructor(client, store, { id, label, ...on }) {
    Object.assign(this, { client, on });
    this.conv = null;
    this.thread = null; // the first message of the thread to which this writes
    this.about = null; // {kind: "reply" or "edit", ref, root, from, target}, and for an edit text and initial
    this.field = h('textarea', {
      id, rows: 1, 'aria-label': label, dir: 'auto', lang: '',
      oninput: () => this.#typed(), onkeydown: (event) => this.#key(event), onpaste: (event) => this.#pasted(event),
    });
    this.field.addEventListener('beforeinput', () => {
      const { selectionStart, selectionEnd, value } = this.field;
      if (selectionEnd - selectionStart === value.length) this.#id = undefined; // the user starts over
    });
    this.formatting = new Formatting(this.field);
    this.rooms = new RoomNames(client);
    this.completion = new Completion(this.field, [
      { pattern: BEGUN_NAME, find: (word) => this.#people(word) },
      { pattern: BEGUN_ROOM, find: (word) => this.rooms.find(word, client.get(this.conv)) },
      emojiCodes,
      { pattern: BEGUN_FULL_NAME, find: (words) => this.#people(words) },
    ]);
    this.problem = h('p', { class: 'problem', role: 'alert' });
    this.aboutText = h('span', {});
    this.aboutLine = h('div', { class: 'about', hidden: true },
      this.aboutText, iconButton('close', t('Cancel'), () => this.#cancel()));
    // A phone's keyboard stays: the button does not take the focus.
    this.button = iconButton('send', t('Send'), () => this.#send(),
      { class: 'send', onmousedown: (event) => event.preventDefault() });
    this.smile = iconButton('smile', t('Insert emoji'),
      () => chooseEmoji(this.smile, store, (emoji) => this.#insert(emoji)),
      { class: 'smile', 'aria-haspopup': 'dialog' });
    this.added = new AddedFiles({
      remove: (upload) => {
        client.files.remove(this.#draft(), upload);
        this.focus();
      },
      toggleLocation: (upload) => {
        client.files.toggleLocation(this.#draft(), upload);
        this.focus();
      },
    });
    this.input = h('input', { type: 'file', multiple: true, hidden: true, onchange: () => this.#add([...this.input.files]) });
    this.attach = iconButton('clip', t('Attach files'), () => this.input.click(), { class: 'attach' });
    this.outsiders = new OutsidersView(client);
    this.readOnly = new ReadOnlyView(client, on.leave);
    const line = h('div', { class: 'composer-line' }, this.input, this.attach, this.field, this.formatting.el, this.smile, this.button);
    this.el = h('div', { class: 'composer' },
      this.readOnly.el, this.completion.el, this.aboutLine, this.problem, this.added.el, this.outsiders.el,
      line);
    new ResizeObserver(() => requestAnimationFrame(() => line.classList.toggle('narrow', line.offsetWidth < WIDE))).observe(line);
  }

  // show switches to a conversation, or to the thread of one of its messages, and its draft.
  show(c, thread = null) {
    if (this.conv !== c.id || this.thread !== thread) {
      this.conv = c.id;
      this.thread = thread;
      this.#items = [];
      this.problem.textContent = '';
      this.completion.close();
      this.outsiders.clear();
      this.#restore();
    }
    const { keyring } = this.client.encrypted; // encrypted drafts arrive with it
    const hasArrived = keyring !== this.keyring && c.isEncrypted;
    if (hasArrived && !this.client.drafts.isTypedHere(this.#shown)) this.#restore();
    else if (this.#stored !== this.#known) this.#restore(this.#isEditing); // another tab has changed it
    this.keyring = keyring;
    this.#followEdited();
    this.attach.hidden = !this.#takesFiles;
    this.added.update(this.client.files.of(this.#draft()));
    const [hadFocus, wasReadOnly] = [this.el.contains(document.activeElement), !this.readOnly.el.hidden];
    this.readOnly.show(c);
    const isDisabled = !c.canPost || !this.readOnly.el.hidden;
    for (const part of [this.field, this.smile, this.button, this.attach, ...this.formatting.el.children]) part.disabled = isDisabled;
    if (hadFocus && wasReadOnly === this.readOnly.el.hidden) this.focus();
    const name = brief(this.client.title(c));
    const isRoom = c.isEncrypted && !c.direct; // its name mustn't pass for a person's
    const to = isRoom ? t('Message the room {name}', { name }) : t('Message {name}', { name });
    this.field.placeholder = c.member ? thread ? t('Reply…') : to : t('You’re no longer a member');
    this.field.readOnly = c.isEncrypted && this.client.drafts.isLocked(this.#shown); // or typing would replace it
    if (this.field.readOnly) this.field.placeholder = t('Loading your draft…');
  }

  // people are the members whose name begins so, and then those that have it within. Several words must begin a name.
  async #people(typed) {
    const c = this.client.get(this.conv);
    const { profiles, me } = this.client;
    const begun = keyOf(typed);
    const isWord = !/\s/.test(typed);
    const begins = ({ user }) => (isWord
      ? user.toLowerCase().startsWith(begun) || hasWord(profiles.of(user).name, typed)
      : keyOf(profiles.of(user).name).startsWith(begun));
    const contains = (person) => !begins(person) && person.user.toLowerCase().includes(begun);
    const all = (await profiles.members.candidates(c, typed))
      .filter(({ user }) => user !== me && !profiles.of(user).deactivated);
    const room = (c.direct ? [] : GROUPS).flatMap(([spellings, detail]) => {
      const label = spellings.find((name) => name.startsWith(begun));
      return label ? [{ text: `@${label} `, label, detail }] : [];
    });
    const isExact = ({ user }) => Number(user.toLowerCase() === begun);
    const people = [...all.filter(begins).sort((a, b) => isExact(b) - isExact(a)), ...all.filter(contains)];
    return [...people.map(({ user }) => ({
      text: `@${user} `, label: profiles.name(user), detail: profiles.of(user).name && user,
    })), ...room];
  }

  #emoji = null; // the list, once it is loaded

  async #loadEmoji() {
    this.#emoji = await load().catch(() => null);
  }

  /** Resolves with a text's emoji once the list is there. If that takes too long, its codes stay as typed. */
  async #withEmojiLater(text) {
    await Promise.race([this.#loadEmoji(), new Promise((resolve) => { setTimeout(resolve, EMOJI_WAIT); })]);
    return this.#emoji ? withEmoji(text, this.#emoji) : text;
  }

  #insert(emoji) {
    this.focus();
    document.execCommand('insertText', false, emoji); // unlike setRangeText, it can be undone
  }

  get #takesFiles() {
    return this.client.files.limit > 0 && this.about?.kind !== 'edit';
  }

  /**
   * Has Page Up and Page Down scroll a timeline, unless the field itself can scroll that way.
   * @param {HTMLElement} scroller
   */
  pageThrough(scroller) {
    this.field.addEventListener('keydown', (event) => {
      const pages = PAGES[event.key];
      if (!pages || event.shiftKey || event.altKey || event.ctrlKey || event.metaKey) return;

      const { scrollTop, scrollHeight, clientHeight } = this.field;
      const hidden = pages < 0 ? scrollTop : scrollHeight - clientHeight - scrollTop;
      if (hidden > parseFloat(getComputedStyle(this.field).fontSize)) return; // less is only padding

      event.preventDefault();
      scroller.scrollBy(0, pages * scroller.clientHeight);
    });
  }

  // takeDrops has files that are dropped on an element added to the message.
  takeDrops(el) {
    const hasFiles = (event) => event.dataTransfer.types.includes('Files') && this.#takesFiles && !this.field.disabled;
    el.addEventListener('dragover', (event) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      el.classList.add('dropping');
    });
    el.addEventListener('dragleave', (event) => { if (!el.contains(event.relatedTarget)) el.classList.remove('dropping'); });
    el.addEventListener('drop', (event) => {
      el.classList.remove('dropping');
      if (hasFiles(event)) this.#dropped(event, event.dataTransfer);
    });
  }

  // pasted takes files, and makes the selected words a link if an address is pasted. Office programs add a picture of what was copied:
  // there the text is meant.
  #pasted(event) {
    const address = event.clipboardData.getData('text/plain').trim();
    const { selectionStart: from, selectionEnd: to, value } = this.field;
    if (from < to && /^https?:\/\/[^\s()]+$/.test(address) && /^[^\[\]\n]+$/.test(value.slice(from, to)) && !value.slice(from, to).includes('://')) {
      event.preventDefault();
      this.formatting.surround('[', `](${address})`);
      this.field.setSelectionRange(this.field.value.length - value.length + to, this.field.value.length - value.length + to);
      return;
    }
    if (!event.clipboardData.types.includes('text/rtf')) this.#dropped(event, event.clipboardData);
  }

  #dropped(event, { files, items }) {
    if (files.length === 0 || !this.#takesFiles) return;
    event.preventDefault();
    if ([...items].some((item) => item.webkitGetAsEntry?.()?.isDirectory)) {
      this.problem.textContent = t('You can’t attach a folder. Select the files inside it instead.');
    } else this.#add([...files]);
  }

  #add(files) {
    this.input.value = '';
    this.problem.textContent = '';
    try {
      this.client.files.add(this.#draft(), files, this.conv);
      for (const upload of this.client.files.of(this.#draft())) measure(upload);
    } catch (error) {
      this.problem.textContent = error.message;
    }
    this.focus();
  }

  #id; // of the draft in the field
  #items = []; // of the view that has the field
  #aboutShown = ''; // what the line above the field says
  #known = 'null'; // what was stored when the field was last read or written

  #draft() {
    return `draft.${this.client.me}/${this.conv}${this.thread ? `/${this.thread}` : ''}`;
  }

  get #edit() {
    return `${this.#draft()}/edit`;
  }

  get #isEditing() {
    return this.about?.kind === 'edit';
  }

  /** The name of what is in the field. */
  get #shown() {
    return this.#isEditing ? this.#edit : this.#draft();
  }

  get #stored() {
    return JSON.stringify(this.client.drafts.get(this.#shown));
  }

  /** Shows the unsaved edit, or else the draft. */
  #restore(mayEdit = true) {
    const { drafts } = this.client;
    this.#load((mayEdit && drafts.get(this.#edit)) || drafts.get(this.#draft()));
  }

  #load(draft) {
    this.#id = draft?.id;
    this.rooms.picked = new Map(draft?.rooms);
    this.#set({ text: draft?.text ?? '', about: draft?.about ?? null });
    this.#known = this.#stored;
  }

  #keep() {
    const { about, client: { drafts, env }, field: { value: text } } = this;
    const rooms = this.rooms.picked.size > 0 ? [...this.rooms.picked] : undefined;
    this.#id ??= env.uuid();
    if (text || about) drafts.set(this.#shown, { id: this.#id, text, about, rooms });
    else drafts.remove(this.#shown);
    this.#known = this.#stored;
  }

  /** Removes what is in the field. After an edit, the draft returns. */
  #finish() {
    this.problem.textContent = '';
    this.client.drafts.remove(this.#shown);
    this.#load(this.#isEditing ? this.client.drafts.get(this.#draft()) : null);
  }

  /** Ends an edit that has changed nothing, and reports whether the field is free. */
  #leaveEdit() {
    if (!this.#isEditing) return true;
    if (this.field.value === this.about.initial) {
      this.#finish();
      return true;
    }

    setText(this.problem, t('Save or cancel this edit first.'));
    this.focus();
    return false;
  }

  #set({ text, about }) {
    this.field.value = text;
    this.about = about;
    this.aboutLine.hidden = about === null;
    this.el.classList.toggle('editing', about?.kind === 'edit');
    this.#aboutShown = '';
    if (about) this.#showAbout(this.#isEditing ? about : this.#items.find(({ id }) => id === about.ref));
    this.#size();
    this.#direct();
  }

  /**
   * Shows the current text of the message that the draft replies to. The draft has no copy, which would outlast a
   * deletion.
   * @param {any[]} items those on screen
   */
  followReplied(items) {
    const { about, client } = this;
    this.#items = items;
    if (about?.kind !== 'reply') return;

    const item = items.find(({ id }) => id === about.ref);
    this.#showAbout(item ?? client.quotes.quotedBy(client.get(this.conv), { ...about, thread: about.root }));
  }

  /** @param {any} [quoted] the item that the draft replies to or edits, if it is known */
  #showAbout(quoted = {}) {
    const { about } = this;
    const text = quoted.deleted ? t('Message deleted') : quoted.text ?? '';
    const note = quoted.deleted ? '' : caveat({ warning: quoted.warning });
    const name = this.client.profiles.name(about.from, this.conv);
    const shown = JSON.stringify([text, note, name]);
    if (shown === this.#aboutShown) return;

    this.#aboutShown = shown;
    const line = clip(plain(text, quoted.event?.forwarded || about.from), 120);
    const message = h('span', {}, note, h('bdi', { dir: directionOf(text), lang: '' }, line));
    this.aboutText.replaceChildren(...this.#isEditing ? rich('Editing: {message}', { message })
      : rich('Replying to {name}: {message}', { name, message }));
  }

  focus() {
    (this.readOnly.el.hidden ? this.field : this.readOnly.el).focus({ preventScroll: true });
  }

  reply(item) {
    if (!this.#leaveEdit()) return;
    const { id, root, event } = item;
    const about = { kind: 'reply', ref: id, root, from: event.from, target: this.client.encrypted.targetOf(this.conv, id) };
    this.#set({ text: this.field.value, about });
    this.#showAbout(item);
    this.#keep();
    this.focus();
  }

  edit({ id, root, event, text }) {
    this.#restore(); // another tab may have left an edit
    if (!this.#leaveEdit()) return;

    const initial = this.rooms.unlinked(text);
    const target = this.#targetOf(event);
    this.#id = undefined;
    this.#set({ text: initial, about: { kind: 'edit', ref: id, root, from: event.from, text, target, initial } });
    this.#keep();
    this.focus();
  }

  /** Puts the text of a canceled message at the start of the draft. An edit of another message stays open. */
  takeBack({ id, text, quoted }) {
    const isEdited = this.#isEditing && this.about.ref === id;
    const latest = (isEdited && this.rooms.linked(this.field.value)) || text;
    if (isEdited) this.#finish();
    if (!latest) return;

    const wasEditing = this.#isEditing;
    this.#restore(false);
    const { about, field: { value: draft } } = this;
    this.#set({ text: [this.rooms.unlinked(latest), draft].filter(Boolean).join('\n'), about });
    this.#keep();
    if (quoted && quoted.id !== this.thread && !about) this.reply(quoted);

    if (wasEditing) {
      this.#restore();
      this.client.on.notice(t('Your text is back in your draft. Save or cancel this edit to see it.'));
    }
    this.focus();
  }

  /** Returns what an encrypted edit signs of its message, which no log may hold yet. */
  #targetOf({ from, key, files }) {
    return this.client.get(this.conv).isEncrypted ? { from, key, files } : undefined;
  }

  /** Gives the edit of an unsent message that message's ID, once it has one. It reports false if it is gone. */
  #followEdited() {
    const { client } = this;
    const key = unsentKey(this.about?.ref);
    if (!key || client.outbox.has(key)) return true;

    const held = [...client.get(this.conv)?.log.all ?? [], ...client.thread?.log.all ?? []];
    const event = held.find((other) => other.key === key && other.from === client.me) ?? client.outbox.recent.get(key);
    if (!event) return false;

    this.about = { ...this.about, ref: idOf(event), target: this.#targetOf(event) };
    if (client.drafts.isTypedHere(this.#edit)) this.#keep();
    return true;
  }

  #cancel() {
    if (this.#isEditing) this.#finish();
    else {
      this.#set({ text: this.field.value, about: null });
      this.#keep();
    }
    this.focus();
  }

  /** Fixes the message as it is now. Nothing that follows reads the field again. */
  #send() {
    const { client } = this;
    const typed = this.field.value.trim();
    const text = this.rooms.linked(this.#emoji && hasCodes(typed) ? withEmoji(typed, this.#emoji) : typed);
    const uploads = client.files.of(this.#shown);
    if ((!text && uploads.length === 0) || this.field.disabled || this.field.readOnly) return;

    const hasFailed = uploads.some(({ state }) => state === 'failed');
    this.problem.textContent = hasFailed ? t('A file failed to upload. Remove it to send your message.')
      : tooLong(text, this.#most);
    if (!this.#followEdited()) this.problem.textContent = t('Couldn’t find this message. Copy your text, then cancel.');
    if (this.problem.textContent) return;

    const c = client.get(this.conv);
    const kind = this.#isEditing ? 'edit' : 'message';
    const { ref = this.thread ?? undefined, root = this.thread ?? undefined, target } = this.about ?? {};
    const inThread = (kind === 'message' && this.on.staysInThread?.()) || undefined;
    const message = { text, kind, ref, thread: root === ref ? undefined : root, inThread };
    const finalText = !this.#emoji && hasCodes(text) ? this.#withEmojiLater(text) : undefined;
    const options = { draft: this.#shown, known: target, finalText };
    const written = this.#stored;
    const submit = () => this.#submit(c, message, options, written);

    const reachesMany = kind === 'message' && !inThread && c.count >= LARGE_ROOM;
    if (reachesMany && client.mentionsIn(c, text)?.includes(ROOM)) confirmRoomMention(client, c, submit);
    else submit();
  }

  /** Puts a message in the outbox, and removes its draft if that is still as it was written. */
  #submit(c, message, options, written) {
    const { client } = this;
    try {
      client.send(c.id, message, options);
    } catch (error) {
      this.problem.textContent = error.message;
      return;
    }

    // During a question, another tab can change the draft, and Back can change the conversation.
    if (JSON.stringify(client.drafts.get(options.draft)) !== written) return;
    if (options.draft !== this.#shown) {
      client.drafts.remove(options.draft);
      return;
    }

    this.completion.close();
    this.outsiders.check(c, message.text);
    this.#finish();
    if (message.kind !== 'edit') this.on.sent();
  }

  get #most() {
    return this.client.connection.welcome?.limits?.text_bytes ?? 16_384;
  }

  #typed() {
    this.#size();
    this.#direct();
    this.completion.update();
    if (!this.#emoji && hasCodes(this.field.value)) this.#loadEmoji();
    setText(this.problem, tooLong(this.field.value.trim(), this.#most));
    this.#keep();
    if (this.on.staysInThread?.()) return; // the room would expect a message
    if (this.field.value.trim()) this.client.typing(this.conv);
  }

  #key(event) {
    if (this.completion.key(event)) {
      event.preventDefault();
      return;
    }
    if (event.altKey || this.formatting.key(event)) return; // with Alt, the arrows lead to other conversations
    const touch = matchMedia('(pointer: coarse)').matches; // there Enter begins a new line
    const isInCode = !isControl(event) && endsInCode(this.field.value.slice(0, this.field.selectionStart)); // and here
    if (event.key === 'Enter' && !event.shiftKey && !touch && !isInCode) {
      if (!event.repeat) this.#send(); // a held key may have brought the focus here
    } else if (event.key === 'Escape' && this.about) this.#cancel();
    else if (event.key === 'Escape') this.on.leave();
    else if (event.key !== 'ArrowUp' || this.field.value || this.about || !this.on.editLast()) return;
    event.preventDefault();
  }

  /** Sets the field's direction where its first letter would mislead. Otherwise each line keeps its own. */
  #direct() {
    const { client, field } = this;
    const names = () => [...client.profiles.known.values(), ...client.list()].map(({ name = '' }) => name);
    const meant = hasRightToLeft(field.value) ? directionOf(field.value, names()) : 'auto';
    field.dir = meant === firstDirection(field.value) ? 'auto' : meant;
  }

  #size() {
    this.field.style.height = 'auto';
    this.field.style.height = `${Math.min(this.field.scrollHeight + 2, TALLEST)}px`;
  }
}
