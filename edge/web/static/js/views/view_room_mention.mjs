// The question before a message that notifies everyone in a large room. It isn't downloaded on demand like other
// dialogs, or the user could type on between Enter and the question.

import { h } from '../shared/dom.mjs';
import { dialog, form } from './view_dialog.mjs';

/**
 * @param {import('../state/client.mjs').Client} client
 * @param {import('../state/conversation.mjs').Conversation} c
 * @param {() => void} send
 */
export function confirmRoomMention(client, c, send) {
  const box = dialog(`Notify all ${c.count.toLocaleString()} members?`,
    h('p', { tabindex: -1, autofocus: true }, // on a button, a space would answer the question
      'Everyone in ', h('bdi', {}, client.title(c)), ' will be notified, including people who are offline. ',
      'To reach only those who are active now, use @here.'),
    form('Send to everyone', () => {
      box.close();
      send();
    }));
}
