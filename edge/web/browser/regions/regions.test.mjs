// Three users chat at pages of three real regions.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { eventually, Person, PHONE } from '../person.mjs';
import { points } from './points.mjs';
import { agree, all, browser, LINKS, people, wan } from './three.mjs';

const { PARLEY_BLOCKED, PARLEY_ALL } = process.env;
const home = { lost: false, sockets: [] }; // alice's region, as she reaches it

after(() => browser.close());

// between is a proxy between a page and its own host.
async function between(page) {
  await page.routeWebSocket((url) => url.host === new URL(LINKS.alice).host, (socket) => {
    home.sockets.push(socket);
    if (home.lost) socket.close({ code: 1001 });
    else socket.connectToServer();
  });
  // An event stream, which a busy machine may lead to, could not be closed here.
  await page.route((url) => url.host === new URL(LINKS.alice).host && url.pathname === '/v1/stream', (route) => route.abort());
}

// room: a user creates a room, and all find it in their list.
async function room() {
  const { alice } = people;
  await alice.start('bob, carol', 'Launch');
  await all((p) => p.choose('Launch'));
  await all((p) => p.page.locator('.notice', { hasText: 'alice created this room and added bob and carol' }).waitFor());
}

// talk: messages arrive, with their region and delivery time. Clients that were not connected at that moment show no delivery time.
async function talk() {
  for (const from of Object.values(people)) {
    await from.send(`hello from ${from.name}`);
    await all((p) => p.receives(`hello from ${from.name}`));
  }
  const regions = ['us-east', 'eu-west', 'ap-south']; // their homes, wherever they are connected
  const texts = Object.keys(people).map((name) => `hello from ${name}`);
  const seen = [];
  await all(async (p) => {
    for (const [i, text] of texts.entries()) {
      const meta = await p.message(text).locator('.meta').innerText();
      assert.ok(meta.includes(regions[i]), `${text} at ${p.name}: ${meta}`);
      seen.push(meta);
    }
  });
  assert.match(seen.join('\n'), /(<1 ms|[\d.]+ m?s)/);
}

// changes: a reply, an edit, a reaction and a deletion are seen by all.
async function changes() {
  const { alice, bob, carol } = people;
  await bob.act('hello from carol', 'Reply');
  await bob.send('welcome, carol');
  await all(async (p) => {
    await p.receives('welcome, carol');
    assert.equal(await p.message('welcome, carol').locator('.quoted').innerText(), 'hello from carol');
  });
  await alice.field.press('ArrowUp');
  await alice.send('hello from Alice');
  await all((p) => p.message('hello from Alice').getByText('Edited').waitFor());
  await carol.act('welcome, carol', 'React with 👍');
  await all((p) => eventually(async () => assert.deepEqual(await p.reactions('welcome, carol'), [['👍', 1, p === carol]])));
  await carol.message('welcome, carol').locator('.chip').click();
  await all((p) => eventually(async () => assert.deepEqual(await p.reactions('welcome, carol'), [])));
  await alice.act('hello from bob', 'Delete message…'); // as the room's owner
  await alice.page.getByRole('button', { name: 'Delete' }).click();
  assert.deepEqual(await agree('Message deleted'), ['hello from Alice', 'Message deleted', 'hello from carol', 'welcome, carol']);
}

// thread: replies to a message are listed beside the conversation, and all see their number.
async function thread() {
  const { alice, bob, carol } = people;
  const beside = (p) => p.page.getByRole('complementary', { name: 'Thread' });
  const reply = async (p, text) => {
    await p.page.getByRole('textbox', { name: 'Reply' }).fill(text);
    await p.page.getByRole('textbox', { name: 'Reply' }).press('Enter');
  };
  await alice.send('Which day, @bob?');
  await bob.message('Which day, @bob?').filter({ hasText: 'mentions you' }).waitFor();
  await bob.act('Which day, @bob?', 'Reply in thread');
  await reply(bob, 'Friday');
  await alice.message('Which day, @bob?').getByRole('button', { name: '1 reply' }).click();
  await beside(alice).getByText('Friday', { exact: true }).waitFor();
  await reply(alice, 'Friday it is');
  await beside(bob).getByText('Friday it is', { exact: true }).waitFor();
  await carol.message('Which day, @bob?').getByRole('button', { name: '2 replies' }).waitFor();
  for (const p of [alice, bob]) {
    await p.page.getByRole('button', { name: 'Close thread' }).click();
    await beside(p).waitFor({ state: 'hidden' });
  }
  assert.ok(!(await agree('Which day, @bob?')).includes('Friday'), 'replies stay in their thread');
}

