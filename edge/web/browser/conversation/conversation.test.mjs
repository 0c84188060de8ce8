// Reading and writing in a conversation, against a scripted server.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, PATIENCE } from '../person.mjs';
import { idOf, room, stay, world } from '../shared.mjs';
import { PAGE } from '../world.mjs';

const alice = await stay('alice');

test('messages are shown as text, never as markup, and addresses in them are links', async () => {
  const { send } = room('Text');
  await alice.choose('Text');
  const odd = '<img src=x onerror=alert(1)> see (https://example.org/a?b=1#c), not javascript:alert(1) <b>';
  await alice.send(odd);
  await alice.receives(odd);
  send('bob', '<script>alert(1)</script>');
  await alice.receives('<script>alert(1)</script>');
  const made = await alice.page.locator('.bubble > p *').evaluateAll((all) => all.map((e) => e.outerHTML));
  assert.deepEqual(made, ['<a href="https://example.org/a?b=1#c" dir="auto" tabindex="-1" target="_blank" rel="noopener noreferrer nofollow">https://example.org/a?b=1#c</a>']);
});

test('an alert has a colored bar, buttons and a bot badge, and an edit removes its layout', async () => {
  const { send } = room('Alerts');
  await alice.choose('Alerts');
  const layout = [{ color: '#ff0000', parts: [{ role: 'title', lines: 1 }, { role: 'button', lines: 1 }] }];
  const data = btoa(JSON.stringify({ layout }));
  const alert = send('bob:alerts', '**DiskFull**\n[Silence](https://example.org/s)', { data });
  await alice.page.locator('.sender .bot-badge').waitFor(); // the message is drawn again when the profile arrives
  const bar = alice.page.locator('.attachment');
  assert.equal(await bar.evaluate((el) => getComputedStyle(el).borderLeftColor), 'rgb(255, 0, 0)');
  assert.equal(await bar.locator('.part-button a').getAttribute('href'), 'https://example.org/s');
  send('bob:alerts', 'two\nlines', { kind: 'edit', ref: idOf(alert) });
  await bar.waitFor({ state: 'detached' });
});

test('a message shows its time, and in the network view its region and delivery time', async () => {
  const { send } = room('Regions');
  const { page } = alice;
  send('bob', 'said before');
  await alice.choose('Regions');
  const meta = (text) => alice.message(text).locator('.meta').innerText();
  await alice.receives('said before');
  await alice.field.hover();
  assert.match(await meta('said before'), /^[\d:]+ [AP]M$/);
  await alice.message('said before').hover();
  assert.match(await meta('said before'), /^[\d:]+ [AP]M\s+eu-west$/, 'the pointer shows more');
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Network' }).click();
  await page.getByRole('checkbox', { name: 'Network view' }).check();
  await page.keyboard.press('Escape');
  await alice.field.hover();
  await eventually(async () => {
    send('carol', `live at ${Date.now()}`);
    const last = alice.page.locator('[data-id]').last();
    assert.match(await last.locator('.meta').innerText(), /^[\d:]+ [AP]M\s+ap-south\s+(<1 ms|[\d.]+ m?s)$/);
  });
  await alice.send('my own');
  await alice.receives('my own');
  assert.match(await meta('my own'), /^[\d:]+ [AP]M\s+us-east\s+(<1 ms|[\d.]+ m?s)$/);
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Network' }).click();
  await page.getByRole('checkbox', { name: 'Network view' }).uncheck();
  await page.keyboard.press('Escape');
});

