// Making and reconciling elements. Text becomes text nodes and nothing else, so what users
// write can never become markup.

import { hue, initials, shownZone } from './format.mjs';
import { retryOnReconnect } from './retry.mjs';
import { saveSelection } from './selection.mjs';

// The name of SVG's namespace, not an address that anything loads.
const SVG = ['http:', '', 'www.w3.org', '2000', 'svg'].join('/');

// h makes an element. Props that are functions are event listeners (named onclick and so
// on), false, null and undefined are left out, the rest are attributes.
export function h(tag, props = {}, ...children) {
  return fill(document.createElement(tag), props, children);
}

function fill(el, props, children) {
  for (const [name, value] of Object.entries(props)) {
    if (value === false || value === null || value === undefined) continue;
    if (typeof value === 'function') el.addEventListener(name.slice(2), value);
    else el.setAttribute(name, value === true ? '' : String(value));
  }
  el.append(...children.flat().filter((child) => child || child === 0));
  return el;
}

/**
 * Adds a style sheet to the page. A module that is loaded on demand awaits this, so that it never appears unstyled.
 * @param {URL} href
 */
export const loadStyles = (href) => new Promise((onload, onerror) => {
  document.head.append(h('link', { rel: 'stylesheet', href, onload, onerror }));
});

// The icons, as paths in a 20x20 box.
const ICONS = {
  back: 'M12.5 4.5 7 10l5.5 5.5',
  chevron: 'M6.5 8.2 10 11.8l3.5-3.6',
  lock: 'M6 9h8a1 1 0 0 1 1 1v5a1 1 0 0 1-1 1H6a1 1 0 0 1-1-1v-5a1 1 0 0 1 1-1ZM7 9V7a3 3 0 0 1 6 0v2',
  pencil: 'M4 16l.8-3.4 8.4-8.4a1.8 1.8 0 0 1 2.6 2.6l-8.4 8.4ZM11.8 5.6l2.6 2.6',
  plus: 'M10 4v12M4 10h12',
  close: 'M5 5l10 10M15 5 5 15',
  people: 'M7.5 9.5a2.75 2.75 0 1 0 0-5.5 2.75 2.75 0 0 0 0 5.5ZM2.5 16c.3-2.6 2.3-4 5-4s4.7 1.4 5 4M13 4.3a2.5 2.5 0 0 1 0 5M14.7 12.3c1.6.5 2.6 1.8 2.8 3.7',
  invite: 'M8 9.5a2.75 2.75 0 1 0 0-5.5 2.75 2.75 0 0 0 0 5.5ZM3 16c.3-2.6 2.3-4 5-4s4.7 1.4 5 4M15.5 6.5v5M13 9h5',
  shield: 'M10 3 4.5 5v4.5c0 3.5 2.2 6 5.5 7.5 3.3-1.5 5.5-4 5.5-7.5V5ZM7.8 9.8l1.6 1.6 2.9-3.1',
  bot: 'M6 7h8a2 2 0 0 1 2 2v5a2 2 0 0 1-2 2H6a2 2 0 0 1-2-2V9a2 2 0 0 1 2-2ZM10 7V4H8M7.7 11v1M12.3 11v1',
  info: 'M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14ZM10 9.5v4M10 6.7h.01',
  flag: 'M5 17V4M5 4.5h10l-2 3.5 2 3.5H5',
  clock: 'M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14ZM10 6.2V10l2.5 1.7',
  download: 'M10 3.5v9M6.5 9l3.5 3.5L13.5 9M4 14v2.5h12V14',
  globe: 'M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14ZM3 10h14M10 3c-3.7 3.7-3.7 10.3 0 14 3.7-3.7 3.7-10.3 0-14',
  list: 'M7.5 5.5h9M7.5 10h9M7.5 14.5h9M4 5.5h.01M4 10h.01M4 14.5h.01',
  inbox: 'M3 11l2.2-6.5h9.6L17 11v4.5H3ZM3 11h4l1 2h4l1-2h4',
  at: 'M10 13a3 3 0 1 0 0-6 3 3 0 0 0 0 6ZM13 7v4a2 2 0 0 0 4 0v-1a7 7 0 1 0-3 5.7',
  check: 'M4.5 10.5 8 14l7.5-8',
  checkAll: 'M2 10.5 5.5 14 13 6M10 13.5l.5.5L18 6',
  refresh: 'M16 10a6 6 0 1 1-1.8-4.3L16 7.5M16 3.8v3.7h-3.7',
  send: 'M4 10h11M10.5 5l5 5-5 5',
  more: 'M5 10h.01M10 10h.01M15 10h.01',
  bell: 'M10 3.5a4.2 4.2 0 0 0-4.2 4.2c0 4-1.6 5-1.6 5h11.6s-1.6-1-1.6-5A4.2 4.2 0 0 0 10 3.5ZM8.6 15.5a1.6 1.6 0 0 0 2.8 0',
  bellOff: 'M6 6.4a4.2 4.2 0 0 1 8.2 1.3c0 4 1.6 5 1.6 5M12.6 12.7H4.2s1.6-1 1.6-5M8.6 15.5a1.6 1.6 0 0 0 2.8 0M4 3.5l12.5 13',
  smile: 'M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14ZM7.2 11.6c.6 1 1.6 1.6 2.8 1.6s2.2-.6 2.8-1.6M7.7 8.2h.01M12.3 8.2h.01',
  pin: 'M7.5 3.5h5M8.3 3.5v4.2L6 10.5v1.2h8v-1.2l-2.3-2.8V3.5M10 11.7v5',
  clip: 'M14.8 9.2l-5 5a3 3 0 0 1-4.3-4.3l5.7-5.6a2 2 0 0 1 2.8 2.8l-5.5 5.5a.9.9 0 0 1-1.3-1.3l4.6-4.6',
  reply: 'M8 5 3.5 9.5 8 14M4 9.5h7.5a5 5 0 0 1 5 5v.5',
  thread: 'M4 4.5h12v9H9.5L6.5 16v-2.5H4ZM7.2 8h5.6M7.2 10.5h3.5',
  file: 'M5.5 3h6l3.5 3.5V17H5.5ZM11.5 3v3.5H15',
  search: 'M9 14.5a5.5 5.5 0 1 0 0-11 5.5 5.5 0 0 0 0 11ZM13 13l3.8 3.8',
  phone: 'M4.5 3.5h2.7l1.3 3.7-1.8 1.3a9.5 9.5 0 0 0 4.8 4.8l1.3-1.8 3.7 1.3v2.7a1 1 0 0 1-1 1 12 12 0 0 1-12-12 1 1 0 0 1 1-1Z',
  video: 'M4 5.5h7A1.5 1.5 0 0 1 12.5 7v6a1.5 1.5 0 0 1-1.5 1.5H4A1.5 1.5 0 0 1 2.5 13V7A1.5 1.5 0 0 1 4 5.5ZM12.5 9l5-2.5v7l-5-2.5',
  exchange: 'M4 7h12M13 4l3 3-3 3M16 13H4M7 10l-3 3 3 3',
  hash: 'M8.2 3.5 6.6 16.5M13.4 3.5l-1.6 13M4.2 7.4h12.3M3.5 12.6h12.3',
  sliders: 'M3.5 6.5h7M14.5 6.5h2M12.5 8.5a2 2 0 1 0 0-4 2 2 0 0 0 0 4ZM3.5 13.5h2M9.5 13.5h7M7.5 15.5a2 2 0 1 0 0-4 2 2 0 0 0 0 4Z',
  bookmark: 'M5.5 3.5h9v13L10 13l-4.5 3.5Z',
  unread: 'M16 10v5.5H4v-10h6M15 7.5a2 2 0 1 0 0-4 2 2 0 0 0 0 4Z',
  copy: 'M7.5 7.5h9v9h-9ZM4.5 12.5h-1v-9h9v1',
  link: 'M8.5 11.5l3-3M9 6l1.5-1.5a3.5 3.5 0 0 1 5 5L14 11M11 14l-1.5 1.5a3.5 3.5 0 0 1-5-5L6 9',
  forward: 'M12 5l4.5 4.5L12 14M16 9.5H8.5a5 5 0 0 0-5 5v.5',
  person: 'M10 9.5a3 3 0 1 0 0-6 3 3 0 0 0 0 6ZM4.5 16.5c.3-2.8 2.5-4.3 5.5-4.3s5.2 1.5 5.5 4.3',
  ban: 'M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14ZM5 5l10 10',
  trash: 'M4 6h12M8 6V3.5h4V6M5.5 6l.7 10.5h7.6L14.5 6',
  star: 'M10 3l2.1 4.6 4.9.5-3.7 3.4 1.1 4.9L10 13.9l-4.4 2.5 1.1-4.9L3 8.1l4.9-.5Z',
  up: 'M10 15.5v-11M5.5 9 10 4.5 14.5 9',
  down: 'M10 4.5v11M5.5 11l4.5 4.5 4.5-4.5',
};

