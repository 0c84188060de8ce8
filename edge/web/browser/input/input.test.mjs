// What typing, clicking and doing nothing lead to. The server is scripted, and its frames take 300 ms.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { idOf } from '../../../client/js/order.mjs';
import { eventually, launch, PHONE } from '../person.mjs';
import { Threaded } from '../threads/threaded.mjs';
import { enter } from '../world.mjs';

const DELAY = 300; // ms
const QUESTION = 'May I drop the old database?';

class Distant extends Threaded {
  /** The frames that pages have sent. */
  received = [];
  /** A promise that frames to pages wait for. */
  held = Promise.resolve();

  connect({ send, ...options }) {
    const delayed = (frame) => setTimeout(() => this.held.then(() => send(frame)), DELAY);
    const session = super.connect({ ...options, send: delayed });
    const receive = (frame) => {
      this.received.push(frame);
      session.receive(frame);
    };
    return { ...session, receive };
  }

  /** Holds back all frames to pages while a function runs. */
  async holding(f) {
    let release;
    this.held = new Promise((resolve) => { release = resolve; });
    await f().finally(release);
  }
}

const browser = await launch();
after(() => browser.close());

/** Opens alice's page at a room in which bob has asked a question. */
async function start(t, { members = ['bob'], ...options } = {}) {
  const world = new Distant({ alice: 'us-east', ...Object.fromEntries(members.map((user) => [user, 'eu-west'])) });
  const { id } = world.create('alice', { kind: 'room', name: 'Launch', members });
  const send = (from, text, more) => world.send(from, id, { text, ...more });
  const root = idOf(send('bob', QUESTION));
  const alice = await enter(browser, world, 'alice', { viewport: { width: 1280, height: 820 }, ...options });
  t.after(async () => {
    await alice.leave();
    await alice.context.close();
  });
  await alice.choose('Launch');
  await alice.receives(QUESTION);

  const { page, field } = alice;
  const devtools = await alice.context.newCDPSession(page);
  return {
    world, send, root, alice, page, field, keyboard: page.keyboard,
    textOf: (text) => alice.message(text).locator('.bubble > p'),
    /** Presses a key of any layout. */
    press: (key, code, more) => devtools.send('Input.dispatchKeyEvent', { type: 'keyDown', key, code, ...more }),
  };
}

const CTRL = { modifiers: 2 };
const hasFocus = (locator) => locator.evaluate((el) => el === document.activeElement);

test('shortcuts work in any layout, and with Caps Lock', async (t) => {
  const { page, field, press } = await start(t);
  for (const [layout, key, code, isSearch] of [
    ['Caps Lock', 'K', 'KeyK', true],
    ['Russian', 'л', 'KeyK', true],
    ['Dvorak', 'k', 'KeyV', true],
    ['Dvorak', 't', 'KeyK', false],
  ]) {
    await field.focus();
    await press(key, code, CTRL);
    assert.equal(await hasFocus(page.locator('.search input')), isSearch, `${layout} ${key}`);
  }

  await press('и', 'KeyB', CTRL);
  assert.equal(await field.inputValue(), '****');
  await press('.', 'Slash', CTRL);
  await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).waitFor();
});

test('typing after a click on a message goes to its composer', async (t) => {
  const { world, alice, page, field, keyboard, textOf, press } = await start(t);
  for (const [clicked, typed] of [[QUESTION, 'no way'], ['no way', 'even 500']]) {
    await textOf(clicked).click();
    await keyboard.type(typed);
    assert.equal(await field.inputValue(), typed);
    await keyboard.press('Enter');
    await alice.receives(typed);
  }

  await textOf('even 500').dblclick({ position: { x: 8, y: 8 } });
  await keyboard.press('Control+c');
  await keyboard.press('Control+v');
  const altGr = () => press('€', 'KeyE', { modifiers: 3 });
  for (const type of [() => keyboard.type(' so'), () => keyboard.press('Enter'), () => press('Dead', 'Equal'), altGr]) {
    await textOf(QUESTION).click();
    await type();
    assert.ok(await hasFocus(field), String(type));
  }
  assert.equal(await field.inputValue(), 'even so');

  await textOf('no way').click();
  await keyboard.press('ArrowUp');
  await press('е', 'KeyT');
  const reply = page.getByRole('textbox', { name: 'Reply' });
  await page.locator('.thread').getByText(QUESTION).click();
  await keyboard.type('really');
  assert.equal(await reply.inputValue(), 'really');
  await textOf(QUESTION).first().click();
  await keyboard.type('rry');
  assert.equal(await field.inputValue(), 'even sorry', 'a click ends the navigation');
  assert.equal(world.received.filter((frame) => frame.t === 'send').length, 2);

  await press('Process', 'KeyN', { windowsVirtualKeyCode: 229 });
  await textOf('no way').click();
  assert.ok(await hasFocus(field), 'an input method needs the focus before its first key');
});

