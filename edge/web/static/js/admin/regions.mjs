// The console's overview of the regions, and the way to the SLO report.

import { h, Rows, setText } from '../shared/dom.mjs';
import { regionClass } from '../shared/format.mjs';
import { isCookie } from '../state/session.mjs';
import { hasRegions } from '../state/settings.mjs';
import { download, duration, exactTime, number } from './english.mjs';
import { button, counted, facts, reporting, tag } from './parts.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */

/**
 * @typedef {object} Status as in docs/reference/status.md
 * @property {{node: string, role: string, version?: string, ready?: boolean, sessions?: number}[]} nodes
 * @property {Link[] | null} links
 * @property {{region: string}} [standby]
 * @property {string} [served_by]
 * @property {{region: string, active: boolean}[]} [failovers]
 * @property {{began?: string}} [backup]
 */

/**
 * @typedef {{region: string, node?: string, via?: string, round_trip_ms?: number, lag_rows?: number, why?: string,
 *   congested?: boolean}} Link
 */
/** @typedef {{region: string, error?: string, problems: {where: string, what: string}[], status?: Status}} Region */

const REFRESH_EVERY = 15_000; // ms
const PERIODS = { '1h': 'Last hour', '24h': 'Last 24 hours', '7d': 'Last 7 days', '30d': 'Last 30 days' };

/** @type {Section} */
export const regionsSection = {
  id: 'regions',
  get title() { return hasRegions() ? 'Regions' : 'Status'; },
  icon: 'globe',
  get about() {
    return `The ${hasRegions() ? 'nodes, links and standby of each region' : 'servers'}, updated every 15 seconds.`;
  },
  render(admin) {
    const summary = h('p', { class: 'figure', role: 'status' }, 'Loading…');
    const cards = h('ul', { class: 'cards tiles', 'aria-label': regionsSection.title });
    const rows = new Rows(cards, { face: (/** @type {Region} */ r) => ({ ...r, key: r.region }), make: card });
    const refresh = async () => {
      try {
        /** @type {{regions: Region[]}} */
        const { regions } = await admin.read('regions');
        const ailing = regions.filter(({ error, problems }) => error || problems.length > 0).length;
        rows.update(regions);
        if (regions.length === 1) setText(summary, ailing === 0 ? 'Parley is healthy' : 'Parley needs attention');
        else setText(summary, ailing === 0 ? 'All regions are healthy'
          : `${counted(ailing, 'region')} ${ailing === 1 ? 'needs' : 'need'} attention`);
      } catch (error) {
        rows.update([]); // they may no longer be true
        setText(summary, /** @type {Error} */ (error).message);
      }
    };
    const poll = async () => {
      if (document.visibilityState === 'visible') await refresh();
      setTimeout(() => cards.isConnected && poll(), REFRESH_EVERY);
    };
    poll();
    return h('div', { class: 'stack' }, summary, cards, sloCard(admin));
  },
};

/** @param {Region} region */
function card({ region, error, problems, status }) {
  const health = problems.length > 0 ? tag('Needs attention', 'warn') : tag('Healthy', 'good');
  const heading = hasRegions() ? h('h2', { class: regionClass(region) }, region) : h('h2', {}, 'Servers');
  return h('li', { class: 'card' },
    h('div', { class: 'card-head' }, heading, status ? health : tag('Unreachable', 'bad')),
    error && h('p', { class: 'banner' }, `${hasRegions() ? 'This region' : 'Parley'} didn’t respond. (${error})`),
    problems.length > 0 && h('ul', { class: 'banner' },
      problems.map(({ where, what }) => h('li', {}, h('strong', {}, where), `: ${what}`))),
    status && details(status));
}

/** @param {Status} status */
function details({ nodes, links, standby, served_by: servedBy, failovers = [], backup }) {
  const sessions = nodes.reduce((sum, node) => sum + (node.sessions ?? 0), 0);
  const standsBy = failovers.map(({ region, active }) => (active ? `${region} (serving its users)` : region));
  return [
    facts([
      ['Sessions', number(sessions)],
      ['Standby', hasRegions() && (standby?.region ?? 'None')],
      ['Failed over to', servedBy],
      ['Standby for', standsBy.join(', ')],
      ['Last backup', backup && (backup.began ? exactTime(Date.parse(backup.began)) : 'None yet')],
    ]),
    lines('Nodes', nodes.map(({ node, role, version, ready }) => (
      [node, [role, version].filter(Boolean).join(' · '), ready ? tag('Ready', 'good') : tag('Not ready', 'bad')]))),
    lines('Links', (links ?? []).map(describeLink)),
  ];
}

/**
 * @param {Link} link
 * @returns {[string, string, HTMLElement]}
 */
function describeLink({ region, node, via, round_trip_ms: roundTrip, lag_rows: lag, why, congested }) {
  const about = [roundTrip && `${duration(roundTrip)} round trip`, lag && `${counted(lag, 'row')} behind`];
  const state = via ? tag(`Via ${via}`, 'warn') : tag('Up', 'good');
  const isUp = node && (!why || congested);
  return [region, about.filter(Boolean).join(' · '), isUp ? state : tag('Down', 'bad')];
}

/**
 * @param {string} title
 * @param {[name: string, about: string, state: HTMLElement][]} entries
 */
function lines(title, entries) {
  return entries.length > 0 && h('div', { class: 'lines' }, h('h3', {}, title), h('ul', {}, entries.map(
    ([name, about, state]) => h('li', {},
      h('span', { class: 'member' }, name, h('span', { class: 'meta' }, about)), state))));
}

/**
 * Returns the links to the SLO report. A link can't carry a token, so without the cookie the report is downloaded.
 * @param {Admin} admin
 */
function sloCard(admin) {
  const open = (/** @type {[string, string]} */ [since, label]) => {
    const path = `/v1/admin/slo/report?since=${since}`;
    return isCookie(admin.token)
      ? h('a', { class: 'secondary', href: path, target: '_blank' }, label)
      : button(label, reporting(admin, () => download(path, `parley-slo-${since}.html`, admin.token)));
  };
  return h('section', { class: 'card', 'aria-label': 'SLO report' },
    h('div', {}, h('h2', {}, 'SLO report'),
      h('p', { class: 'hint' }, 'Availability, delivery latency, error budgets and incidents.')),
    h('div', { class: 'together' }, Object.entries(PERIODS).map(open)));
}