// cut: a region that is cut off continues, and the messages of both sides are merged afterwards.
async function cut() {
  const { alice, bob, carol } = people;
  await wan('--cut');
  await alice.send('bob is cut off');
  await carol.receives('bob is cut off');
  await alice.page.locator('.regions .cut', { hasText: 'eu-west is unreachable' }).waitFor();
  await bob.send('nobody answers');
  await bob.receives('nobody answers');
  const [here, there] = [await alice.messageTexts(), await bob.messageTexts()];
  assert.deepEqual([here.at(-1), there.at(-1)], ['bob is cut off', 'nobody answers']);
  await wan('--reset');
  await alice.page.locator('.regions .cut').waitFor({ state: 'detached' });
  await all((p) => p.receives('bob is cut off'));
  assert.deepEqual((await agree('nobody answers')).slice(-2).sort(), ['bob is cut off', 'nobody answers']);
}

// detour: messages pass a cut link through the third region, and the network view shows the path.
async function detour() {
  const { alice, bob } = people;
  await wan('--cut', ['us-east']);
  await bob.send('the long way round');
  await alice.receives('the long way round');
  await alice.page.reload(); // on a busy machine she may have moved to another region, which has other paths
  await alice.page.locator('.regions li', { hasText: 'eu-west via ap-south' }).waitFor();
  await wan('--reset');
}

// offline: messages written without a network arrive once and in order, and so do missed ones.
async function offline() {
  const { alice, bob } = people;
  await bob.context.setOffline(true);
  await bob.page.locator('.offline', { hasText: 'You’re offline.' }).waitFor();
  await alice.send('bob cannot hear this yet');
  for (const n of [1, 2, 3]) await bob.send(`written offline ${n}`);
  await bob.page.locator('.pale .meta', { hasText: 'Waiting for connection…' }).nth(2).waitFor();
  await bob.context.setOffline(false);
  const texts = await agree('written offline 3');
  assert.deepEqual(texts.slice(-4), ['bob cannot hear this yet', 'written offline 1', 'written offline 2', 'written offline 3']);
  await eventually(async () => assert.equal(await bob.page.locator('.pale').count(), 0));
}

// give has alice paste or drop a picture, and send it with a text.
async function give(kind, text) {
  const { alice } = people;
  await alice.page.evaluate(async (type) => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 40, height: 20 });
    canvas.getContext('2d').fillRect(0, 0, 40, 20);
    const blob = await new Promise((resolve) => { canvas.toBlob(resolve); });
    const data = new DataTransfer();
    data.items.add(new File([blob], 'picture.png', { type: 'image/png' }));
    const options = { bubbles: true, cancelable: true };
    if (type === 'paste') document.getElementById('message').dispatchEvent(new ClipboardEvent('paste', { clipboardData: data, ...options }));
    else document.querySelector('.scroller').dispatchEvent(new DragEvent('drop', { dataTransfer: data, ...options }));
  }, kind);
  await alice.page.getByRole('list', { name: 'Attachments' }).getByText('picture.png').waitFor();
  await alice.send(text);
}

const arrives = (text) => eventually(async () => assert.equal(await people.bob.message(text).locator('img').evaluate((image) => image.naturalWidth), 40));

// files: those that are dropped are sent.
async function files() {
  const { bob } = people;
  await give('drop', 'a picture');
  await arrives('a picture');
  await bob.message('a picture').locator('img[src$="/thumbnail"]').waitFor(); // its inline preview comes first
  await bob.message('a picture').locator('.photo').click();
  await bob.page.getByRole('dialog', { name: 'picture.png' }).getByRole('img').waitFor();
  await bob.page.keyboard.press('Escape');
}

const sample = (name) => readFileSync(new URL(`../../../../region/files/testdata/${name}`, import.meta.url));

// attach has alice choose sample files. Their types are left to the server.
function attach(...names) {
  const chosen = names.map((name) => ({ name, mimeType: 'application/octet-stream', buffer: sample(name) }));
  return people.alice.page.locator('.composer input[type=file]').first().setInputFiles(chosen);
}

// players: audio and video play in the timeline, also while their message changes, and in a tab of their own.
async function players() {
  const { alice, bob } = people;
  await attach('located.mp4', 'tone.ogg');
  await alice.send('a clip');
  const message = bob.message('a clip');
  const play = (media) => Object.assign(media, { muted: true, loop: true }).play();
  await message.locator('audio[src]').evaluate(play);
  await message.locator('video[src]').evaluate(play);
  await alice.act('a clip', 'React with 👍');
  await message.locator('.chip').waitFor();
  assert.deepEqual(await message.locator('video').evaluate((video) => [video.paused, video.videoWidth]), [false, 96]);
  await message.locator('video, audio').evaluateAll((all) => all.forEach((media) => media.pause()));
  const tab = await bob.context.newPage();
  await tab.goto(await message.locator('video').getAttribute('src'));
  await eventually(async () => assert.equal(await tab.evaluate(() => document.querySelector('video').videoWidth), 96));
  await tab.close();
}