test('scrolling back loads earlier messages without moving visible ones', async () => {
  const { send, read } = room('Past');
  const all = 320;
  for (let n = 1; n <= all; n++) send(n % 3 === 0 ? 'alice' : 'bob', `message ${n}${n % 7 === 0 ? '\nof two lines' : ''}`);
  read();
  const { page } = alice;
  await alice.choose('Past');
  await alice.receives('message 319');
  const place = (text) => alice.message(text).evaluate((row) => row.getBoundingClientRect().top);
  const stays = async (text, at, when) => {
    const now = await place(text);
    assert.ok(Math.abs(now - at) <= 1, `${text} moved from ${at} to ${now} ${when}`); // a browser scrolls by whole pixels
  };
  let arrive;
  world.gate = new Promise((resolve) => { arrive = resolve; });
  await page.locator('.scroller').evaluate((scroller) => { scroller.scrollTop = 300; });
  const before = await place('message 270');
  arrive();
  await alice.message('message 250').waitFor();
  await stays('message 270', before, 'as the page of the past arrived');
  world.gate = null;

  const { seen, rows, moved } = await page.evaluate(scrollBack, PATIENCE);
  assert.ok(seen.length > 290, `${seen.length} messages`);
  assert.deepEqual(seen, seen.map((_, i) => i + 1), 'each is there');
  assert.ok(rows < 200, `${rows} messages were in the page at once`);
  assert.deepEqual(moved, []);

  const at = await place('message 3');
  send('bob', 'said meanwhile');
  await page.locator('.jump', { hasText: '1 new message' }).waitFor();
  await stays('message 3', at, 'when a message arrived');
  await page.locator('.jump').click();
  await alice.message('said meanwhile').waitFor();
  await eventually(async () => assert.equal(await page.locator('.jump').isVisible(), false));
});

// scrollBack runs in the page. It goes to the beginning of the conversation, and returns the numbers of
// the messages that were there on the way, how many at most at once, and which were moved or out of order.
async function scrollBack(patience) {
  const scroller = document.querySelector('.scroller');
  const seen = new Set();
  const moved = [];
  let rows = 0;
  let frames = 0;
  const late = new Promise((resolve) => { setTimeout(resolve, patience, true); });
  while (scroller.scrollTop > 0 || document.querySelector('.edge').textContent === 'Loading…') {
    const all = [...document.querySelectorAll('[data-id]')];
    const numbers = all.map((row) => Number(row.querySelector('.bubble > p').textContent.split(/\s/)[1]));
    if (numbers.some((n, i) => i > 0 && n !== numbers[i - 1] + 1)) moved.push(numbers.join());
    for (const n of numbers) seen.add(n);
    rows = Math.max(rows, all.length);
    const first = all.find((row) => row.getBoundingClientRect().bottom > scroller.getBoundingClientRect().top);
    const { top } = first.getBoundingClientRect();
    const from = scroller.scrollTop;
    scroller.scrollTop -= 1000;
    const by = from - scroller.scrollTop;
    const frame = new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve)); });
    if (await Promise.race([late, frame])) {
      throw new Error(`stuck at ${from} px after ${frames} frames, with messages ${numbers[0]} to ${numbers.at(-1)}, `
        + `"${document.querySelector('.edge').textContent}", ${document.querySelector('[data-state]')?.dataset.state}`);
    }
    frames++;
    const now = first.getBoundingClientRect().top;
    if (first.isConnected && Math.abs(now - top - by) > 1) moved.push(`${first.textContent}: by ${now - top}, scrolled by ${by}`);
  }
  return { seen: [...seen].sort((a, b) => a - b), rows, moved };
}

test('a reply links to the message that it answers, however old that is', async () => {
  const { send, read } = room('Replies');
  const old = send('bob', 'the question');
  for (let n = 1; n <= 150; n++) send('bob', `message ${n}`);
  send('carol', 'the answer', { ref: idOf(old) });
  read();
  await alice.choose('Replies');
  await alice.message('the answer').locator('.quote').click();
  await eventually(async () => assert.equal(await alice.page.evaluate(() => document.activeElement.querySelector('.bubble > p')?.innerText), 'the question'));
});

test('scrolling forward from an old message shows all later ones', async () => {
  const { send, read } = room('Since');
  const old = send('bob', 'message 0');
  for (let n = 1; n <= 400; n++) send('bob', `message ${n}`);
  send('carol', 'the answer', { ref: idOf(old) });
  read();
  await alice.choose('Since');
  await alice.message('the answer').locator('.quote').click();
  await alice.message('message 0').waitFor();
  assert.deepEqual(await alice.page.evaluate(comeBack), []);
});

