// The settings, in sections: the user's profile, notifications, appearance, connection and account.

import { allow, allowed } from '../views/alerts.mjs';
import { h, Rows } from '../shared/dom.mjs';
import { duration, regionClass } from '../shared/format.mjs';
import { plural, shortList, t } from '../shared/i18n.mjs';
import * as settings from '../state/settings.mjs';
import { unsubscribe } from '../state/push.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { actionRow, toggle, twice } from '../dialogs/controls.mjs';
import { shortcuts } from '../dialogs/shortcuts.mjs';
import { download } from './download.mjs';
import { languageAndTime } from './language.mjs';
import { notifications } from './notifications.mjs';
import { profile } from './profile.mjs';
import { connectRow } from './single_sign_on.mjs';
import { Tabs } from '../dialogs/tabs.mjs';

/** @type {Record<string, string>} */
const LABELS = {
  Profile: t('Profile'),
  Notifications: t('Notifications'),
  Calls: t('Calls'),
  Appearance: t('Appearance'),
  Network: t('Network'),
  Account: t('Account'),
};

// describePlace returns the name of another region, and the path to it unless that is direct.
function describePlace({ name, unreachable, via }) {
  if (unreachable) return t('{region} (unreachable)', { region: name });
  return via ? t('{region} (via {detour})', { region: name, detour: via }) : name;
}

// me returns the dialog, and what draws it anew. onSignOut(everywhere) signs out, or throws the reason why not.
// It resolves with false if the user has changed their mind.
// onAccount opens the account's dialog, if the server has built-in accounts. token is the user's.
// calls is the section for calls, if the server has them. onReview shows what gives access to the account.
export function me(client, onSignOut, onAccount, token, calls, onReview) {
  const { connection, outbox } = client;
  const facts = h('dl', { class: 'facts' });
  const rows = new Rows(facts, {
    face: ([key, value, region]) => ({ key, value, region }),
    make: ({ key, value, region }) => h('div', {}, h('dt', {}, key), h('dd', region ? { class: regionClass(region) } : {}, value)),
  });
  // update shows how the connection is by now.
  const update = () => {
    const { welcome, places, clock } = connection;
    const online = connection.state === 'online';
    rows.update([
      [t('Region'), online ? welcome.region : t('Not connected'), online && welcome.region],
      [t('Server'), online && welcome.node],
      [t('Latency'), online && clock.rtt !== null && duration(clock.rtt)],
      [t('Home region'), welcome?.home, welcome?.home],
      [t('Other regions'), shortList(places.others.map(describePlace))],
      [t('Unsent'), outbox.items.length > 0 && plural(outbox.items.length, '{count} message', '{count} messages')],
    ].filter(([, value]) => value));
  };
  update();
  const looks = h('fieldset', { class: 'choice', onchange: (event) => settings.set('theme', event.target.value) }, h('legend', {}, t('Theme')),
    Object.entries({ system: t('System'), light: t('Light'), dark: t('Dark') }).map(([name, label]) => h('label', {},
      h('input', { type: 'radio', name: 'theme', value: name, checked: settings.get('theme') === name }), label)));
  const layout = h('fieldset', { class: 'choice', onchange: (event) => settings.set('layout', event.target.value) },
    h('legend', {}, t('Message layout')),
    Object.entries({ compact: t('Compact'), bubbles: t('Bubbles') }).map(([value, label]) => h('label', {},
      h('input', { type: 'radio', name: 'layout', value, checked: settings.get('layout') === value }), label)));
  const network = toggle(t('Network view'), t('Show each message’s region and delivery time, and which regions are unreachable or rerouted.'),
    settings.get('view') === 'network', (on) => settings.set('view', on ? 'network' : 'calm'));
  const problem = h('p', { class: 'problem', role: 'alert' });
  const notify = toggle(t('Notifications'), t('Get notified about new messages in conversations you aren’t viewing.'), settings.get('notify') === 'on' && allowed(), async (on, box) => {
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
  const sound = toggle(t('Sound'), t('Play a sound for new messages.'), settings.get('sound') === 'on', (on) => settings.set('sound', on ? 'on' : 'off'));
  const which = client.notify.settings && notifications(client);
  const refusal = h('p', { class: 'problem', role: 'alert' });
  const leave = (everywhere) => async () => {
    refusal.textContent = '';
    try {
      if (await onSignOut(everywhere) !== false) box.close();
    } catch (error) {
      refusal.textContent = `${t('You’re still signed in.')} ${error.message}`;
    }
  };
  const unsent = outbox.items.length > 0;
  const signOutRow = (label, hint, onclick) => h('div', { class: 'action-row' },
    h('p', { class: 'hint' }, hint), h('button', { class: 'secondary', type: 'button', onclick }, label));
  const offline = h('p', { class: 'hint' }, t('You can edit your profile when you’re back online.'));
  const box = sectioned(t('Settings'), {
    Profile: [connection.state === 'online' ? profile(client) : offline],
    Notifications: [notify, sound, problem, which],
    Calls: calls && [calls],
    Appearance: [
      looks,
      layout,
      ...languageAndTime(),
      matchMedia('(hover: hover)').matches && h('button', { class: 'link', type: 'button', onclick: shortcuts }, t('Keyboard shortcuts')),
    ],
    Network: settings.hasRegions() && [network, facts],
    Account: [
      onAccount && actionRow(t('Manage sign-in'), t('Your password, passkeys and devices.'), onAccount),
      connectRow(token),
      client.encrypted.isAvailable && actionRow(t('Manage encryption'), t('The devices that can read your encrypted conversations.'),
        async () => (await client.encrypted.load()).screens.manage()),
      actionRow(t('Review access'), t('Your bots, and what else can reach your account.'), onReview),
      actionRow(t('Download my data'), t('Get a ZIP file of your messages and files.'),
        () => download('/v1/export', `parley-${client.me}.zip`, token)),
      unsent
        ? signOutRow(t('Sign out'), t('If you sign out, your unsent messages will be lost.'), twice(leave(false)))
        : signOutRow(t('Sign out'), t('Sign out in this browser.'), leave(false)),
      signOutRow(t('Sign out everywhere'), t('Sign out on all of your devices, and suspend your bots.'), twice(leave(true))),
      refusal,
    ],
  });
  return { box, update };
}

/**
 * Shows a dialog with a tab for each section.
 * @param {string} title
 * @param {Record<string, false | (HTMLElement | false)[]>} sections their contents by English label, or false to leave one out
 */
function sectioned(title, sections) {
  const labels = Object.keys(sections).filter((label) => sections[label]);
  const show = (/** @type {string} */ label) => tabs.show(label, h('div', {}, sections[label]));
  const tabs = new Tabs('settings', labels.map((label) => ({ id: label, label: LABELS[label] })), show);
  show(labels[0]);
  const box = dialog(title, tabs.list, tabs.panel);
  box.classList.add('settings');
  tabs.focus();
  return box;
}
