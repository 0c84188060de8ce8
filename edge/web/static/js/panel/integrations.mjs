// The Integrations tab: members see a room's webhooks and bots, and owners create and revoke them.

import { copy } from '../shared/clipboard.mjs';
import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { rich, t } from '../shared/i18n.mjs';
import { Lookup } from '../state/lookup.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { actionRow, field, select } from '../dialogs/controls.mjs';
import { createBot, creatorOf, listBots, revokeBot } from './bots.mjs';
import { confirm, listEnd, placeholder } from './parts.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Bot } from './bots.mjs' */
/** @import { MakeTab } from './details.mjs' */

/**
 * @typedef {{bot: Bot, name: string, picture: string, creator: string, canRevoke: boolean, canRenew: boolean}} Face
 *   creator is empty for the user's own bot
 */

const KINDS = { write: t('Webhook · Can post'), read: t('Bot · Can read'), both: t('Bot · Can read and post') };
const EXAMPLE = '\'{"text": "Hello!"}\'';

/** @type {MakeTab} */
export function integrationsTab(client, c) {
  /** @type {Lookup<Bot>} */
  const lookup = new Lookup(client, async () => ({ results: await listBots(client, c.id) }));
  const load = () => lookup.refresh();
  const adding = h('div', {},
    actionRow(t('Add webhook'), t('Post from any service that supports Slack’s incoming webhooks.'),
      () => addWebhook(client, c.id, load)),
    actionRow(t('Add bot'), t('Give a script a token for the API, limited to this room.'),
      () => addBot(client, c.id, load)));
  const none = placeholder(t('No webhooks or bots'), t('Room owners can connect other services to this room.'));
  const list = h('ul', { class: 'members', 'aria-label': t('Webhooks and bots') });
  const end = listEnd(lookup);
  const rows = new Rows(list, {
    face: (/** @type {Bot} */ bot) => ({
      key: bot.user,
      bot,
      name: client.profiles.name(bot.user),
      picture: client.profiles.of(bot.user).picture,
      creator: creatorOf(bot) === client.me ? '' : client.profiles.name(creatorOf(bot)),
      canRevoke: c.isOwned,
      canRenew: Boolean(bot.suspended) && creatorOf(bot) === client.me,
    }),
    make: (/** @type {Face} */ face) => row(face, () => revokeBot(client, c.id, face.bot).finally(load),
      () => renewToken(client, face.bot, load)),
  });
  return {
    el: h('div', { class: 'integrations' }, list, none, end.el, adding),
    update() {
      const isEmpty = lookup.results.length === 0;
      adding.hidden = !c.isOwned || !c.isActive;
      rows.update(lookup.results);
      list.hidden = isEmpty;
      none.hidden = !isEmpty || lookup.isLoading || Boolean(lookup.error);
      end.update({ isEmpty });
    },
    load,
    onEvent: ({ kind, text }) => (kind === 'join' || kind === 'leave') && text?.includes(':') && load(),
  };
}

/**
 * @param {Face} face
 * @param {() => Promise<void>} revoke
 * @param {() => void} renew
 */
function row({ bot, name, picture, creator, canRevoke, canRenew }, revoke, renew) {
  const label = bot.shared ? t('Remove') : t('Revoke');
  const revoked = bot.access === 'write'
    ? t('Its URL will stop working, and its messages will stay. This can’t be undone.')
    : t('Its token will stop working, and its messages will stay. This can’t be undone.');
  const consequence = bot.shared ? t('It will lose access to this room, and keep working in others.') : revoked;
  const question = bot.shared ? t('Remove {name}?', { name }) : t('Revoke {name}?', { name });
  const fullLabel = bot.shared ? t('Remove {name}', { name }) : t('Revoke {name}', { name });
  const onclick = () => confirm(question, [consequence], label, revoke);
  const date = when(bot.created);
  const created = creator
    ? rich('Created by {name} · {date}', { name: h('bdi', {}, creator), date })
    : t('Created by you · {date}', { date });
  return h('li', {},
    avatar(bot.user, 'room', '', { name, picture }),
    h('span', { class: 'member' },
      h('strong', {}, h('bdi', {}, name)),
      h('span', { class: 'meta' }, describeAccess(bot)),
      h('span', { class: 'meta' }, h('span', {}, created))),
    canRenew
      && h('button', { class: 'link', type: 'button', 'aria-label': t('New token: {name}', { name }), onclick: renew },
        t('New token')),
    canRevoke
      && h('button', { class: 'link danger', type: 'button', 'aria-label': fullLabel, onclick }, label));
}