const CROWD = ['aaron', 'bob', ...Array.from({ length: 250 }, (_, i) => `member${i}`), 'tom', 'tomas'];

test('a stale suggestion can’t be taken, and a completion can be undone', async (t) => {
  const { world, alice, page, field, keyboard } = await start(t, { members: CROWD });
  const offers = (name) => page.getByRole('option', { name, exact: true }).waitFor();
  await eventually(async () => { // the members are still on their way
    await field.fill('thanks @');
    assert.ok(await page.getByRole('option', { name: 'aaron' }).isVisible());
  });
  await world.holding(async () => {
    await keyboard.type('tom');
    await keyboard.press('Tab');
    assert.equal(await field.inputValue(), 'thanks @tom');
    await keyboard.press('Enter');
  });
  await alice.receives('thanks @tom');
  assert.deepEqual(world.received.find((frame) => frame.t === 'send').mentions, ['tom']);

  await keyboard.type('ask @aa');
  await offers('aaron');
  await keyboard.press('Tab');
  assert.equal(await field.inputValue(), 'ask @aaron ');
  await keyboard.press('Control+z');
  assert.equal(await field.inputValue(), 'ask @aa');

  await field.fill('other words @aa');
  await offers('aaron');
  await field.evaluate((el) => el.setSelectionRange(5, 5));
  await keyboard.press('Tab');
  assert.equal(await field.inputValue(), 'other words @aa');
});

test('Enter in the room browser doesn’t lead to a room of an earlier query', async (t) => {
  const { world, page, keyboard } = await start(t);
  world.create('bob', { kind: 'room', name: 'Art', public: true });
  await page.getByRole('button', { name: 'Browse rooms' }).click();
  const join = page.getByRole('button', { name: 'Join Art' });
  await join.waitFor();
  await world.holding(async () => {
    await keyboard.type('zoo\n');
    assert.equal(await hasFocus(join), false);
  });
});

test('in a large room, a whole username isn’t completed to a longer one', async (t) => {
  const { page, keyboard } = await start(t, { members: CROWD });
  await keyboard.type('@Tom');
  await page.getByRole('option', { name: 'tomas' }).waitFor();
  assert.deepEqual(await page.getByRole('option').allTextContents(), ['tom', 'tomas']);
});

test('after ten minutes without input, the user is away, and new messages stay unread and alert', async (t) => {
  const routes = (page) => page.clock.install();
  const { world, send, root, alice, page } = await start(t, { routes });
  await page.evaluate(() => {
    localStorage.setItem('parley.notify', 'on');
    window.alerts = [];
    window.Notification = class {
      static permission = 'granted';

      constructor(_, { body }) { window.alerts.push(body); }
    };
  });
  await alice.act(QUESTION, 'Reply in thread');
  await page.locator('.thread').getByText(QUESTION).waitFor();
  const isAway = () => Boolean(world.received.findLast((frame) => frame.t === 'ping').away);
  const marked = (type) => world.received.filter((frame) => frame.t === type).map(({ upto }) => upto).join();
  const isRead = (type, { origin, seq }) => marked(type).includes(`${origin}:${seq}`);
  assert.equal(isAway(), false);

  await page.clock.setSystemTime(Date.now() + 601_000);
  const reply = send('bob', 'well, @alice?', { ref: root, in_thread: true, mentions: ['alice'] });
  await page.waitForFunction(() => window.alerts.length === 1);
  await page.waitForFunction(() => document.title.startsWith('(1)'));
  await eventually(async () => assert.deepEqual((await page.evaluate(() => navigator.locks.query())).held
    .filter(({ name }) => name.startsWith('parley.alert')), [])); // until then, a room doesn't alert again
  const message = send('bob', 'hello, @alice?', { mentions: ['alice'] });
  await page.waitForFunction(() => window.alerts.length === 2);
  await eventually(async () => {
    await page.clock.fastForward(500); // to the next ping
    assert.ok(isAway());
  });
  assert.deepEqual([isRead('mark', message), isRead('thread', reply)], [false, false]);

  await page.mouse.move(500, 300, { steps: 2 });
  await eventually(() => assert.deepEqual([isAway(), isRead('mark', message), isRead('thread', reply)], [false, true, true]));
});

