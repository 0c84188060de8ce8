// The console's form for the team's name and logo.

import { pictureField } from '../settings/picture.mjs';
import { h } from '../shared/dom.mjs';
import { loadTeam } from '../views/view_brand.mjs';
import { form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';

/** @type {import('./console.mjs').Section} */
export const teamSection = {
  id: 'team',
  title: 'Team',
  icon: 'star',
  about: 'Your team’s name and logo appear in the sidebar, and to anyone who opens the sign-in page.',
  render(admin) {
    const el = h('div', { class: 'card team-card' });
    loadTeam(admin.client.store).then(({ name: known = '', logo: picture }) => {
      const name = field('Team name', 'Leave blank to show “Parley”.', { value: known, maxlength: 40, dir: 'auto' });
      const logo = pictureField('logo', { id: 'team', name: known || 'Parley', picture });
      el.append(form('Save', async () => {
        const typed = name.input.value.trim();
        // An untouched field isn't sent, so that it can't undo another administrator's change.
        const change = { name: typed === known ? undefined : typed, logo: logo.chosen };
        if (change.name !== undefined || change.logo !== undefined) await admin.send('team/set', change);
        known = typed;
        await loadTeam(admin.client.store);
        admin.notify('Saved. Others will see the change when they next open Parley.');
      }, name.el, ...logo.parts));
    });
    return el;
  },
};
