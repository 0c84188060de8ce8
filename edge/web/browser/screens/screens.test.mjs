// Every screen, in light and dark, on a desk and a phone, and at 200 % zoom: axe-core finds no violation, and nothing is wider than
// its place. Also how fast the page is, and that it works without a network. `make check-web` runs it; it takes minutes.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { check } from '../accessible.mjs';
import { command, DESK, eventually, launch, PHONE } from '../person.mjs';
import { Scripted } from '../scripted.mjs';
import { enter, PAGE } from '../world.mjs';

const world = new Scripted({ alice: 'us-east', bob: 'eu-west', carol: 'ap-south', 'bob:alerts': 'eu-west' });
let browser;

before(async () => { browser = await launch(); });
after(() => browser.close());

const { id } = world.create('alice', { kind: 'room', name: 'Launch', members: ['bob', 'carol'] });
const send = (from, text, more) => world.send(from, id, { text, ...more });
const one = send('bob', '**Two** things, @alice: see https://example.org\n- `one`\n- two\n> a quote\n```\nlet a = 1;\n```');
send('alice', 'an answer', { ref: `${one.origin}/${one.seq}` });
send('carol', '👍', { kind: 'reaction', ref: `${one.origin}/${one.seq}` });
const parts = ['title', 'field', 'field', 'button', 'footer'].map((role) => ({ role, lines: 1, short: true }));
send('bob:alerts', '**DiskFull**\n**Free:** 4%\n**Severity:** page\n[Silence](https://example.org/s)\nMonitoring', {
  data: btoa(JSON.stringify({ layout: [{ color: '#d93025', parts }] })),
});
send('carol', 'שלום לכולם');
Object.assign(world.conversations.get(id), { topic: 'All about the launch', pins: [`${one.origin}/${one.seq}`] });
world.create('alice', { kind: 'dm', members: ['bob'] });

test('first paint, scrolling and input are fast', async (t) => {
  const long = world.create('alice', { kind: 'room', name: 'Long', members: ['bob'] });
  for (let n = 1; n <= 100_000; n++) world.send(n % 5 === 0 ? 'alice' : 'bob', long.id, { text: `message ${n} ${'and more words '.repeat(n % 9)}` });
  world.read('alice', long.id);
  const paints = [];
  for (let i = 0; i < 5; i++) {
    const context = await browser.newContext(DESK);
    const page = await context.newPage();
    await page.goto(`${PAGE}/`);
    await page.locator('.signin').waitFor();
    paints.push(await page.evaluate(() => performance.getEntriesByName('first-contentful-paint')[0].startTime));
    await context.close();
  }
  const alice = await enter(browser, world, 'alice', { ...DESK, viewport: { width: 1280, height: 800 } });
  await alice.choose('Long');
  await alice.page.locator('.bubble', { hasText: 'message 100000' }).waitFor();
  const cdp = await alice.context.newCDPSession(alice.page);
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
  const worked = async () => (await cdp.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration').value * 1000; // ms of processor time
  const before = await worked();
  const { frames, messages } = await alice.page.evaluate(scrollBack);
  const work = ((await worked() - before) / frames.length).toFixed(1);
  const at = (share) => frames[Math.floor(frames.length * share)].toFixed(1);
  const median = paints.sort((a, b) => a - b)[2].toFixed();
  t.diagnostic(`first contentful paint: ${median} ms (median of 5, nothing cached)`);
  t.diagnostic(`scrolling through ${messages} of 100000 messages: ${frames.length} frames, each takes ${work} ms of the processor; between them: median ${at(0.5)} ms, 95 % ${at(0.95)} ms, 99 % ${at(0.99)} ms; 16.7 ms are 60 a second`);
  const { seen, gaps } = await alice.page.evaluate(farAndBack);
  assert.deepEqual(gaps, [], 'who scrolls far back and returns misses nothing');
  assert.ok(seen > 2500, `${seen} messages`);
  await alice.leave();
});

// farAndBack runs in the page. It scrolls back by 2,500 messages, and then to the end. It returns how many messages it saw on the way
// to the end, and where one was missing.
async function farAndBack() {
  const scroller = document.querySelector('.scroller');
  const frame = () => new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve)); });
  const numbers = () => [...document.querySelectorAll('[data-id] .bubble > p')].map((p) => Number(/message (\d+)/.exec(p.textContent)[1]));
  for (const from = numbers()[0]; numbers()[0] > from - 2500; await frame()) scroller.scrollTop = 0;
  const seen = new Set();
  const gaps = [];
  for (; !seen.has(100_000); await frame()) {
    const now = numbers();
    now.forEach((n, i) => { if (i > 0 && n !== now[i - 1] + 1) gaps.push(`${now[i - 1]} to ${n}`); });
    for (const n of now) seen.add(n);
    scroller.scrollTop += 1000;
  }
  const all = [...seen].sort((a, b) => a - b);
  all.forEach((n, i) => { if (i > 0 && n !== all[i - 1] + 1) gaps.push(`${all[i - 1]} to ${n}`); });
  return { seen: all.length, gaps };
}

