// Mentions, formatting and the direction of text in Japanese, Korean and Arabic. The server is scripted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../person.mjs';
import { stay, world } from '../shared.mjs';

const NAMES = { alex: 'Alex Weber', ahmed: 'أحمد علي', zkim: 'Alex Kim', ztaro: '田中 太郎', zmin: '김민준', zyuki: '佐藤 雪' };
const crowd = Array.from({ length: 243 }, (_, n) => `user${n}`); // they push the names with a z off the first page
for (const user of [...crowd, ...Object.keys(NAMES)]) world.homes[user] = 'us-east';
for (const [user, name] of Object.entries(NAMES)) world.setProfile(user, { name });
const members = ['bob', ...Object.keys(NAMES), ...crowd];
const room = world.create('alice', { kind: 'room', name: 'Everyone', members });

const alice = await stay('alice');
const { page, field } = alice;
await alice.choose('Everyone');

const runs = (locator, want) => eventually(async () => { // a message is drawn again when its names arrive
  assert.equal(await locator.evaluate((el) => getComputedStyle(el).direction), want, String(locator));
});
const offers = (...want) => eventually(async () => {
  assert.deepEqual(await page.locator('.completion:visible [role=option]').allTextContents(), want);
});

/** Sends a text without looking at the suggestions, and returns whom it mentions. */
async function mentionsOf(text) {
  await field.fill(text);
  await page.getByRole('button', { name: 'Send', exact: true }).click();
  await eventually(() => assert.equal(room.events.at(-1).text, text));
  return room.events.at(-1).mentions;
}

test('a whole name mentions any of 250 members, and a given name mentions nobody', async () => {
  assert.deepEqual(await mentionsOf('@Alex Kim, lunch?'), ['zkim']);
  assert.deepEqual(await mentionsOf('確認＠田中太郎さん。'), ['ztaro']);
  await alice.receives('確認@田中 太郎さん。');
  for (const text of ['@Alex lunch?', '@太郎 !', '@민준 !']) assert.equal(await mentionsOf(text), undefined, text);
});

test('any part of a name suggests any member, also after a full-width @', async () => {
  for (const [typed, user] of [['@田中', 'ztaro'], ['@Alex Kim', 'zkim'], ['確認＠太郎', 'ztaro'], ['@민준', 'zmin']]) {
    await field.fill(typed);
    await offers(NAMES[user] + user);
    await field.press('Enter');
    assert.equal(await field.inputValue(), typed.replace(/[@＠].*/, `@${user} `));
  }
});

test('"Find members" searches all members', async () => {
  await alice.details('Members');
  await page.getByRole('searchbox', { name: 'Find members' }).fill('雪');
  await eventually(async () => assert.deepEqual(await page.locator('.members .name').allTextContents(), ['佐藤 雪']));
  await alice.closeDetails();
});

test('emoji codes and italics work beside Japanese', async () => {
  await field.fill('了解:tada');
  await page.getByRole('option', { name: ':tada:' }).waitFor();

  await field.fill('これは重要です');
  await field.evaluate((el) => el.setSelectionRange(3, 5));
  await page.getByRole('button', { name: 'Italic' }).click();
  await field.press('Enter');
  await page.locator('.bubble em', { hasText: '重要' }).waitFor();
});

test('a name doesn’t decide the direction of a draft, a message or an entry in Activity', async () => {
  for (const [draft, want] of [['@bob هل هذا جيد؟', 'rtl'], ['@أحمد علي sure', 'ltr'], ['نعم', 'rtl'], ['yes', 'ltr']]) {
    await field.fill(draft);
    await runs(field, want);
  }

  const english = world.send('bob', room.id, { text: '@ahmed sure, is that OK?', mentions: ['ahmed'] });
  const arabic = world.send('bob', room.id, { text: '@alice هل هذا جيد؟\n- `ls` نعم\n> لا', mentions: ['alice'] });
  await runs(alice.message('@أحمد علي sure, is that OK?').locator('.bubble > p'), 'ltr');
  for (const part of ['p', 'ul', 'ul > li', 'blockquote']) {
    await runs(alice.message('@alice هل هذا جيد؟').locator(`.bubble > ${part}`), 'rtl');
  }

  const directions = await page.evaluate(async (events) => {
    const { href } = document.querySelector('link[href$="/shared/dom.mjs"]');
    const { draw, faceOf } = await import(new URL('../activity/row.mjs', href));
    const name = (user) => (user === 'ahmed' ? 'أحمد علي' : user);
    const profiles = { name, of: (user) => ({ name: name(user) }) };
    const client = { me: 'alice', get: () => ({}), title: () => '', profiles };
    return events.map((event) => {
      const row = draw(faceOf(client, { key: '', items: [{ kind: 'mention', ts: event.ts, event }] }), {});
      return row.querySelector('.excerpt').dir;
    });
  }, [english, arabic]);
  assert.deepEqual(directions, ['ltr', 'rtl']);
});
