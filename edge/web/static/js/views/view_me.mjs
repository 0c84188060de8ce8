// The dialog about the user and this tab: where it is connected, which other regions there
// are, how it looks, and the way out.

import { allow, allowed } from './alerts.mjs';
import { h, Rows } from '../shared/dom.mjs';
import { count, duration, hue } from '../shared/format.mjs';
import * as settings from '../state/settings.mjs';
import { unsubscribe } from '../state/push.mjs';
import { dialog, form, toggle, twice } from './view_dialog.mjs';
import { shortcuts } from './view_keys.mjs';
import { notifications } from './view_notify.mjs';
import { profile } from './view_profile.mjs';

// describePlace returns the name of another region, and the path to it unless that is direct.
function describePlace({ name, unreachable, via }) {
  if (unreachable) return `${name} (unreachable)`;
  return via ? `${name} (via ${via})` : name;
}

// me returns the dialog, and what draws it anew. onSignOut(everywhere) signs out, or throws the reason why not.
// onAccount opens the account's dialog, if the server has built-in accounts. onExport downloads the user's data.
export function me(client, onSignOut, onAccount, onExport) {
  const { connection, outbox } = client;
  const facts = h('dl', { class: 'facts' });
  const rows = new Rows(facts, {
    face: ([key, value, region]) => ({ key, value, region }),
    make: ({ key, value, region }) => h('div', {}, h('dt', {}, key), h('dd', region ? { class: `region ${hue(region)}` } : {}, value)),
  });
  // update shows how the connection is by now.
  const update = () => {
    const { welcome, places, clock } = connection;
    const online = connection.state === 'online';
    rows.update([
      ['Region', online ? welcome.region : 'Not connected', online && welcome.region],
      ['Server', online && welcome.node],
      ['Latency', online && clock.rtt !== null && duration(clock.rtt)],
      ['Home region', welcome?.home, welcome?.home],
      ['Other regions', places.others.map(describePlace).join(', ')],
      ['Unsent', outbox.items.length > 0 && count(outbox.items.length, 'message')],
    ].filter(([, value]) => value));
  };
  update();
  const looks = h('fieldset', { class: 'choice', onchange: (event) => settings.set('theme', event.target.value) }, h('legend', {}, 'Theme'),
    ['system', 'light', 'dark'].map((name) => h('label', {},
      h('input', { type: 'radio', name: 'theme', value: name, checked: settings.get('theme') === name }), name)));
  const layout = h('fieldset', { class: 'choice', onchange: (event) => settings.set('layout', event.target.value) },
    h('legend', {}, 'Message layout'),
    Object.entries({ compact: 'Compact', bubbles: 'Bubbles' }).map(([value, label]) => h('label', {},
      h('input', { type: 'radio', name: 'layout', value, checked: settings.get('layout') === value }), label)));
  const network = toggle('Network view', 'Show each message’s region and delivery time, and which regions are unreachable or rerouted.',
    settings.get('view') === 'network', (on) => settings.set('view', on ? 'network' : 'calm'));
  const problem = h('p', { class: 'problem', role: 'alert' });
  const notify = toggle('Notifications', 'Get notified about new messages in conversations you aren’t viewing.', settings.get('notify') === 'on' && allowed(), async (on, box) => {
    problem.textContent = '';
    try {
      if (on) await allow(client);
      else {
        settings.set('notify', 'off');
        await unsubscribe(client);
      }
    } catch (error) {
      box.checked = false;
      problem.textContent = error.message;
    }
  });
  const sound = toggle('Sound', 'Play a sound for new messages.', settings.get('sound') === 'on', (on) => settings.set('sound', on ? 'on' : 'off'));
  const which = client.notify.settings ? notifications(client) : toggle('Mentions only', 'In rooms, get notified only when someone mentions you.', settings.get('alerts') === 'mentions', (on) => settings.set('alerts', on ? 'mentions' : 'all'));
  const refusal = h('p', { class: 'problem', role: 'alert' });
  const leave = (everywhere) => async () => {
    refusal.textContent = '';
    try {
      await onSignOut(everywhere);
      box.close();
    } catch (error) {
      refusal.textContent = `You’re still signed in. ${error.message}`;
    }
  };
  const unsent = outbox.items.length > 0;
  const box = dialog('Settings',
    connection.state === 'online' && client.profiles.isSupported && profile(client),
    onAccount && Object.assign(form('Password, passkeys and devices', onAccount), { className: 'account-button' }),
    notify,
    sound,
    problem,
    which,
    looks,
    layout,
    network,
    matchMedia('(hover: hover)').matches && h('button', { class: 'link', type: 'button', onclick: shortcuts }, 'Keyboard shortcuts'),
    Object.assign(form('Download my data', onExport), { className: 'account-button' }),
    facts,
    unsent && h('p', { class: 'hint' }, 'If you sign out, your unsent messages will be lost.'),
    refusal,
    h('button', { class: 'secondary', type: 'button', onclick: unsent ? twice(leave(false)) : leave(false) }, 'Sign out'),
    h('button', { class: 'secondary', type: 'button', onclick: twice(leave(true)) }, 'Sign out everywhere'));
  return { box, update };
}