test('text stays selected when a message or a reaction arrives', async (t) => {
  const { send, root, page, textOf } = await start(t);
  const selected = () => page.evaluate(() => getSelection().toString().trim());
  await textOf(QUESTION).dblclick({ position: { x: 8, y: 8 } });
  const code = send('bob', '```js\nconst a = 1;\n```');
  const keyword = page.locator('[data-scope]', { hasText: 'const' });
  await keyword.waitFor();
  assert.equal(await selected(), 'May');

  for (const [ref, text, clickCount, emoji] of [[root, textOf(QUESTION), 3, '👀'], [idOf(code), keyword, 2, '🎉']]) {
    await text.click({ clickCount });
    send('bob', emoji, { kind: 'reaction', ref });
    await page.locator('.chip', { hasText: emoji }).waitFor();
    assert.equal(await selected(), await text.textContent());
  }
});

test('a phone shows the whole warning about an unreachable region', async (t) => {
  const { world, page } = await start(t, PHONE);
  await eventually(() => assert.ok(world.received.some((frame) => frame.t === 'watch')));
  for (const s of world.sessions) s.send({ t: 'presence', user: 'bob', status: 'offline', unreachable: true });
  const warning = page.getByText('eu-west is unreachable. Messages to bob will be delivered later.');
  assert.ok(await warning.evaluate((el) => el.closest('p').scrollWidth <= el.closest('p').clientWidth));
});

test('Back closes a menu or a dialog', async (t) => {
  const { alice, page, textOf } = await start(t, PHONE);
  for (const name of ['', 'Delete message…']) {
    await textOf(QUESTION).tap();
    if (name) await page.getByRole('menuitem', { name }).tap();
    await page.getByRole('dialog').waitFor();
    await page.goBack();
    await alice.conv('Launch').waitFor();
    assert.equal(await page.getByRole('dialog').count(), 0);
    await alice.choose('Launch');
  }
});

test('a held Enter doesn’t send the draft, and Space on the list doesn’t change it', async (t) => {
  const { page, field, keyboard, textOf } = await start(t);
  await field.fill('not yet');
  await textOf(QUESTION).click();
  await keyboard.down('Enter');
  await keyboard.down('Enter');
  await keyboard.up('Enter');
  await page.locator('[tabindex="0"]:has(.msg)').focus();
  await keyboard.press('Space');
  assert.equal(await field.inputValue(), 'not yet');
});

test('toasts cover neither the unread bar nor the composer', async (t) => {
  const { world, alice, page } = await start(t);
  const { id } = world.create('alice', { kind: 'room', name: 'Busy', members: ['bob'] });
  for (let i = 0; i < 60; i++) world.send('alice', id, { text: `line ${i}` });
  world.read('alice', id);
  await page.evaluate(async () => {
    const app = document.querySelector('script[src$="start.mjs"]').src;
    const { lastingNotice } = await import(new URL('views/view_toasts.mjs', app));
    for (let i = 0; i < 3; i++) lastingNotice('Something has happened that takes a whole line to explain.');
  });
  await alice.choose('Busy');
  await alice.receives('line 59');
  world.send('bob', id, { text: 'late', at: world.conversations.get(id).events[1].ts });
  await page.locator('.missed').waitFor();

  for (const [width, height] of [[1280, 820], [390, 780], [390, 340], [780, 190]]) {
    await page.setViewportSize({ width, height });
    for (const target of ['.missed', '#message', '.toast:last-child']) {
      await eventually(async () => assert.ok(await page.locator(target).evaluate((el) => {
        const { left, right, top, bottom } = el.getBoundingClientRect();
        return [top + 2, bottom - 2].every((y) => el.contains(document.elementFromPoint((left + right) / 2, y)));
      }), `${target} at ${width}×${height}`));
    }
  }
});

