// Right-to-left names in an English interface, the mirrored layout of Arabic, and labels that are longer than English.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { DESK, eventually, launch, PHONE } from '../person.mjs';
import { Scripted } from '../scripted.mjs';
import { enter } from '../world.mjs';

/** @import { Locator } from 'playwright-core' */

const ROOM = 'التسويق';
const PERSON = 'أحمد علي';
const LONG = 'فريق تطوير المنتجات والخدمات الرقمية في الشرق الأوسط وشمال أفريقيا';

const browser = await launch();
after(() => browser.close());

/**
 * Opens alice's page. Its catalog has only the given texts, so all others are English in any language.
 * @param {object} options of the browser
 * @param {Record<string, string>} [texts]
 */
async function open(options, texts = {}) {
  const world = new Scripted({ alice: 'us-east', ahmed: 'us-east' });
  world.setProfile('ahmed', { name: PERSON });
  const create = (name) => world.create('alice', { kind: 'room', name, members: ['ahmed'], public: true });
  const [room, long, launchRoom, links] = [ROOM, LONG, 'Launch', 'Links'].map(create);
  long.topic = LONG.repeat(3);
  world.create('alice', { kind: 'dm', members: ['ahmed'] });
  world.send('ahmed', room.id, { text: '- أولا\n- ثانيا ثم ثالثا\n\n> اقتباس' });
  world.send('ahmed', launchRoom.id, { text: 'See https://example.com/docs/\n```\nreload();\n```' });
  world.send('ahmed', links.id, { text: 'هنا https://a.org/page/' });
  for (const { id } of [room, long, launchRoom, links]) world.read('alice', id);

  const routes = (page) => page.route('**/locales/*.json', (route) => route.fulfill({ json: texts }));
  const signIn = (page) => page.getByRole('button', { name: 'alice' }).click(); // Arabic isolates the name
  return enter(browser, world, 'alice', { ...DESK, ...options, routes, enter: signIn });
}

/**
 * Returns the pixels between each side of an element and its text. They are negative where the text is cut off.
 * @param {Locator} locator
 */
const gapsOf = (locator) => locator.evaluate((el) => {
  const range = new Range();
  range.selectNodeContents(el);
  const [box, text] = [el.getBoundingClientRect(), range.getBoundingClientRect()];
  return { left: Math.round(text.left - box.left) + 0, right: Math.round(box.right - text.right) + 0 };
});

/**
 * @param {Locator} locator
 * @param {'left' | 'right'} side
 */
const sitsAt = (locator, side) => eventually(async () => {
  assert.equal((await gapsOf(locator))[side], 0, `${locator} at the ${side}`);
});

/**
 * @param {Locator} left
 * @param {Locator} right
 */
const isLeftOf = (left, right) => eventually(async () => {
  const [a, b] = [await left.boundingBox(), await right.boundingBox()];
  assert.ok(a.x + a.width <= b.x + 0.5, `${left} is left of ${right}`);
});

/**
 * @param {Locator} locator
 * @param {string} property
 */
const styleOf = (locator, property) => locator.evaluate((el, name) => getComputedStyle(el)[name], property);

test('in English, an Arabic name sits at the left of the sidebar, the header and other lists', async () => {
  const alice = await open({});
  const { page } = alice;
  for (const name of [ROOM, PERSON]) {
    await sitsAt(alice.conv(name).locator('.conv-title'), 'left');
    await alice.choose(name);
    await sitsAt(page.locator('.conversation-title h2'), 'left');
  }
  await page.getByRole('searchbox').fill('docs');
  await sitsAt(page.locator('.result .conv-title', { hasText: PERSON }), 'left');
  await page.getByRole('button', { name: 'Browse rooms' }).first().click();
  await sitsAt(page.locator('.rooms strong', { hasText: ROOM }), 'left');
  await alice.leave();
});

test('a URL in a line of Arabic ends in its slash, also in a preview', async () => {
  const alice = await open(PHONE);
  const preview = alice.conv('Links').locator('.conv-line');
  await preview.filter({ hasText: 'page/' }).waitFor();
  const [letter, slash] = await preview.evaluate((el) => {
    const walker = document.createTreeWalker(el, NodeFilter.SHOW_TEXT);
    const node = walker.nextNode();
    return [3, 4].map((offset) => {
      const range = new Range();
      range.setStart(node, node.data.indexOf('page/') + offset);
      range.setEnd(node, range.startOffset + 1);
      return range.getBoundingClientRect().left;
    });
  });
  assert.ok(letter < slash, `the slash at ${slash} follows the letter at ${letter}`);
  await alice.leave();
});