// photos: they arrive upright and without their location, unless the user sends the original.
async function photos() {
  const { alice, bob } = people;
  await attach('located.jpg', 'located.png', 'located.avif', 'animated.apng');
  const added = alice.page.getByRole('list', { name: 'Attachments' }).getByRole('listitem');
  await added.filter({ hasText: 'located.png' }).getByRole('button', { name: 'Send original' }).click();
  await added.filter({ hasText: 'Includes location' }).waitFor();
  await alice.send('photos');
  const shown = () => bob.message('photos').locator('.photo img').evaluateAll((images) => images.map(
    (image) => [image.src.split('/').at(-1), image.width, image.naturalWidth, image.naturalHeight]));
  const turned = ['thumbnail', 64, 64, 96];
  await eventually(async () => assert.deepEqual(await shown(), [turned, turned, turned, ['thumbnail', 96, 96, 64]]));
  const located = await bob.message('photos').locator('.photo img').evaluateAll((images) => Promise.all(images.map(
    async ({ src }) => (await (await fetch(src.replace('/thumbnail', ''))).text()).includes('Paris'))));
  assert.deepEqual(located, [false, true, false, false]);
}

// filesLater: those that are pasted without a network are sent later.
async function filesLater() {
  const { alice } = people;
  await alice.context.setOffline(true);
  await alice.page.locator('.offline', { hasText: 'You’re offline.' }).waitFor();
  await give('paste', 'another picture');
  await alice.page.getByRole('progressbar', { name: 'Upload progress' }).waitFor();
  await alice.context.setOffline(false);
  await arrives('another picture');
}

// invited: a link leads into a room, also on a phone.
async function invited() {
  const { alice, carol } = people;
  await alice.start('bob', 'Club');
  await alice.send('welcome to the club');
  await alice.page.getByRole('button', { name: 'Members' }).click();
  await alice.page.getByRole('button', { name: 'Create link' }).click();
  const { hash } = new URL(await alice.page.locator('.address').innerText());
  await alice.closeDetails();
  const phone = await Person.open(browser, 'carol', LINKS.carol, PHONE);
  await phone.page.goto(new URL(`/${hash}`, LINKS.carol).href);
  await phone.page.getByRole('button', { name: 'Join' }).tap();
  await phone.receives('welcome to the club');
  await carol.conv('Club').waitFor();
  await phone.leave();
}

// direct: two people talk directly, on a phone too, which shows the same.
async function direct() {
  const { alice, carol } = people;
  await carol.start('alice');
  await carol.send('only for you');
  await alice.choose('carol');
  await alice.receives('only for you');
  const phone = await Person.open(browser, 'alice', LINKS.alice, PHONE);
  await phone.conv('carol').getByText('only for you').waitFor();
  await phone.choose('carol');
  await phone.send('from my phone');
  for (const p of [alice, carol, phone]) await p.receives('from my phone');
  await alice.message('from my phone').getByText('Seen').waitFor();
  assert.deepEqual(await phone.messageTexts(), await alice.messageTexts());
  await phone.leave();
}