// comeBack runs in the page. It scrolls to the end, and returns the messages that were never there on the way. The page is drawn late, as
// on a busy machine.
async function comeBack() {
  const scroller = document.querySelector('.scroller');
  const nextFrame = window.requestAnimationFrame.bind(window);
  window.requestAnimationFrame = (draw) => setTimeout(() => nextFrame(draw), 200);
  const seen = new Set();
  for (; !seen.has('the answer'); await new Promise((resolve) => { nextFrame(() => setTimeout(resolve)); })) {
    for (const p of document.querySelectorAll('[data-id] .bubble > p')) seen.add(p.textContent);
    scroller.scrollTop += 1000;
  }
  window.requestAnimationFrame = nextFrame;
  return Array.from({ length: 401 }, (_, n) => `message ${n}`).filter((text) => !seen.has(text));
}

test('replies to a message are a thread beside the conversation, and a deleted message disappears for all members', async () => {
  const { id, send } = room('Threads');
  const { page } = alice;
  const beside = page.getByRole('complementary', { name: 'Thread' });
  const asked = send('bob', 'Which day?');
  await alice.choose('Threads');
  await alice.act('Which day?', 'Reply in thread');
  await beside.getByRole('checkbox').check(); // also send it to the room
  await page.getByRole('textbox', { name: 'Reply' }).fill('Friday');
  await page.getByRole('textbox', { name: 'Reply' }).press('Enter');
  await beside.getByText('Friday', { exact: true }).waitFor();
  send('carol', 'Friday it is', { ref: idOf(asked) });
  await beside.getByText('Friday it is').waitFor();
  await page.getByRole('button', { name: 'Close thread' }).click();
  await beside.waitFor({ state: 'hidden' });
  const replies = alice.message('Which day?').getByRole('button', { name: '2 replies' });
  await alice.field.hover();
  const place = await replies.boundingBox();
  await replies.hover();
  assert.deepEqual(await replies.boundingBox(), place, 'it stays under the pointer');
  await alice.act('Friday', 'Delete message…');
  await page.getByRole('button', { name: 'Delete' }).click();
  await alice.receives('Message deleted');
  assert.deepEqual(world.conversations.get(id).events.slice(-1).map(({ kind, from }) => [kind, from]), [['delete', 'alice']]);
});

test('an owner who isn’t on the first page of members can delete a message and ban its sender', async () => {
  const crowd = Array.from({ length: 200 }, (_, i) => `aaron${i}`);
  for (const user of crowd) world.homes[user] = 'eu-west';
  const { id } = world.create('alice', { kind: 'room', name: 'Crowded', members: ['bob', ...crowd] });
  world.send('bob', id, { text: 'Buy now' });
  await alice.choose('Crowded');
  await alice.message('Buy now').hover();
  await alice.message('Buy now').locator('.more-button').click();
  await alice.page.getByRole('menuitem', { name: 'Report message…' }).waitFor();
  const entries = await alice.page.getByRole('menuitem').allTextContents();
  await alice.page.keyboard.press('Escape');
  assert.deepEqual(entries.slice(-2), ['Ban from room…', 'Delete message…']);
});

