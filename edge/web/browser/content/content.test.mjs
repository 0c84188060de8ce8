// Highlighted code, emoji codes, forwarding to a person and profiles. The server is scripted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { command, eventually, PHONE } from '../person.mjs';
import { open, room, stay, world } from '../shared.mjs';
import { PAGE } from '../world.mjs';

const NOON = Date.UTC(2027, 0, 15, 12, 0, 30);
const CODE = `// Retry waits for <b>one</b> more attempt.
func Retry(ctx context.Context, n int) error {
	return fmt.Errorf("attempt %d of %d", n, 10)
}`;

Object.assign(world.homes, { dave: 'eu-west', erin: 'us-east' });
const alice = await stay('alice');
const { page } = alice;

const audit = (what, on = page) => check(on, what, ['light', 'dark']);
const button = (name, on = page) => on.getByRole('button', { name, exact: true });
const lastText = (id) => world.conversations.get(id).events.at(-1).text;

async function closeDialog(on = page) {
  await button('Close', on.getByRole('dialog')).click();
  await on.locator('dialog').waitFor({ state: 'detached' });
}

/** Opens a page in a browser context of its own, which `leave` closes. */
async function openAlone(name, options = {}) {
  const person = await open(name, { context: null, ...options });
  const leave = async () => {
    await person.leave();
    await person.context.close();
  };
  return [person, leave];
}

