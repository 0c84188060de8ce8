// Steps in which something fails for good. The user must be told, lose nothing, and be able to go on.

import { MOST as MOST_FILES } from '../../static/js/state/files.mjs';
import { includes, isSentence } from './compare.mjs';
import { anyRow, EMOJI } from './picks.mjs';
import { closeOtherTabs, enterRoom } from './places.mjs';
import { ME, OWNER } from './scenario.mjs';

/** Has the node fail all reads. Each view must say so without asking again, and load when the user retries. */
async function failedReads(s) {
  const { info: { id: conv }, standing } = await enterRoom(s);
  const root = standing.findLast((message) => message.root)?.root;
  s.tab.open(undefined);
  s.browser.archive.delete(conv);
  s.tabs.shift().close();
  await s.openTab();
  await s.settle();

  const { tab } = s;
  const { client, directory } = tab;
  s.hadFaults = true;
  s.network.failure = 'internal';
  tab.open(conv);
  if (root) tab.openThread(root);
  client.search.look('w');
  directory.search('');
  await s.world.pass(3000);

  const views = { room: tab.c, search: client.search, directory, ...(root && { thread: client.thread }) };
  for (const [name, { error }] of Object.entries(views)) s.report(isSentence(`error of the ${name}`, error));
  s.expect('failed search', client.search.state, 'failed');
  const { outcome } = await s.world.until(client.pages.locate(tab.c, standing[0]?.id ?? 'aa/1'));
  s.expect('failed jump', outcome, 'failed');

  s.network.failure = '';
  client.search.retry();
  await s.world.until(directory.refresh());
  tab.open(conv);
  if (root) tab.openThread(root);
  await s.check();
  s.expect('errors after a retry', [client.search.error, client.search.state, directory.error], ['', '', '']);
  client.search.look('');
  directory.search(null);
  tab.draw();
}

/** Has the user write offline to a room from which she is removed. The next page must still show what she wrote. */
async function stranded(s) {
  closeOtherTabs(s);
  const [owner, name, text] = [s.sessions.get(OWNER), s.newWord(), s.newWord()];
  const conv = await s.create(owner, { kind: 'room', name, key: name, members: [ME] });
  await s.check();
  s.setOnline(false);
  s.tab.client.send(conv, { text });
  await s.ask(owner, { t: 'remove', conv, users: [ME] });
  await s.world.pass(500);

  s.sent.delete(conv);
  s.browser.archive.delete(conv);
  await s.reload();
  await s.settle();
  const { client, notices } = s.tab;
  s.expect('stranded', client.outbox.of(conv).map((item) => [item.text, item.state]), [[text, 'failed']]);
  s.expect('listed', client.list().filter(({ id }) => id === conv).map(({ member }) => member), [false]);
  s.report(includes('toast', notices.pop(), 'wasn’t sent'));

  client.discard(client.outbox.of(conv)[0].key);
  s.tab.open(s.pick(s.rooms));
}

/** Has the user forward a message whose original is unavailable. It must wait, let others pass, and be cancelable. */
async function awaitedForward(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const [item, { client, c }] = [anyRow(s), s.tab];
  if (!canPost || !item || item.files) return;

  s.hadFaults = true;
  s.network.lacksOld = true;
  const forward = () => s.world.until(client.forward(c, item, conv));
  const [kept, canceled] = [await forward(), await forward()];
  await s.world.pass(1000);
  client.send(conv, { text: s.newWord() });
  await s.world.pass(4000);
  const waiting = client.outbox.items.map(({ key, state }) => [key, state]);
  s.expect('waiting', waiting, [[kept.key, 'queued'], [canceled.key, 'queued']]);

  client.forwards.cancel(canceled.key);
  s.written.push({ conv, key: kept.key, fields: { text: item.text }, mayFail: true, mayWait: true });
  await s.check();
  s.expect('canceled', s.account.rooms.get(conv).events.filter(({ key }) => key === canceled.key), []);
  s.expect('toasts', s.tab.notices, []);
}

/** Has the user delete something offline that her other device deletes too, before she loses the right to post. */
async function repeatedDeletion(s) {
  const { info: { id: conv }, canPost, isOwned } = await enterRoom(s);
  const send = (fields) => s.world.until(s.send(s.device, conv, fields));
  const message = canPost && !isOwned && await send({ text: s.newWord() });
  if (!message) return;

  const reaction = await send({ kind: 'reaction', text: EMOJI[0], ref: message });
  await s.world.until(s.tab.toEnd(false));
  await s.check();
  s.setOnline(false);
  for (const ref of [reaction, message]) {
    s.tab.client.send(conv, { kind: 'delete', ref });
    await send({ kind: 'delete', ref });
  }

  const configure = (announcement) => s.ask(s.sessions.get(OWNER), { t: 'configure', conv, announcement });
  await configure(true);
  await s.world.pass(500);
  await s.settle();
  s.expectInTabs('repeated deletions', ({ outbox }) => outbox.items, []);
  await configure(false);
  await s.check();
}

/** Has the user attach files that the server wouldn't take. Each must be refused at once, with the reason. */
function refusedFiles(s) {
  const { files } = s.tab.client;
  const [conv, draft] = [s.rooms[0], `draft.${ME}/${s.rooms[0]}`];
  const cases = [
    [Array(MOST_FILES + 1).fill({ name: 'a', size: 1 }), `up to ${MOST_FILES}`],
    [[{ name: 'a', size: 1 }, { name: 'b', size: 0 }], '“b” is empty'],
    [[{ name: 'a', size: files.limit + 1 }], `too large. Choose a file under ${files.limit / 2 ** 20} MB`],
  ];

  for (const [chosen, reason] of files.limit > 0 ? cases : []) {
    let message = 'accepted';
    try {
      files.add(draft, chosen, conv);
    } catch (error) {
      ({ message } = error);
    }
    s.report(includes('refused files', message, reason));
  }
}

/** @type {import('./picks.mjs').Steps} */
export const ERRORS = {
  failedReads: [0.34, failedReads],
  stranded: [0.34, stranded],
  awaitedForward: [0.34, awaitedForward],
  repeatedDeletion: [0.34, repeatedDeletion],
  refusedFiles: [0.34, refusedFiles],
};