// scrollBack runs in the page. It scrolls back for some seconds, and returns the time between frames in ms, sorted, and how many messages
// it came past.
async function scrollBack() {
  const scroller = document.querySelector('.scroller');
  const frames = [];
  const number = () => Number(/message (\d+)/.exec(document.querySelector('[data-id] .bubble > p').textContent)[1]);
  const from = number();
  const end = performance.now() + 15_000;
  let last = await new Promise((resolve) => { requestAnimationFrame(resolve); });
  while (performance.now() < end) {
    scroller.scrollTop -= 120;
    const now = await new Promise((resolve) => { requestAnimationFrame(resolve); });
    frames.push(now - last);
    last = now;
  }
  return { frames: frames.sort((a, b) => a - b), messages: from - number() };
}

test('the page opens without a network, shows earlier messages, and sends new ones later', async () => {
  const context = await browser.newContext({ viewport: DESK.viewport });
  const train = world.create('alice', { kind: 'room', name: 'Train', members: ['bob', 'carol'] });
  world.send('bob', train.id, { text: 'read before' });
  const first = await enter(browser, world, 'carol', { context });
  await first.choose('Train');
  await first.receives('read before');
  await first.page.evaluate(async () => { await navigator.serviceWorker.ready; });
  await first.leave();
  await context.setOffline(true);
  const carol = await enter(browser, world, 'carol', { context, url: `${PAGE}/`, enter: () => {}, offline: true, cut: true });
  await carol.choose('Train');
  await carol.receives('read before');
  await carol.send('from the tunnel');
  await carol.page.getByText('Waiting for connection…').waitFor();
  carol.mend();
  await context.setOffline(false);
  await eventually(async () => assert.equal(train.events.filter(({ text }) => text === 'from the tunnel').length, 1));
  await carol.leave();
  await context.close();
});

// At 200 % zoom a window of 1280x800 has as much room as one of 640x400.
for (const [where, options] of Object.entries({ 'a desk': DESK, 'a phone': PHONE, 'a desk at 200 %': { ...DESK, viewport: { width: 640, height: 400 }, deviceScaleFactor: 2 } })) {
  test(`axe-core finds no violation on ${where}`, async () => {
    const judged = async (page, what) => check(page, `${what} on ${where}`, ['light', 'dark']);
    const context = await browser.newContext(options);
    const first = await context.newPage();
    await first.goto(`${PAGE}/`);
    await first.locator('.signin').waitFor();
    await judged(first, 'the sign-in form');
    await context.close();
    const alice = await enter(browser, world, 'alice', { ...options, enter: async (page) => {
      const signIn = page.getByRole('button', { name: 'Sign in as alice' });
      await signIn.waitFor();
      await judged(page, 'the question before a sign-in');
      await signIn.click();
    } });
    const { page } = alice;
    const closed = async () => {
      await page.keyboard.press('Escape');
      await page.locator('dialog').waitFor({ state: 'detached' });
    };
    await judged(page, 'the list');
    await page.getByRole('searchbox').fill('two');
    await page.locator('.result').waitFor();
    await page.getByText('Search filters').click();
    await judged(page, 'what a search has found');
    await page.getByRole('searchbox').fill('');
    await page.getByRole('button', { name: 'New conversation' }).click();
    await page.getByRole('dialog').waitFor();
    await judged(page, 'a new conversation');
    await closed();
    await page.locator('.me').click();
    await page.getByRole('dialog').waitFor();
    await judged(page, 'the dialog about oneself');
    await page.getByRole('tab', { name: 'Network' }).click();
    await page.getByRole('checkbox', { name: 'Network view' }).check();
    await closed();
    await alice.choose('Launch');
    await alice.receives('an answer');
    await judged(page, 'a conversation');
    await command(alice.message('an answer'), 'Enter');
    await judged(page, 'the menu of a message');
    await page.getByRole('menuitem', { name: 'Add reaction' }).click();
    await page.getByRole('button', { name: 'grinning face', exact: true }).waitFor();
    await judged(page, 'the choice of an emoji');
    await closed();
    await alice.field.fill('@b');
    await page.getByRole('option', { name: 'bob' }).waitFor();
    await judged(page, 'the suggestions');
    await alice.field.fill('');
    await page.getByRole('button', { name: 'Members' }).click();
    await page.locator('.member').nth(2).waitFor();
    await judged(page, 'the members');
    await alice.closeDetails();
    await command(alice.message('an answer'), 't');
    await page.getByRole('complementary', { name: 'Thread' }).getByText('an answer').waitFor();
    await judged(page, 'a thread');
    await page.getByRole('button', { name: 'Close thread' }).click();
    await command(alice.message('an answer'), 'Enter');
    await page.getByRole('menuitem', { name: 'Forward…' }).click();
    await page.locator('.targets').waitFor();
    await judged(page, 'the choice of where to forward');
    await closed();
    await page.getByRole('button', { name: 'Pinned messages' }).click();
    await alice.panel.waitFor();
    await judged(page, 'the pinned messages');
    await alice.closeDetails();
    alice.cut();
    await page.locator('.offline').waitFor();
    await alice.send(`offline on ${where}`);
    await page.waitForTimeout(1500); // the line without a connection comes in slowly
    await judged(page, 'without a connection');
    alice.mend();
    await page.evaluate(() => dispatchEvent(new Event('online'))); // else it tries when its time has come
    await alice.receives(`offline on ${where}`);
    await alice.leave();
  });
}