test('the first block with a language downloads the highlighter, and nothing moves', async () => {
  const { send } = room('Review');
  send('bob', '```\nreturn 1\n```');
  const requested = [];
  page.context().on('request', (request) => requested.push(request.url()));
  await alice.choose('Review');
  await page.locator('pre', { hasText: 'return 1' }).waitFor();
  assert.deepEqual([page.workers(), requested.filter((url) => /highlight|\/code\//.test(url))], [[], []]);

  send('bob', `\`\`\`klingon\n${CODE}\n\`\`\``);
  send('bob', `\`\`\`go\n${CODE}\n\`\`\``);
  await alice.send('```diff\n- replicas: 3\n+ replicas: 5\n```');
  await alice.send('```yaml\n# Ours\nlog:\n  keep: 24\n  mode: "fast"\n```');
  await page.locator('[data-id] [data-scope=comment]', { hasText: '# Ours' }).waitFor();
  const [, plain, colored] = await page.locator('pre code').all();
  assert.deepEqual(await colored.locator('[data-scope=keyword]').allTextContents(), ['func', 'return']);
  assert.deepEqual([await colored.textContent(), await plain.locator('*').count()], [CODE, 0]);
  assert.equal((await colored.boundingBox()).height, (await plain.boundingBox()).height);
  await audit('highlighted code');
});

test('code is highlighted offline after the first use', async () => {
  room('Train').send('bob', '```sql\nSELECT 1\n```');
  const [first, leave] = await openAlone('carol', { serviceWorkers: 'allow' });
  await first.page.evaluate(async () => { await navigator.serviceWorker.ready; });
  await first.page.reload();
  await first.choose('Train');
  await first.page.locator('[data-scope=keyword]').waitFor();
  assert.ok(await first.page.evaluate(async () => {
    const kept = await (await caches.open('parley')).keys();
    return kept.some(({ url }) => url.endsWith('/highlight.mjs'));
  }));
  await first.context.setOffline(true);
  const again = await open('carol', { context: first.context, url: `${PAGE}/`, enter: () => {} });
  await again.choose('Train');
  await again.page.locator('[data-scope=keyword]').waitFor();
  await again.leave();
  await leave();
});

test('emoji codes are completed and converted, except in code', async () => {
  const { id } = room('Codes');
  await alice.choose('Codes');
  await alice.send('Ship it :+1: `:+1:`'); // before the list is loaded
  await eventually(() => assert.equal(lastText(id), 'Ship it 👍 `:+1:`'));

  await alice.field.pressSequentially(':+1');
  await page.getByRole('option', { name: 'thumbs up :+1:' }).waitFor();
  await audit('the completion of a code');
  await alice.field.press('Enter');
  await alice.field.pressSequentially(' `a :tada');
  await alice.field.press('Enter');
  await eventually(() => assert.equal(lastText(id), '👍 `a :tada'));
});

test('a message is sent as typed if the list of emoji can’t be loaded', async () => {
  const { id } = room('No list');
  const [bob, leave] = await openAlone('bob', { routes: (p) => p.route(/emoji\.txt/, (route) => route.abort()) });
  await bob.choose('No list');
  await bob.send('Done :tada:');
  await eventually(() => assert.equal(lastText(id), 'Done :tada:'));
  await leave();
});

test('what waits for the list is sent as it was at Enter', async () => {
  const { id, send } = room('Slow list');
  send('bob', 'Typo');
  const [bob, leave] = await openAlone('bob', { routes: (p) => p.route(/emoji\.txt/, () => {}) });
  await bob.choose('Slow list');
  await bob.field.fill('Not finished');
  await bob.act('Typo', 'Edit message');
  await bob.field.fill('Fixed :tada:');
  await bob.page.clock.install({ time: 0 });
  await bob.page.clock.pauseAt(60_000);
  await bob.field.press('Enter');
  await bob.page.keyboard.type(' yet');
  await bob.page.clock.runFor(2000);
  await eventually(() => assert.equal(lastText(id), 'Fixed :tada:'));
  assert.equal(await bob.field.inputValue(), 'Not finished yet');
  await leave();
});

test('a message is forwarded to a person without a conversation, once', async () => {
  room('Plans').send('bob', 'the plan');
  await alice.choose('Plans');
  await alice.act('the plan', 'Forward…');
  const to = page.getByRole('searchbox', { name: 'To' });
  await to.fill('nobody');
  await button('Send to nobody').click();
  await page.getByRole('dialog').getByRole('alert').getByText('nobody').waitFor();

  await to.fill('@da');
  await button('Send to dave').press('Enter');
  await button('Sent to dave').waitFor();
  await page.keyboard.press('Enter');
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Sent', 'the focus stays');
  assert.deepEqual(await page.locator('.targets .member').allTextContents(), ['dave']);
  await audit('forwarding to a person');
  await closeDialog();
  await alice.choose('dave');
  await alice.message('the plan').getByText('Forwarded from bob').waitFor();
  assert.deepEqual(await alice.messageTexts(), ['the plan']);
});

test('a user sets a status that expires, and stops sharing their local time', async () => {
  const [erin, leave] = await openAlone('erin', { timezoneId: 'Europe/Lisbon' });
  const saved = () => world.profiles.get('erin');
  const save = async () => {
    await button('Save', erin.page.locator('form.profile')).click();
    await erin.page.getByText('Saved', { exact: true }).waitFor();
  };
  await eventually(() => assert.equal(saved().time_zone, 'Europe/Lisbon'));
  await erin.page.clock.setFixedTime(NOON);
  await erin.page.locator('.me').click();
  await erin.page.getByRole('textbox', { name: 'Status' }).fill(':palm_tree: On vacation');
  await erin.page.getByLabel('Clear after').selectOption('This week');
  await save();
  const status = ['🌴 On vacation', Date.UTC(2027, 0, 18)];
  assert.deepEqual([saved().status, saved().status_until], status);
  await audit('the status in the settings', erin.page);
  await closeDialog(erin.page);

  await erin.page.locator('.me').click();
  assert.equal(await erin.page.getByLabel('Clear after').locator('option:checked').textContent(),
    'Until the end of Jan 17');
  await erin.page.getByLabel('Share my local time').uncheck();
  await save();
  assert.deepEqual([saved().status, saved().status_until, saved().time_zone], [...status, undefined]);
  await erin.page.getByLabel('Share my local time').check();
  await erin.page.getByRole('textbox', { name: 'Status' }).fill('');
  await save();
  assert.deepEqual([saved().status, saved().time_zone], ['', 'Europe/Lisbon']);
  await leave();
});

for (const [where, options] of Object.entries({ 'a desk': {}, 'a phone': PHONE })) {
  test(`the card and the header show a status and the local time on ${where}`, async () => {
    const status = '🦷 At the dentist';
    world.setProfile('carol', { name: 'Carol Rao', status, status_until: NOON + 3_600_000, time_zone: 'Asia/Kolkata' });
    const { send } = room(`People on ${where}`);
    send('carol', 'Back soon');
    send('bob', 'Ask @carol');
    const [person, leave] = await openAlone('alice', { ...options, timezoneId: 'Europe/London' });
    const on = person.page;
    await on.clock.setFixedTime(NOON);
    await person.choose(`People on ${where}`);
    const card = on.getByRole('dialog', { name: 'Profile' });
    await person.message('Back soon').locator(options.isMobile ? '.avatar' : '.sender').click();
    for (const text of [status, 'Until 1:00 PM', '5:30 PM local time', '5 hours 30 minutes ahead of you', '@carol']) {
      await card.getByText(text).waitFor();
    }
    await audit(`the card on ${where}`, on);
    if (options.isMobile) await touch(on, 'the card');
    await closeDialog(on);

    await command(person.message('Back soon'), 'Enter');
    await on.getByRole('menuitem', { name: 'View profile' }).press('Enter');
    await card.getByText('Carol Rao').waitFor();
    await closeDialog(on);

    await on.locator('.mention').click();
    world.setProfile('carol', { status: 'In a meeting', status_until: NOON + 60_000 });
    await card.getByText('In a meeting').waitFor();
    await button('Message', card).click();
    const header = on.locator('.conversation-body .conversation-title');
    await header.getByText('5:30 PM local time').waitFor();
    await header.getByText('In a meeting').waitFor();
    const [line, shown] = [await header.boundingBox(), await header.getByText('In a meeting').boundingBox()];
    assert.ok(shown.x + shown.width <= line.x + line.width, 'the status isn’t cut off');
    await audit(`the header on ${where}`, on);

    await on.clock.setFixedTime(NOON + 120_000);
    await on.evaluate(() => dispatchEvent(new Event('focus'))); // draws the page before the next full minute
    await header.getByText('5:32 PM local time').waitFor();
    assert.doesNotMatch(await header.textContent(), /meeting/);
    await leave();
  });
}
