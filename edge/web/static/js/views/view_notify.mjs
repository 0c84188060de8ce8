// Which messages of a conversation notify the user.

import { t } from '../shared/i18n.mjs';
import { menu } from './view_dialog.mjs';

export const LEVELS = { all: t('All messages'), mentions: t('Mentions only'), none: t('Nothing') };
const DEFAULTS = {
  all: t('Use my default (all messages)'),
  mentions: t('Use my default (mentions only)'),
  none: t('Use my default (nothing)'),
};

// chooseLevel asks which messages of c notify.
export function chooseLevel(client, c, beside) {
  const { notify } = client;
  const current = notify.settings?.convs[c.id] ?? 'default';
  const choose = (level) => notify.change({ conv: c.id, level }).catch((error) => client.on.notice(error.message));
  const levels = { default: DEFAULTS[notify.general(c)], ...LEVELS };
  const entries = Object.entries(levels).map(([level, label]) =>
    (level === current ? ['check', label, () => choose(level), 'chosen'] : ['', label, () => choose(level)]));
  menu(beside, { name: t('Notifications'), groups: [entries] });
}