test('a conversation opens at the first unread message, and later at the last scroll position', async () => {
  const { id, send, read } = room('Places');
  for (let n = 1; n <= 40; n++) send('bob', `message ${n}`);
  read();
  for (let n = 41; n <= 300; n++) send('bob', `message ${n}`);
  const { page } = alice;
  const top = (text) => alice.message(text).evaluate((row) => Math.round(row.getBoundingClientRect().top - row.closest('.scroller').getBoundingClientRect().top));
  await alice.choose('Places');
  await alice.receives('message 41');
  assert.ok(await top('message 41') < 120, 'at the top of the view');
  await page.locator('.jump').getByText(/^2\d\d new messages$/).waitFor();
  await alice.conv('Places').and(page.locator('.unread')).waitFor(); // what is below the view is unread
  assert.equal(world.pages.filter(({ conv }) => conv === id).length, 1);
  await page.locator('.scroller').evaluate((scroller) => { scroller.scrollTop += 2000; });
  const first = await page.waitForFunction(() => [...document.querySelectorAll('[data-id]')] // drawn in the next frame
    .find((row) => row.getBoundingClientRect().top > 60)?.querySelector('.bubble > p').textContent);
  const text = await first.jsonValue();
  const place = await top(text);
  await alice.start('bob', 'Elsewhere');
  assert.match(page.url(), /#conv=/);
  await page.goBack();
  await page.locator('.conversation-title h2', { hasText: 'Places' }).waitFor();
  assert.ok(Math.abs(await top(text) - place) <= 1, 'Back leads to the same place');
  await page.goForward();
  await page.locator('.conversation-title h2', { hasText: 'Elsewhere' }).waitFor();
  await alice.send(`see ${PAGE}/#conv=${id}&message=us-east.k3f9ab/1`);
  const link = `${PAGE}/#conv=${id}&message=${idOf(world.conversations.get(id).events[5])}`;
  await alice.send(link);
  await page.getByRole('link', { name: link }).click();
  await eventually(async () => assert.equal(await page.evaluate(() => document.activeElement.querySelector('.bubble > p')?.innerText), 'message 5'));
});

test('a link shows an old message as it is now, after two requests', async () => {
  const { id, send } = room('Payments');
  const ref = idOf(send('bob', 'Pay to account 1111'));
  for (let n = 0; n < 550; n++) {
    if (n === 250) send('bob', 'Pay to account 2222', { kind: 'edit', ref });
    send('bob', `message ${n}`);
  }
  for (let n = 0; n < 102; n++) send(n < 2 ? 'alice' : 'bob', '👍', { kind: 'reaction', ref });

  await alice.conv('Payments').getByText('message 549').waitFor({ state: 'attached' });
  await alice.page.goto(`${PAGE}/#conv=${id}&message=${ref}`);
  const row = alice.message('Pay to account 2222');
  await row.getByText('Edited').waitFor();
  assert.deepEqual(await alice.reactions('Pay to account 2222'), [['👍', 2, true]]);
  const pages = world.pages.filter(({ conv }) => conv === id);
  assert.equal(pages.length, 2);
  assert.ok(JSON.stringify(pages).length < 100_000);

  await row.getByRole('button', { name: '👍 2 reactions' }).click(); // neither of hers came with the page
  await eventually(async () => assert.deepEqual(await alice.reactions('Pay to account 2222'), [['👍', 1, false]]));

  send('bob', undefined, { kind: 'delete', ref });
  await alice.receives('Message deleted');
});

test('texts are formatted, and mentions show names', async () => {
  const { send } = room('Words');
  const { page, field } = alice;
  await alice.choose('Words');
  send('bob', '**Two** things, @alice:\n- `one`\n- two\n> and a quote\n```\nlet a = 1;\n```');
  const bubble = page.locator('.bubble').last();
  await bubble.locator('pre', { hasText: 'let a = 1;' }).waitFor();
  assert.deepEqual(await bubble.evaluate((el) => [...el.querySelectorAll('strong, ul li, ul code, blockquote, .of-me')].map((e) => `${e.localName} ${e.innerText}`)),
    ['strong Two', 'span @alice', 'li one', 'code one', 'li two', 'blockquote and a quote']);
  await alice.conv('Words').getByText('Two things, @alice: one two and a quote let a = 1;').waitFor({ state: 'attached' });
  await field.pressSequentially('thanks @b');
  await page.getByRole('option', { name: 'bob' }).waitFor();
  await field.press('Enter');
  await field.pressSequentially(':partyi');
  await page.getByRole('option', { name: 'partying face' }).waitFor();
  await field.press('Tab');
  assert.equal(await field.inputValue(), 'thanks @bob 🥳');
  await field.press('Enter');
  await alice.receives('thanks @bob 🥳');
  await field.pressSequentially('```\nlet b;\n```');
  assert.equal(await field.inputValue(), '```\nlet b;\n```', 'Enter sends nothing within a code block');
  await alice.send('and @c');
  await alice.receives('and @c');
  assert.equal(await page.getByRole('listbox').isVisible(), false);

  send('bob', '24. C:\\Users\\dana\\.ssh\n31. 詳細はwww.example.org/aを参照\n```sh\nls\n```');
  await bubble.locator('pre .language', { hasText: 'sh' }).waitFor();
  assert.deepEqual(await bubble.locator('li').evaluateAll((all) => all.map((li) => `${li.value} ${li.innerText}`)),
    ['24 C:\\Users\\dana\\.ssh', '31 詳細はwww.example.org/aを参照']);
  assert.equal(await bubble.getByRole('link').getAttribute('href'), 'https://www.example.org/a');
});

test('Enter and Escape do nothing while an input method is composing', async () => {
  room('Input');
  const { page, field } = alice;
  await alice.choose('Input');
  for (const input of [field, page.getByRole('searchbox').first()]) {
    await input.fill('にほん');
    for (const key of ['Enter', 'Escape']) {
      await input.dispatchEvent('keydown', { key, isComposing: true });
      await input.dispatchEvent('keydown', { key, keyCode: 229 }); // Safari, after compositionend
    }
    assert.equal(await input.inputValue(), 'にほん');
    await input.fill('');
  }
});

test('any emoji can be a reaction', async () => {
  const { send } = room('Emoji');
  const { page } = alice;
  send('bob', 'we are live');
  await alice.choose('Emoji');
  await alice.act('we are live', 'Add reaction');
  await page.getByRole('button', { name: 'grinning face', exact: true }).waitFor();
  await page.getByRole('searchbox', { name: 'Search emoji' }).fill('rocket');
  await page.keyboard.press('Enter');
  await eventually(async () => assert.deepEqual(await alice.reactions('we are live'), [['🚀', 1, true]]));
});

test('the pointer reacts, replies and opens the thread with one click, and the menu leads to a direct conversation', async () => {
  const { send } = room('Pointer');
  const { page } = alice;
  send('bob', 'shall we begin?');
  await alice.choose('Pointer');
  await alice.message('shall we begin?').hover();
  await page.getByTitle('React with 👍').click();
  await eventually(async () => assert.deepEqual(await alice.reactions('shall we begin?'), [['👍', 1, true]]));
  await alice.message('shall we begin?').hover();
  await page.locator('.pointer-actions').getByTitle('Reply', { exact: true }).click();
  assert.equal(await page.locator('.about').innerText(), 'Replying to bob: shall we begin?');
  await alice.send('yes');
  await alice.message('shall we begin?').hover();
  await page.locator('.pointer-actions').getByTitle('Reply in thread').click();
  await page.getByRole('complementary', { name: 'Thread' }).getByText('1 reply').waitFor();
  await page.getByRole('button', { name: 'Close thread' }).click();
  await alice.act('shall we begin?', 'Message bob');
  await page.locator('.conversation-title h2', { hasText: /^bob$/ }).waitFor();
});

test('a draft keeps no text of the deleted message that it replies to', async () => {
  const { send } = room('Secrets');
  const { page } = alice;
  await alice.choose('Secrets');
  const secret = send('bob', 'the code is 1234');
  await alice.act('the code is 1234', 'Reply');
  await page.locator('.about', { hasText: 'Replying to bob: the code is 1234' }).waitFor();
  assert.doesNotMatch(await page.evaluate(() => Object.entries(localStorage).filter(([key]) => key.includes('draft.')).join()), /1234/);

  send('bob', '', { kind: 'delete', ref: idOf(secret) });
  await page.locator('.about', { hasText: 'Replying to bob: Message deleted' }).waitFor();
  await page.locator('.about').getByRole('button', { name: 'Cancel' }).click();
});

test('shortcuts and a pasted address format the selected text', async () => {
  room('Marks');
  const { page, field } = alice;
  await alice.choose('Marks');
  await field.fill('see the plan');
  const select = () => field.evaluate((el) => el.setSelectionRange(el.value.indexOf('plan'), el.value.indexOf('plan') + 4));
  await select();
  await field.press('Control+b');
  assert.equal(await field.inputValue(), 'see the **plan**');
  await field.press('Control+z');
  assert.equal(await field.inputValue(), 'see the plan');
  await select();
  await field.evaluate((el) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', 'https://example.org/plan');
    el.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
  });
  assert.equal(await field.inputValue(), 'see the [plan](https://example.org/plan)');
  await field.press('Enter');
  assert.equal(await page.getByRole('link', { name: 'plan' }).getAttribute('href'), 'https://example.org/plan');
});

