// Where scenes begin.

import { anyRoom } from './picks.mjs';

/** Opens a room, checks it, and returns its model. */
export async function enterRoom(s) {
  const conv = anyRoom(s);
  if (s.tab.c?.id !== conv) s.tab.open(conv);
  await s.check();
  if (s.tab.c?.id === conv) return s.account.rooms.get(conv);

  s.tab.open(conv); // a new tab didn't know it yet
  await s.check();
  return s.account.rooms.get(conv);
}

/** Opens a message in a new page that has stored nothing of its conversation, and checks it. */
export async function reloadAt(s, conv, id) {
  s.browser.archive.delete(conv);
  await s.reload();
  await s.settle();
  s.tab.open(conv, id);
  await s.check();
}

/** Closes all tabs but the one in front. */
export function closeOtherTabs(s) {
  for (const tab of s.tabs.splice(1)) tab.close();
}