/**
 * Returns what a bot is and can do.
 * @param {Bot} bot
 */
export const describeAccess = (bot) => KINDS[bot.access ?? 'both'] + (bot.suspended ? ` · ${t('Suspended')}` : '');

/**
 * Asks whether to give one of the user's suspended bots a new token, and shows it.
 * @param {Client} client
 * @param {Bot} bot
 * @param {(renewed: Bot) => void} onRenewed
 */
export function renewToken(client, { name }, onRenewed) {
  const box = dialog(t('Resume {name}?', { name }), form(t('Create token'), async () => {
    const { token, ...bot } = await client.request({ t: 'renew_bot', name });
    box.close();
    onRenewed(bot);
    if (bot.access === 'write' && bot.convs?.length === 1) revealWebhook(t('Webhook resumed'), bot.convs[0], token);
    else {
      reveal(t('Bot resumed'), t('Token'), token, t('Anyone who has it can act as this bot.'),
        `curl -H 'Authorization: Bearer ${token}' '${location.origin}/v1/conversations'`);
    }
  }, h('p', {}, t('It will work again in its rooms, once you switch its service to the new token or URL.'))));
}

/**
 * @param {string} title
 * @param {string} conv
 * @param {string} token
 */
function revealWebhook(title, conv, token) {
  const url = `${location.origin}/v1/hooks/${conv}/${token}`;
  reveal(title, t('Webhook URL'), url, t('Anyone who has it can post in this room.'), `curl -d ${EXAMPLE} '${url}'`);
}

/**
 * @param {Client} client
 * @param {string} conv
 * @param {() => void} onCreated
 */
function addWebhook(client, conv, onCreated) {
  askForName(t('Add a webhook'), [], async (name) => {
    const token = await createBot(client, conv, name, 'write');
    onCreated();
    return () => revealWebhook(t('Webhook created'), conv, token);
  });
}

/**
 * @param {Client} client
 * @param {string} conv
 * @param {() => void} onCreated
 */
function addBot(client, conv, onCreated) {
  const access = select(t('Access'), t('Reading includes the room’s history.'),
    [['', t('Read and post')], ['read', t('Read only')]]);
  askForName(t('Add a bot'), [access.el], async (name) => {
    const isReadOnly = access.input.value === 'read';
    const token = await createBot(client, conv, name, isReadOnly ? 'read' : undefined);
    const options = `-H 'Authorization: Bearer ${token}'${isReadOnly ? '' : ` -d ${EXAMPLE}`}`;
    onCreated();
    return () => reveal(t('Bot created'), t('Token'), token,
      isReadOnly ? t('Anyone who has it can read this room.') : t('Anyone who has it can read and post in this room.'),
      `curl ${options} '${location.origin}/v1/conversations/${conv}/messages'`);
  });
}

/**
 * @param {string} title
 * @param {HTMLElement[]} fields those below the name
 * @param {(name: string) => Promise<() => void>} create resolves with what follows the dialog
 */
function askForName(title, fields, create) {
  const name = field(t('Name'), t('Shown on its messages.'), { autofocus: true, dir: 'auto', maxlength: 64 });
  const box = dialog(title, form(t('Create'), async () => {
    const entered = name.input.value.trim();
    if (!entered) throw new Error(t('Enter a name.'));
    const next = await create(entered);
    box.close();
    next();
  }, name.el, ...fields, h('p', { class: 'hint' }, t('It stops working if you leave this room.'))));
}

/**
 * Shows a secret that the server doesn't keep.
 * @param {string} title
 * @param {string} label
 * @param {string} secret
 * @param {string} warning
 * @param {string} example a command that uses it
 */
function reveal(title, label, secret, warning, example) {
  const status = h('p', { class: 'hint', role: 'status' });
  const { el, input } = field(label, `${t('Copy it now, because it won’t be shown again.')} ${warning}`, {
    value: secret, readonly: true, dir: 'ltr', onfocus: () => input.select(),
  });
  const onclick = async () => setText(status, await copy(secret));
  const box = dialog(title, el,
    h('div', { class: 'field' }, h('h3', {}, t('Try it')), h('pre', { class: 'example', dir: 'ltr' }, example)),
    h('div', { class: 'secret-actions' }, status,
      h('button', { class: 'secondary', type: 'button', onclick: () => box.close() }, t('Done')),
      h('button', { class: 'primary', type: 'button', autofocus: true, onclick }, t('Copy'))));
  box.addEventListener('click', (/** @type {Event} */ event) => { // a stray click beside the dialog must not lose it
    if (event.target === box) event.stopImmediatePropagation();
  }, { capture: true });
}
