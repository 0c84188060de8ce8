// Which messages of a conversation notify the user.

import { menu } from './view_dialog.mjs';

export const LEVELS = { all: 'All messages', mentions: 'Mentions only', none: 'Nothing' };

// chooseLevel asks which messages of c notify. A server without notifications leaves the choice between all and mentions to this browser.
export function chooseLevel(client, c, beside) {
  const { notify } = client;
  if (!notify.settings) {
    notify.mute(c, !notify.isMuted(c));
    return;
  }
  const current = notify.settings.convs[c.id] ?? 'default';
  const choose = (level) => notify.change({ conv: c.id, level }).catch((error) => client.on.notice(error.message));
  const levels = { default: `Use my default (${LEVELS[notify.general(c)].toLowerCase()})`, ...LEVELS };
  const entries = Object.entries(levels).map(([level, label]) =>
    (level === current ? ['check', label, () => choose(level), 'chosen'] : ['', label, () => choose(level)]));
  menu(beside, { name: 'Notifications', groups: [entries] });
}
