// The dialog that forwards a message to other conversations.

import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { authorOf, plain } from '../shared/markdown.mjs';
import { contentOf } from '../state/items.mjs';
import { dialog, field } from './view_dialog.mjs';

const MOST = 50; // conversations listed

export function forward(client, c, item) {
  const sent = new Set(); // conversations to which it was forwarded
  const order = new Map(); // id of each conversation -> its place, which stays while the dialog is open
  const problem = h('p', { class: 'problem', role: 'alert' });
  const none = h('p', { class: 'hint', role: 'status' });
  const search = field('To', '', { type: 'search', autofocus: true, placeholder: 'Search conversations', dir: 'auto', oninput: () => update() });
  const list = h('ul', { class: 'members targets' });
  const send = (id) => {
    if (sent.has(id)) return;
    setText(problem, '');
    try {
      client.forward(c, item, id);
      sent.add(id);
    } catch (error) {
      setText(problem, error.message);
    }
    update();
  };
  const rows = new Rows(list, {
    face: (to) => {
      const other = to.other(client.me)?.user;
      return { key: to.id, title: client.title(to), user: other ?? to.title(client.me), direct: to.direct, picture: other ? client.profiles.of(other).picture : '', isSent: sent.has(to.id) };
    },
    make: ({ key, title, user, direct, picture, isSent }) => h('li', {}, avatar(user, direct ? 'person' : 'room', '', { name: title, picture }),
      h('strong', { class: 'member' }, h('bdi', {}, title)),
      h('button', { class: 'link', type: 'button', 'aria-disabled': String(isSent), 'aria-label': isSent ? `Sent to ${title}` : `Send to ${title}`, onclick: () => send(key) }, isSent ? 'Sent' : 'Send')),
  });
  const update = () => {
    const words = search.input.value.toLowerCase().split(/\s+/).filter(Boolean);
    const found = client.list().filter((to) => {
      const names = `${client.title(to)}\n${to.title(client.me)}`.toLowerCase();
      return to.canPost && !to.blocked && (!c.zone || to.zone === c.zone) && words.every((word) => names.includes(word));
    });
    for (const to of client.list()) if (!order.has(to.id)) order.set(to.id, order.size);
    found.sort((a, b) => order.get(a.id) - order.get(b.id));
    rows.update(found.slice(0, MOST));
    setText(none, found.length === 0 ? 'No conversations found' : found.length > MOST ? 'Search to see more conversations.' : '');
  };
  const preview = item.text ? plain(item.text, authorOf(item)) : contentOf(item.event);
  const box = dialog('Forward message', h('p', { class: 'quoted', dir: 'auto' }, preview),
    c.zone && h('p', { class: 'hint' }, `This message can only be forwarded to rooms stored in ${c.zone}.`),
    item.files && h('p', { class: 'hint' }, 'Attachments may become unavailable if the original message is deleted.'), search.el, list, none, problem);
  update();
  client.directory.listAll().then(() => { if (box.isConnected) update(); });
}