test('a room has a topic and pinned messages, and a message can be forwarded', async () => {
  const { send, read } = room('Plans');
  room('Press');
  send('bob', 'the plan');
  for (let n = 1; n <= 30; n++) send('carol', `message ${n}`);
  read();
  const { page } = alice;
  await alice.choose('Plans');
  await alice.editRoom('Topic', '<b>All</b> plans');
  await page.locator('.conversation-title .topic', { hasText: '<b>All</b> plans' }).waitFor();

  await page.locator('.scroller').evaluate((scroller) => { scroller.scrollTop = 0; });
  await alice.act('the plan', 'Pin message');
  await alice.act('message 2', 'Pin message');
  await page.getByRole('button', { name: 'Jump to latest' }).click();
  await page.getByRole('button', { name: 'Pinned messages' }).click();
  const pinned = alice.panel;
  await eventually(async () => assert.deepEqual(await pinned.locator('.excerpt').allTextContents(), ['message 2', 'the plan']));
  await pinned.getByRole('button', { name: 'Unpin message from carol' }).click();
  await eventually(async () => assert.deepEqual(await pinned.locator('.excerpt').allTextContents(), ['the plan']));
  await pinned.getByRole('button', { name: /the plan/ }).click();
  await page.locator('.flash', { hasText: 'the plan' }).waitFor();

  await alice.act('the plan', 'Forward…');
  await page.getByRole('searchbox', { name: 'To' }).fill('press');
  await page.getByRole('button', { name: 'Send to Press' }).click();
  await page.keyboard.press('Escape');
  await alice.choose('Press');
  await alice.message('the plan').getByText('Forwarded from bob').waitFor();
});

