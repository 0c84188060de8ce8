// How one item of a conversation is drawn.

import { isCall } from '../state/calls.mjs';
import { caveat } from '../state/encrypted.mjs';
import { avatar, h, icon, iconButton } from '../shared/dom.mjs';
import {
  clip, day, duration, exactTime, hue, regionClass, regionOf, time, UNAVAILABLE_MESSAGE,
} from '../shared/format.mjs';
import { number, plural, rich, shortList, t, tAs } from '../shared/i18n.mjs';
import { contentOf } from '../state/items.mjs';
import { hasUncounted, reactionsOf } from '../state/reactions.mjs';
import { authorOf } from '../shared/markdown.mjs';
import { calls, inOneLine, mentioned } from '../shared/mentions.mjs';
import { hasRegions } from '../state/settings.mjs';
import { files } from './view_files.mjs';
import { laidOut } from './view_layout.mjs';
import { row } from './view_search.mjs';
import { drawSummary, summaryFace } from './view_summary.mjs';
import { remarks, written } from './view_text.mjs';
import { refused, sending, unsentFace, unsentFiles } from './view_unsent.mjs';

const JUMBO = /^[\p{Extended_Pictographic}\p{Emoji_Modifier}\p{Regional_Indicator}\u200d\ufe0f]{1,9}$/u; // a few emoji alone
const REACTION = 24; // characters shown of a reaction
const MAX_REACTORS = 100; // names in a reaction's tooltip, besides those with a warning

// face is all that an item shows: what its node is made of, and when it must be made again. thread is the message whose thread is shown.
export function face(item, { me, room, users, seenId, client, thread, threads, sharedLabel, profiles, previewOf, quotedBy, notify, hails }) {
  const { type, key, event } = item;
  const conv = event?.conv ?? event?.unsent?.conv;
  const nameOf = (user) => profiles.name(user, conv);
  if (type === 'day') return { type, key, text: day(item.ts) };
  if (type === 'new') return { type, key };
  if (type === 'notice' && isCall(event)) {
    const isMissed = event.kind === 'call_missed' && event.from !== me;
    return { type: 'call', key, text: item.text, at: time(item.ts), isVideo: event.text.startsWith('video'), isMissed };
  }
  if (type === 'notice') return { type, key, text: item.text, at: time(item.ts), region: regionOf(event.origin), pinned: event.kind === 'pin' ? event.text : null };
  if (type === 'failed') return { type, key, ...unsentFace(event.unsent, client) };
  const mine = event.from === me;
  return {
    type, key, id: item.id, mine, from: event.from, ...profiles.of(event.from), name: nameOf(event.from), room, group: item.group, followed: item.followed,
    text: words(item), users: mentioned(item, users, nameOf), calls: !mine && !item.deleted && (calls(item, me) || hails.has(event)), plain: item.deleted || !item.text, conv, files: item.deleted ? null : item.files, deleted: item.deleted, forwarded: !item.deleted && item.forwarded ? profiles.name(item.forwarded, conv) : '',
    quoted: item.replyTo && !item.group && !item.deleted ? quoteFace(item.replyTo, item.quoted ?? quotedBy?.(event), nameOf) : null,
    data: item.edited || !item.text ? undefined : event.data,
    unreadable: !item.deleted && !item.text && event.unreadable?.message, hasUnreadableEdit: item.hasUnreadableEdit,
    warning: !item.deleted && !item.repeatsWarning && item.warning, written: !item.deleted && event.written,
    repeats: item.repeats,
    repeated: !item.deleted && item.repeated,
    doubtfulEdit: !item.deleted && item.doubtfulEdit,
    author: authorOf(item), preview: item.deleted ? undefined : previewOf?.(item), isSaved: notify?.isSaved(conv, item.id),
    summary: item.replies > 0 && !thread ? summaryFace(item, threads?.get(item.root ?? item.id), profiles, conv) : null,
    shared: item.root && !event.in_thread && !item.deleted ? sharedLabel : undefined,
    reactions: reactionsOf(item, me).map((reaction) => reactionFace(item, reaction, nameOf)),
    hasMoreReactions: !item.deleted && hasUncounted(event),
    lacksReactions: hasUncounted(event) && client.reactions.areUnavailable(event),
    at: time(item.ts), edited: item.edited && !item.deleted, changing: item.changing, seen: item.id === seenId, delayed: event.delayed, imported: item.isFirstImported,
    region: event.unsent ? '' : regionOf(event.origin), took: event.took === undefined ? '' : duration(event.took), own: event.own,
    unsent: event.unsent ? unsentFace(event.unsent, client) : null,
  };
}

