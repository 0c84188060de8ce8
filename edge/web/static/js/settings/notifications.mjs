// When and how the user is notified, in all conversations.

import { h } from '../shared/dom.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { form } from '../views/view_dialog.mjs';
import { field, toggle } from '../dialogs/controls.mjs';
import { LEVELS } from '../views/view_notify.mjs';

/** @import { Client } from '../state/client.mjs' */

const DEFAULT = t('Direct messages and mentions');
const NIGHT = { from: '22:00', to: '07:00' };

/**
 * Returns the fields for all conversations, quiet hours and e-mail.
 * @param {Client} client
 */
export function notifications(client) {
  const { notify } = client;
  const { level, quiet, email } = notify.settings;
  const problem = h('p', { class: 'problem', role: 'alert' });
  const change = async (/** @type {object} */ fields) => {
    problem.textContent = '';
    await notify.change(fields).catch((error) => { problem.textContent = error.message; });
  };
  const levels = h('select', { id: 'notify-level', onchange: () => change({ level: levels.value }) },
    Object.entries({ default: DEFAULT, ...LEVELS }).map(([value, label]) => h('option', { value, selected: value === (level ?? 'default') }, label)));

  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const time = (/** @type {string} */ name, /** @type {string} */ label) =>
    h('label', {}, label, ' ', h('input', { type: 'time', required: true, value: (quiet ?? NIGHT)[name], onchange: () => setQuiet() }));
  const [from, to] = [time('from', tAs('time', 'From')), time('to', tAs('time', 'To'))];
  const setQuiet = () => {
    const [begin, end] = [from, to].map((label) => label.querySelector('input').value);
    if (begin && end) change({ quiet: { from: begin, to: end, zone } });
  };
  const hours = h('div', { class: 'hours', hidden: !quiet }, from, to);
  const hint = t('Pause notifications during these hours ({zone} time).', {
    zone: (quiet?.zone ?? zone).replaceAll('_', ' '),
  });
  const isQuiet = toggle(t('Quiet hours'), hint, Boolean(quiet), (/** @type {boolean} */ on) => {
    hours.hidden = !on;
    if (on) setQuiet();
    else change({ quiet: null });
  });
  return h('section', { class: 'notify', 'aria-label': t('Notifications') },
    h('div', { class: 'field' }, h('label', { for: 'notify-level' }, t('Notify me about')), levels),
    isQuiet, hours, problem, email !== undefined && digests(notify));
}

/**
 * Returns the fields for the address to which summaries go, and for the code that confirms it.
 * @param {Client['notify']} notify
 */
function digests(notify) {
  const address = field(t('Email for unread messages'),
    t('Get a summary of messages you missed. Leave blank to turn this off.'),
    { type: 'email', value: notify.settings.email, autocomplete: 'email', dir: 'ltr' });
  const code = field(t('Confirmation code'),
    t('Check your inbox for the code. To get a new one, save your address again.'),
    { inputmode: 'numeric', autocomplete: 'one-time-code', required: true, dir: 'ltr' });
  const state = h('p', { role: 'status' });
  const update = () => {
    const { email, email_confirmed: isConfirmed } = notify.settings;
    confirm.hidden = !email || Boolean(isConfirmed);
    state.textContent = email && (isConfirmed ? t('{email} is confirmed.', { email })
      : t('Enter the code sent to {email} to start getting summaries.', { email }));
  };
  const save = async (/** @type {object} */ fields) => {
    await notify.change(fields);
    update();
    code.input.value = '';
    (confirm.hidden ? address : code).input.focus();
  };
  const confirm = form(t('Confirm'), () => save({ email_code: code.input.value.trim() }), code.el);
  update();
  return h('div', { class: 'digests' },
    form(t('Save'), () => save({ email: address.input.value.trim() }), address.el), state, confirm);
}