// blocked: a page behind a proxy that passes no WebSockets uses an event stream.
async function blocked() {
  const { alice } = people;
  const office = await Person.open(browser, 'carol', PARLEY_BLOCKED);
  await Promise.all([office, ...Object.values(people)].map((p) => p.choose('Launch')));
  await office.send('from my office');
  await all((p) => p.receives('from my office'));
  await alice.send('are WebSockets blocked there?');
  await office.receives('are WebSockets blocked there?');
  const opened = await office.page.evaluate(() => performance.getEntriesByType('resource').filter(({ name }) => name.includes('/v1/stream/')).length);
  assert.ok(opened > 0, 'messages went out in requests');
  const large = { name: 'large.bin', mimeType: 'application/octet-stream', buffer: Buffer.alloc(1.25 * 2 ** 20) };
  await office.page.locator('.composer input[type=file]').first().setInputFiles(large); // over nginx's body limit
  await office.page.getByRole('list', { name: 'Attachments' }).getByText(large.name).waitFor();
  await office.send('a large file');
  await alice.message('a large file').getByRole('button', { name: large.name }).waitFor();
  // If the proxy is slow to respond, the page tries the regions meanwhile. They don't allow the proxy's origin.
  await office.leave(/\/v1\/stream' .* blocked by CORS policy/);
}

// removed: a removed member receives no messages of the room, until they are added again.
async function removed() {
  const { alice, bob, carol } = people;
  await all((p) => p.choose('Launch'));
  await alice.page.getByRole('button', { name: 'Members' }).click();
  const row = alice.page.locator('[data-user="bob"]');
  await alice.manage('bob', 'Remove from room…');
  await alice.answer('Remove');
  await row.waitFor({ state: 'detached' });
  await eventually(async () => assert.equal(await bob.field.isDisabled(), true));
  await alice.page.getByRole('textbox', { name: 'Add people' }).fill('Bob');
  await alice.page.getByRole('button', { name: 'Add', exact: true }).click();
  await row.waitFor();
  await alice.closeDetails();
  await eventually(async () => assert.equal(await bob.field.isDisabled(), false));
  await carol.choose('Launch');
  await carol.send('welcome back');
  await agree('welcome back');
}

// profile: others see the name that a user has chosen, also where the user is mentioned, and find the user by it.
async function profile() {
  const { alice, bob, carol } = people;
  await bob.page.locator('.me').click();
  await bob.page.getByRole('textbox', { name: 'Display name' }).fill('Robert Brown');
  await bob.page.locator('.profile').getByRole('button', { name: 'Save' }).click();
  await bob.page.getByText('Saved', { exact: true }).waitFor();
  await bob.page.keyboard.press('Escape');
  await alice.send('thank you, @BOB');
  await all((p) => p.receives('thank you, @Robert Brown'));
  await carol.page.locator('.sender', { hasText: 'Robert Brown' }).first().waitFor();
  await carol.page.getByRole('button', { name: 'New conversation' }).click();
  await carol.page.getByRole('textbox', { name: 'To', exact: true }).pressSequentially('brow');
  await carol.page.getByRole('option', { name: 'Robert Brown' }).click();
  assert.equal(await carol.page.getByRole('textbox', { name: 'To', exact: true }).inputValue(), 'bob, ');
  await carol.page.keyboard.press('Escape');
}

// levels: users are notified as their level says. A direct message after each step shows that no other notification arrives.
async function levels() {
  const { alice, bob, carol } = people;
  const levels = { alice: 'All messages', bob: 'Mentions only', carol: 'Nothing' };
  await all(async ({ name, page }) => {
    await page.evaluate(() => { // what a desktop would show
      window.notifications = [];
      window.Notification = class {
        static permission = 'granted';

        static requestPermission = async () => 'granted';

        constructor(title, { body }) { window.notifications.push(`${title}: ${body}`); }
      };
    });
    await page.locator('.me').click();
    await page.getByRole('tab', { name: 'Notifications' }).click();
    await page.getByRole('checkbox', { name: 'Notifications' }).check();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Mute', exact: true }).click();
    await page.getByRole('menuitem', { name: levels[name], exact: true }).click();
  });
  const notified = (p, ...want) => eventually(async () => assert.deepEqual((await p.page.evaluate(() => window.notifications)).sort(), want));
  // ask sends a message of alice to the room, and then one to each of the others directly.
  const ask = async (text, after) => {
    await alice.choose('Launch');
    await alice.send(text);
    for (const user of ['bob', 'carol']) {
      await alice.start(user);
      await alice.send(after);
    }
  };
  await all((p) => p.choose('Club'));
  await ask('who is there?', 'one');
  await notified(bob, 'alice: one');
  await notified(carol, 'alice: one');
  await ask('are you there, @bob and @carol?', 'two');
  await notified(bob, 'Launch: alice: are you there, @Robert Brown and @carol?', 'alice: one', 'alice: two');
  await notified(carol, 'alice: one', 'alice: two');
  await bob.choose('Launch');
  await bob.send('we are');
  await notified(alice, 'Launch: Robert Brown: we are');
  await all((p) => p.choose('Launch'));
}

// elsewhere: a client that cannot reach its region continues through another one.
async function elsewhere() {
  const { alice } = people;
  const far = new URL('/v1/locate', LINKS.bob).href;
  assert.equal(await alice.page.evaluate(async (url) => (await fetch(url, { mode: 'no-cors' })).type, far), 'opaque', 'she can tell how far the others are');
  home.lost = true;
  for (const socket of home.sockets) socket.close({ code: 1001 });
  await alice.page.locator('.me .meta.net').filter({ hasNotText: 'us-east', hasText: / ms$/ }).waitFor();
  await alice.send('my region is gone');
  await agree('my region is gone');
  await people.bob.send('we hear you');
  await agree('we hear you');
}

// Other tests check these steps with a scripted server. `make check-web` runs them with real regions.
const more = [changes, thread, detour, offline, photos, filesLater, direct, ...points, removed, levels];

// Each step continues where the previous one ended.
test('three users chat in three regions', async () => {
  const come = ([name, url]) => Person.open(browser, name, url, { routes: name === 'alice' ? between : undefined });
  for (const person of await Promise.all(Object.entries(LINKS).map(come))) people[person.name] = person;
  const steps = [room, talk, changes, thread, detour, cut, offline, files, players, photos, filesLater, invited,
    direct, blocked, ...points, removed, profile, levels, elsewhere];
  for (const step of steps) if (PARLEY_ALL || !more.includes(step)) await step();
  await all((p) => p.leave());
});