// quoteFace is what a reply shows of the message that it quotes, which may be unknown.
function quoteFace(id, quoted, nameOf) {
  if (!quoted) return { id, text: t('View original message') };
  if (quoted.isUnavailable) return { id, text: UNAVAILABLE_MESSAGE };
  const text = (quoted.deleted ? '' : caveat(quoted)) + clip(brief(quoted, nameOf), 240);
  return { id, from: quoted.event && nameOf(quoted.event.from), text };
}

// reactionFace says who has reacted with one text, and whether any of the reactions has a warning that isn't calm.
function reactionFace({ reactionWarnings: warnings }, { text, count: people, isMinimum, isMine, users }, nameOf) {
  const named = [...users].filter(([, id], i) => i < MAX_REACTORS || warnings?.has(id));
  const names = shortList(named.map(([user, id]) => caveat({ warning: warnings?.get(id) }) + nameOf(user)));
  const others = people - named.length;
  const who = names && others > 0
    ? plural(others, '{names}, and {count} other', '{names}, and {count} others', { names }) : names;
  const isWarned = named.some(([, id]) => warnings?.has(id) && !warnings.get(id).isCalm);
  return { text, shown: clip(text, REACTION), people, isMinimum, isMine, who, isWarned };
}

function reactionChip({ text, shown, people, isMinimum, isMine, who, isWarned }, react) {
  const values = { emoji: shown, names: who };
  const label = who
    ? plural(people, '{emoji} {count} reaction from {names}', '{emoji} {count} reactions from {names}', values)
    : plural(people, '{emoji} {count} reaction', '{emoji} {count} reactions', { emoji: shown });
  return h('button', {
    type: 'button', class: isWarned ? 'chip warned' : 'chip', tabindex: -1, title: who, 'aria-pressed': String(isMine),
    'aria-label': label, onclick: () => react(text),
  }, h('span', { class: 'reaction', dir: 'auto' }, shown), ' ', h('span', {}, number(people), isMinimum && '+'));
}

// brief is a message in one line.
function brief(item, nameOf) {
  return item.text && !item.deleted ? inOneLine(item, authorOf(item), nameOf) : words(item);
}

function words(item) {
  if (item.deleted) return t('Message deleted');
  return item.text || contentOf(item.event);
}

// draw makes the node of a face. on: { me, menu(id, el), react(id, text), moreReactions(id), jump(id), go(conv, message), thread(id), isOwn(origin), url(conv, file), ...unsentHandlers }
export function draw(f, on) {
  if (f.type === 'day') return h('li', { class: 'day' }, f.text);
  if (f.type === 'new') return h('li', { class: 'new' }, t('New messages'));
  if (f.type === 'notice') return h('li', { class: 'notice' }, f.text,
    f.pinned && [' ', h('button', { class: 'link', type: 'button', tabindex: -1, onclick: () => on.jump(f.pinned) },
      t('View'))],
    h('span', { class: 'meta' }, h('time', {}, f.at), h('span', { class: 'net' }, region(f.region))));
  if (f.type === 'call') {
    return h('li', { class: `notice call-event${f.isMissed ? ' missed-call' : ''}` },
      icon(f.isVideo ? 'video' : 'phone'), f.text, h('span', { class: 'meta' }, h('time', {}, f.at)));
  }
  if (f.type === 'failed') return h('li', { class: 'notice' }, refused(f, on));
  const { mine, unsent } = f;
  const isEarly = unsent?.state === 'early'; // it came over a direct connection, and looks as its copy in the log will
  const isRefused = unsent?.state === 'failed' || unsent?.state === 'unconfirmed' || unsent?.awaitsOriginal;
  const isPending = unsent && !isEarly;
  const classes = ['msg', mine && 'mine', !f.room && 'direct', f.group && 'group', f.followed && 'followed', f.calls && 'calls', (isPending || f.changing) && 'pale', isRefused && 'refused',
    unsent?.state === 'uploading' && 'uploading'];
  return h('li', { class: classes.filter(Boolean).join(' '), 'data-id': unsent ? null : f.id, tabindex: -1 },
    !f.group && avatar(f.from, 'person', '', { name: f.name, picture: f.picture }),
    h('div', { class: 'msg-main', onclick: (event) => touched(event, f, on) },
      h('span', { class: `sender ${hue(f.from)}`, title: f.name !== f.from && f.from }, f.name,
        f.bot && [' ', h('span', { class: 'bot-badge' }, t('Bot'))]),
      f.calls && h('span', { class: 'sr' }, ' ', t('mentions you')),
      h('div', { class: 'bubble-line' },
        h('div', { class: `bubble${f.plain ? ' plain' : ''}${JUMBO.test(f.text) ? ' jumbo' : ''}` },
          remarks(f, f.repeats),
          f.shared && h('div', { class: 'shared' }, f.shared),
          f.quoted && quote(f.quoted, on),
          f.forwarded && h('div', { class: 'forwarded' },
            rich('Forwarded from {name}', { name: h('bdi', {}, f.forwarded) })),
          f.plain ? !f.files && h('p', { dir: 'auto', lang: !f.unreadable && '', class: f.unreadable && 'unreadable' },
            f.unreadable || f.text)
            : laidOut(f.text, f.data, (text) => written(text, f.users, on, f.author)),
          f.files && (unsent?.needsFiles ? unsentFiles(f, on) : files(f.conv, f.files, on.url, !unsent)),
          f.preview && h('ul', { class: 'preview', 'aria-label': t('Linked message') },
            f.preview.isUnavailable ? h('li', { class: 'hint' }, UNAVAILABLE_MESSAGE) : row(f.preview, on.go)),
          f.doubtfulEdit && quotedEdit(f.doubtfulEdit)),
        !unsent && iconButton('more', t('More actions for message from {name}', { name: f.name }),
          (event) => on.menu(f.id, event.currentTarget),
          { tabindex: -1, class: 'more-button', 'aria-haspopup': 'menu' })),
      (f.reactions.length > 0 || f.hasMoreReactions) && h('div', { class: 'reactions' },
        f.reactions.map((reaction) => reactionChip(reaction, (text) => on.react(f.id, text))),
        f.hasMoreReactions && h('button',
          { type: 'button', class: 'chip', tabindex: -1, onclick: () => on.moreReactions(f.id) },
          f.lacksReactions ? t('Some reactions are temporarily unavailable') : t('Show all reactions'))),
      h('div', { class: `meta${isPending || f.edited || f.hasUnreadableEdit || f.seen || f.delayed || f.imported || f.isSaved ? '' : ' quiet'}` }, unsent ? sending(f, on) : facts(f)),
      f.summary && drawSummary(f.summary, () => on.thread(f.id))));
}

