// The question before a message that notifies everyone in a large room. It isn't downloaded on demand like other
// dialogs, or the user could type on between Enter and the question.

import { h } from '../shared/dom.mjs';
import { plural, rich, t } from '../shared/i18n.mjs';
import { dialog, form } from './view_dialog.mjs';

/**
 * @param {import('../state/client.mjs').Client} client
 * @param {import('../state/conversation.mjs').Conversation} c
 * @param {() => void} send
 */
export function confirmRoomMention(client, c, send) {
  const box = dialog(plural(c.count, 'Notify {count} member?', 'Notify all {count} members?'),
    h('p', { tabindex: -1, autofocus: true }, // on a button, a space would answer the question
      rich('Everyone in {room} will be notified, including people who are offline.',
        { room: h('bdi', {}, client.title(c)) }), ' ',
      t('To reach only those who are active now, use @here.')),
    form(t('Send to everyone'), () => {
      box.close();
      send();
    }));
}