test('a draft is kept while a message is edited', async () => {
  room('Drafts');
  const { field } = alice;
  await alice.choose('Drafts');
  await alice.send('a slip of the pne');
  await alice.receives('a slip of the pne');
  await field.fill('half a thought');
  await alice.act('a slip of the pne', 'Edit message');
  assert.equal(await field.inputValue(), 'a slip of the pne');
  await alice.send('a slip of the pen');
  await alice.receives('a slip of the pen');
  assert.equal(await field.inputValue(), 'half a thought');
  await field.fill('');
  await field.press('ArrowUp');
  assert.equal(await field.inputValue(), 'a slip of the pen');
  await field.press('Escape');
});

test('long texts, right-to-left texts and emoji do not break the layout', async () => {
  const { id, send } = room('שלום');
  const { page } = alice;
  const one = send('bob', 'שלום לכולם');
  for (const text of ['❤', '❤️', 'w'.repeat(16_000)]) world.send(text === '❤' ? 'bob' : 'carol', id, { kind: 'reaction', ref: idOf(one), text });
  await alice.choose('שלום');
  await eventually(async () => assert.deepEqual((await alice.reactions('שלום לכולם')).map(([text, n]) => [text, n]), [['❤️', 2], [`${'w'.repeat(24)}…`, 1]]));
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth && document.querySelector('.scroller').scrollWidth <= document.querySelector('.scroller').clientWidth), true);
  await alice.field.fill('مرحبا');
  assert.equal(await alice.field.evaluate((field) => getComputedStyle(field).direction), 'rtl');
  await alice.field.fill('ä'.repeat(9000)); // as it is pasted: nothing of it is cut
  assert.equal((await alice.field.inputValue()).length, 9000);
  await page.getByText('This message is too long. Shorten it by 808 characters.').waitFor();
  await alice.field.fill('');
});

test('new messages do not move a message whose menu is open', async () => {
  const { send, read } = room('Menu');
  for (let n = 1; n <= 30; n++) send('bob', `message ${n}`);
  read();
  const { page } = alice;
  await alice.choose('Menu');
  await alice.receives('message 30');
  await alice.message('message 29').hover();
  await alice.message('message 29').locator('.more-button').click();
  const place = () => alice.message('message 29').evaluate((row) => Math.round(row.getBoundingClientRect().top));
  const at = await place();
  for (let n = 31; n <= 36; n++) send('bob', `message ${n}`);
  await alice.message('message 36').waitFor({ state: 'attached' });
  assert.equal(await place(), at);
  await page.keyboard.press('Escape');
  await eventually(async () => assert.ok(await place() < at, 'after it, the page follows again'));
});

test('a removed member is informed, and can still read and copy messages', async () => {
  const { id, send } = room('Removed');
  send('bob', 'a message');
  await alice.choose('Removed');
  await alice.field.fill('half a word');
  world.remove('bob', id, ['alice']);
  await eventually(async () => assert.equal(await alice.field.isDisabled(), true));
  assert.equal(await alice.field.inputValue(), 'half a word');
  await alice.receives('a message');
  await alice.conv('Removed').getByText('You’re no longer a member').waitFor();
});