// touched: a finger has no pointer that would show the button of a message.
function touched(event, { id, unsent }, on) {
  if (unsent || !matchMedia('(hover: none)').matches || event.target.closest('a, button, .player')) return;
  on.menu(id, event.currentTarget);
}

function quote({ id, from, text }, on) {
  return h('button',
    { class: 'quote', type: 'button', tabindex: -1, title: t('Jump to message'), onclick: () => on.jump(id) },
    h('span', { class: 'sr' }, t('In reply to'), ' '), from && h('strong', {}, from),
    h('span', { class: 'quoted', dir: 'auto', lang: from && '' }, text));
}

// quotedEdit draws an edit that mustn't pass for its sender's. The warning comes first, and the text isn't formatted.
function quotedEdit({ text, warning }) {
  return h('span', { class: 'remark warned' }, `${t('An edit wasn’t applied.')} ${warning.text} `,
    rich('It says: {text}', { text: h('q', {}, h('bdi', { lang: '' }, text)) }));
}

// facts say when and in which region a message was accepted, and how long it took.
function facts(f) {
  const took = f.own ? t('Time to send') : t('Delivery time');
  return [h('time', {}, f.at), h('span', { class: 'net' }, region(f.region), f.took && h('span', { class: 'took', title: took }, f.took)),
    f.delayed && h('span', { class: 'delayed', title: t('Arrived late, and appears where it was sent') },
      t('Delayed')),
    f.hasUnreadableEdit && h('span', {}, t('A later edit can’t be decrypted. Ask the sender to send it again.')),
    f.imported && h('span', { title: t('Imported from Slack') }, t('Imported')),
    f.isSaved && h('span', { class: 'saved' }, tAs('state', 'Saved')),
    f.edited && h('span', {}, t('Edited')), f.seen && h('span', {}, t('Seen'))];
}

function region(name) {
  return h('span', { class: regionClass(name), title: t('Sent via {region}', { region: name }) }, name);
}

// details are the facts of one message, for its menu.
export function details({ event, ts, warning }) {
  const region = regionOf(event.origin);
  const network = [[t('Region'), region], event.took !== undefined && [t('Delivery time'), duration(event.took)],
    [t('Message ID'), `${event.origin}/${event.seq}`]];
  const rows = [[tAs('time', 'Sent'), exactTime(ts)], warning && [t('Signature'), warning.label],
    ...hasRegions() ? network : []].filter(Boolean);
  return h('dl', { class: 'facts' }, rows.flatMap(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));
}