/** Adds a test for the room's composer, and one for a thread's. */
function testComposers(name, run) {
  for (const isThread of [false, true]) {
    test(`${name}, in a ${isThread ? 'thread' : 'room'}`, async (t) => {
      const { world, alice, page, send, root } = await start(t);
      if (isThread) await alice.act(QUESTION, 'Reply in thread');
      const pane = page.locator(isThread ? '.thread' : '.conversation-body');
      const field = pane.locator('textarea');
      await field.waitFor();
      await run({
        world, alice, page, pane, field,
        post: (from, text) => send(from, text, isThread ? { ref: root, in_thread: true } : {}),
        say: (text) => field.fill(text).then(() => field.press('Enter')),
      });
    });
  }
}

testComposers('Page Up and Page Down scroll the messages', async ({ alice, pane, field, post }) => {
  for (let i = 0; i < 80; i++) post('alice', `line ${i}`);
  await alice.receives('line 79');
  const below = () => pane.locator('.scroller').evaluate((el) => el.scrollHeight - el.clientHeight - el.scrollTop);
  await field.fill('a draft');
  await field.press('PageUp');
  await pane.locator('.jump').waitFor();
  assert.ok(await below() > 400);

  await field.press('PageDown');
  await eventually(async () => assert.ok(await below() < 2));
  assert.ok(await hasFocus(field));
});

testComposers('Up edits the message just sent', async ({ world, alice, page, pane, field, say }) => {
  const sayAndEdit = async (text) => {
    await field.fill(text);
    await field.evaluate((el) => { // within one frame
      for (const key of ['Enter', 'ArrowUp']) el.dispatchEvent(new KeyboardEvent('keydown', { key }));
    });
    assert.equal(await field.inputValue(), text);
  };

  await world.holding(() => sayAndEdit('frist'));
  await alice.receives('frist');
  await say('first');
  await world.holding(() => sayAndEdit('secnod').then(() => say('second')));
  await alice.receives('second');

  alice.cut();
  await sayAndEdit('thrid');
  await say('third');
  await pane.locator('.msg.pale', { hasText: 'third' }).waitFor();
  alice.mend();
  await page.reload();
  await eventually(async () => {
    const texts = await pane.locator('.msg.mine:not(.pale) .bubble > p').allTextContents();
    assert.deepEqual(texts, ['first', 'second', 'third']);
  });
});

testComposers('Cancel returns a waiting text to the draft', async ({ world, alice, page, pane, field, say }) => {
  const cancel = (text) => pane.locator('.msg', { hasText: text }).getByRole('button', { name: 'Cancel' }).click();
  const warning = page.getByText('This message may have been sent already.');
  await world.holding(async () => {
    for (const text of ['one', 'two', 'there']) await say(text);
    await field.press('ArrowUp');
    await say('three');
    alice.cut();
    await pane.getByText('Waiting for connection…').first().waitFor();
    await field.fill('four');
    await cancel('three');
    await cancel('two');
    assert.equal(await warning.count(), 0);
    await cancel('one');
    await warning.waitFor();
  });
  assert.ok(await hasFocus(field));

  alice.mend();
  await page.reload();
  await alice.receives('one');
  assert.equal(await field.inputValue(), 'one\ntwo\nthree\nfour');
  await say('five');
  await alice.receives('five');
  assert.deepEqual(world.received.filter(({ t }) => t === 'send').map(({ text }) => text), ['one', 'five']);
});

test('Cancel during an edit loses neither text', async (t) => {
  const { alice, page, field } = await start(t);
  const cancel = (text) => page.locator('.msg', { hasText: text }).getByRole('button', { name: 'Cancel' }).click();
  alice.cut();
  for (const text of ['one', 'two '.repeat(60)]) await alice.send(text);
  const status = page.locator('.msg.group .meta', { hasText: 'Cancel' });
  assert.ok(await status.evaluate((el) => el.scrollWidth <= el.clientWidth), 'a long text leaves room for Cancel');
  await field.press('ArrowUp');
  await field.fill('two more');
  await cancel('one');
  assert.equal(await field.inputValue(), 'two more');
  await cancel('two');
  assert.equal(await field.inputValue(), 'two more\none');
});