/** The icons that point along the text, and are flipped where it runs right to left. */
const DIRECTIONAL = new Set(['back', 'forward', 'list', 'reply', 'send']);

// icon draws one of ICONS, or the path d.
export function icon(name, d = ICONS[name]) {
  const path = fill(document.createElementNS(SVG, 'path'), { d }, []);
  const classes = DIRECTIONAL.has(name) ? 'icon directional' : 'icon';
  const props = { viewBox: '0 0 20 20', 'aria-hidden': 'true', class: classes };
  return fill(document.createElementNS(SVG, 'svg'), props, [path]);
}

// iconButton is a button that shows an icon and is called by a label.
export function iconButton(name, label, onclick, props = {}) {
  return h('button', { type: 'button', 'aria-label': label, title: label, onclick, ...props, class: `icon-button ${props.class ?? ''}` }, icon(name));
}

// avatar is round for a person and square for a room. there is "online", "away" or nothing.
// The colour is that of id. name and picture are those of a profile.
export function avatar(id, kind = 'person', there = '', { name = id, picture = '' } = {}) {
  return h('span', { class: `avatar ${kind} ${hue(id)} ${there}`, 'aria-hidden': 'true' }, initials(name),
    picture && h('img', { src: picture, alt: '', onerror: hideUntilReconnect }));
}

