// How a message from a webhook is drawn: attachments with a colored bar, fields in columns, and links as buttons.

import { h } from '../shared/dom.mjs';
import { exactTime } from '../shared/format.mjs';
import { language } from '../shared/i18n.mjs';
import { sectionsOf } from '../shared/layout.mjs';

/**
 * Returns the elements of a message's text, arranged by the layout in its data if there is one.
 * @param {string} text
 * @param {string | undefined} data
 * @param {(text: string) => Node[]} write draws Markdown
 * @returns {Node[]}
 */
export function laidOut(text, data, write) {
  return sectionsOf(text, data)?.map(({ color, parts }) => {
    const section = h('div', { class: color ? 'layout attachment' : 'layout' }, parts.map((p) => drawPart(p, write)));
    if (color) section.style.setProperty('--bar', color);
    return section;
  }) ?? write(text);
}

/**
 * @param {import('../shared/layout.mjs').Part} part
 * @param {(text: string) => Node[]} write
 */
function drawPart({ role, text, isShort, ts }, write) {
  const el = h('div', { class: `part part-${role}${isShort ? ' short' : ''}` }, text && write(text));
  if (ts) el.lastElementChild?.append(' · ', h('time', { lang: language }, exactTime(ts)));
  return el;
}