test('a long Arabic name or topic loses its end, and stays clear of the row’s button', async () => {
  const alice = await open({});
  const { page } = alice;
  await alice.choose(LONG);
  const title = alice.conv(LONG).locator('.conv-title');
  for (const cut of [title, page.locator('.conversation-title .topic')]) {
    await sitsAt(cut, 'right');
    assert.ok((await gapsOf(cut)).left < 0);
  }
  await isLeftOf(title, page.locator('li:has(> .conv[aria-current]) > .conv-more'));
  await alice.leave();
});

test('list markers and quote bars of Arabic text are on the right', async () => {
  const alice = await open({});
  await alice.choose(ROOM);
  const [item, quote] = [alice.page.locator('.bubble li').first(), alice.page.locator('.bubble blockquote')];
  await sitsAt(item, 'right');
  assert.equal(await styleOf(item, 'marginRight'), '20px');
  assert.equal(await styleOf(quote, 'borderRightWidth'), '3px');
  await alice.leave();
});

test('Arabic mirrors the layout and directional icons, but not code', async () => {
  const alice = await open({ locale: 'ar' });
  const { page } = alice;
  await alice.choose('Launch');
  await isLeftOf(page.locator('.conversation'), page.locator('.side'));
  await isLeftOf(page.locator('.bubble'), page.locator('.msg > .avatar'));
  await sitsAt(alice.conv('Launch').locator('.conv-title'), 'right');
  await sitsAt(page.locator('.conversation-title h2'), 'right');

  const iconOf = (name) => page.getByRole('button', { name, exact: true }).locator('.icon');
  assert.equal(await styleOf(iconOf('Send'), 'scale'), '-1 1');
  assert.equal(await styleOf(iconOf('Search this conversation'), 'scale'), 'none');
  await page.getByRole('button', { name: 'Rooms', exact: true }).click();
  await eventually(async () => assert.equal(await styleOf(iconOf('Rooms'), 'rotate'), '90deg'));

  assert.equal(await styleOf(page.locator('.bubble pre'), 'direction'), 'ltr');
  assert.equal(await styleOf(alice.field, 'direction'), 'rtl');
  await alice.leave();
});

test('in Arabic, the left arrow key goes forward in a message and among tabs', async () => {
  const alice = await open({ locale: 'ar' });
  const { page } = alice;
  await alice.choose('Launch');
  await page.locator('.msg').focus();
  await page.keyboard.press('ArrowLeft');
  assert.equal(await page.locator('.bubble a:focus').count(), 1);

  await alice.details('About');
  await page.keyboard.press('ArrowLeft');
  assert.match(await alice.panel.getByRole('tab', { selected: true }).textContent(), /^Members/);
  await alice.leave();
});

test('long tabs and dialog titles wrap on a phone', async () => {
  const alice = await open(PHONE);
  const { page } = alice;
  const fits = async (parent, labels) => {
    await labels.first().waitFor();
    await labels.evaluateAll((all) => all.forEach((el) => el.append(` ${el.textContent}`.repeat(3))));
    assert.ok(await parent.evaluate((el) => el.scrollWidth <= el.clientWidth), `${parent} fits`);
  };
  await page.getByRole('button', { name: 'New conversation' }).first().click();
  await fits(page.locator('.dialog-head h2'), page.locator('.dialog-head h2'));
  await page.keyboard.press('Escape');
  await alice.choose('Launch');
  await alice.details('About');
  await fits(alice.panel.getByRole('tablist'), alice.panel.getByRole('tab'));
  await alice.leave();
});

test('screen readers hear the lock in the user’s language', async () => {
  const alice = await open({ locale: 'de' }, { 'Encrypted:': '"Verschlüsselt":' });
  const { page } = alice;
  await alice.choose('Launch');
  const sheet = await page.locator('link[rel=stylesheet]').first().evaluate(({ href }) => href);
  await page.addStyleTag({ url: new URL('js/e2e/e2e.css', sheet).href });
  const label = await page.locator('.brand').evaluate((el) => {
    el.classList.add('encrypted');
    return getComputedStyle(el, '::before').content;
  });
  assert.equal(label, String.raw`"" / "\"Verschlüsselt\": "`);
  await alice.leave();
});