/** @param {{target: HTMLImageElement}} event of a picture that has failed to load */
export function hideUntilReconnect({ target }) {
  const { parentNode, nextSibling, src } = target;
  target.remove();
  retryOnReconnect(() => {
    const isWanted = parentNode?.isConnected && (!nextSibling || nextSibling.parentNode === parentNode);
    if (isWanted) parentNode.insertBefore(Object.assign(target, { src }), nextSibling);
  });
}

/**
 * Reports whether an element is in the layout, and not invisible. Safari has checkVisibility only from 17.4 on.
 * @param {Element} el
 */
export const isVisible = (el) => el.getClientRects().length > 0 && getComputedStyle(el).visibility === 'visible';

/** Matches while the page shows one pane at a time, as in app.css. */
export const isNarrow = globalThis.matchMedia?.('(max-width: 760px)');

// mark highlights words in an element, until it is called again. The element does not change.
export function mark(el, words) {
  if (!CSS.highlights) return;
  const ranges = [];
  const texts = document.createTreeWalker(el, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { currentNode: node } = texts;
    for (const word of words) {
      for (let at = node.data.indexOf(word); at >= 0; at = node.data.indexOf(word, at + word.length)) {
        const range = new Range();
        range.setStart(node, at);
        range.setEnd(node, at + word.length);
        ranges.push(range);
      }
    }
  }
  CSS.highlights.set('found', new Highlight(...ranges));
}

// setText writes only what changed, so that screen readers and selections are left alone.
export function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}

// Rows keeps the children of one element equal to a list of items. An item's node is made
// again only when what it shows differs, or the time zone does.
export class Rows {
  // face(item, index) is {key, ...all that it shows}; make(face) is its node.
  constructor(parent, { face, make }) {
    Object.assign(this, { parent, face, make });
    this.nodes = new Map(); // key -> {node, face, sign}
  }

  // update draws items. isScrolling says that the drawn ones haven't changed. Items then need their face's key.
  update(items, isScrolling = false) {
    const faces = items.map((item, i) => (isScrolling && this.nodes.get(item.key)?.face) || this.face(item, i));
    const keys = new Set(faces.map(({ key }) => key));
    for (const [key, { node }] of this.nodes) if (!keys.has(key)) node.remove();
    const seen = new Map();
    let at = this.parent.firstChild;
    for (const face of faces) {
      let held = this.nodes.get(face.key);
      const sign = face === held?.face && isScrolling ? held.sign : shownZone + JSON.stringify(face);
      if (held?.sign !== sign && !held?.node.contains(document.fullscreenElement)) { // a redraw ends full screen
        const node = this.make(face);
        if (held) {
          if (held.node === at) at = node;
          replace(held.node, node);
        }
        held = { node, face, sign };
      }
      seen.set(face.key, held);
      if (held.node === at) at = at.nextSibling;
      else this.parent.insertBefore(held.node, at);
    }
    this.nodes = seen;
  }
}

// replace puts a node in the place of another, with its focus and its selection. Parts with the same data-keep
// attribute are carried over, so that a video keeps playing when its message changes.
function replace(old, node) {
  const { activeElement } = document;
  const parts = (el) => [el, ...el.querySelectorAll('a, button:not(.pointer-actions *)')];
  const at = parts(old).indexOf(activeElement);
  const restoreSelection = saveSelection(old);
  old.before(node);
  for (const kept of old.querySelectorAll('[data-keep]')) {
    node.querySelector(`[data-keep="${CSS.escape(kept.dataset.keep)}"]`)?.replaceWith(kept);
  }
  old.remove();
  if (at >= 0) (parts(node)[at] ?? node).focus({ preventScroll: true });
  restoreSelection?.(node);
}
