// The console's audit log.

import { h, iconButton } from '../shared/dom.mjs';
import { hasRegions } from '../state/settings.mjs';
import { summarize } from './audit_words.mjs';
import { dialog, exactTime } from './english.mjs';
import { Listing, table } from './listing.mjs';
import { facts, group, moment, tag } from './parts.mjs';

/** @import { Section } from './console.mjs' */

/**
 * @typedef {object} Entry
 * @property {string} id
 * @property {string} time
 * @property {string} region
 * @property {string} node
 * @property {string} who
 * @property {'administrator' | 'operator' | 'user'} role
 * @property {string} from
 * @property {string} action the route
 * @property {string} request JSON, which may be cut off
 * @property {'ok' | 'failed' | 'unknown'} outcome unknown while it runs, or if it was interrupted
 * @property {string} [error]
 */

/** @type {Record<Entry['outcome'], Parameters<typeof tag>>} */
const OUTCOMES = { ok: ['Succeeded', 'good'], failed: ['Failed', 'bad'], unknown: ['Unfinished', 'warn'] };

/** @type {Section} */
export const auditSection = {
  id: 'audit',
  title: 'Audit log',
  icon: 'list',
  about: 'What administrators and operators have done.',
  render(admin, search) {
    const words = (/** @type {Entry} */ entry) => summarize(entry, (id) => admin.roomName(id));
    /** @type {Listing<Entry>} */
    const list = new Listing({
      ...search,
      noun: 'entries',
      search: 'Search by user or command',
      empty: 'No entries yet',
      load: (page) => admin.read('audit', page),
      key: ({ id }) => id,
      layout: table('Audit log', [
        ['Action', (entry) => h('span', { class: 'member' }, h('strong', {}, words(entry).action),
          h('span', { class: 'meta' }, h('bdi', {}, words(entry).subject)))],
        ['By', ({ who, role }) => group(who, role === 'operator' && tag('Operator'))],
        ['Time', ({ time }) => moment(time, exactTime)],
        hasRegions() && ['Region', ({ region }) => region],
        ['Result', ({ outcome }) => tag(...OUTCOMES[outcome])],
        ['', (entry) => iconButton('more', `Details: ${words(entry).action}`, () => show(entry, words(entry).action))],
      ]),
    });
    return list.el;
  },
};

/**
 * @param {Entry} entry
 * @param {string} title
 */
function show({ time, who, role, from, node, region, action, request, outcome, error }, title) {
  dialog(title, facts([
    ['Time', moment(time, exactTime)],
    ['By', `${who} (${role})`],
    ['From', from],
    ['Node', hasRegions() ? `${node} in ${region}` : node],
    ['Command', h('code', {}, action)],
    ['Request', request && h('code', {}, request)],
    ['Result', tag(...OUTCOMES[outcome])],
    ['Error', error],
  ]));
}
