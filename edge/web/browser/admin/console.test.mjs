// The admin console against scripted responses. accounts/team.test.mjs uses it with real regions.
// With PARLEY_PICTURES, it writes screenshots to that folder.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { check } from '../accessible.mjs';
import { DESK, launch, PHONE } from '../person.mjs';
import { Scripted, tokenOf } from '../scripted.mjs';
import { enter } from '../world.mjs';
import { ConsolePage } from './console_page.mjs';
import { LAUNCH, MARKUP, RESPONSES, USERS } from './responses.mjs';

const { PARLEY_PICTURES } = process.env;
const WIDE = { ...DESK, viewport: { width: 1280, height: 800 } };

const world = new Scripted({ alice: 'us-east', bob: 'eu-west' });
world.create('alice', { kind: 'room', name: 'General', members: ['bob'] });
const browser = await launch();
after(() => browser.close());

/**
 * Signs a user in. Only alice is an administrator. responses can be changed later, and requests has [route, body].
 * @param {object} [changed] responses
 * @param {object} [options] of the browser, and the regions that /v1/locate lists
 */
async function open(changed = {}, { name = 'alice', regions, ...options } = {}) {
  const responses = { ...RESPONSES, ...changed };
  const requests = [];
  const downloads = [];
  const routes = async (page) => {
    page.on('request', (request) => downloads.push(request.url()));
    if (regions) await page.route('**/v1/locate', async (route) => route.fulfill({ json: { regions: await regions } }));
    await page.route('**/v1/account', (route) => route.fulfill({ json: { admin: name === 'alice' } }));
    await page.route('**/v1/admin/**', async (route, request) => {
      assert.equal(request.headers().authorization, `Bearer ${tokenOf(name)}`);
      const [path, body] = [request.url().split('/v1/admin/')[1], request.postDataJSON()];
      requests.push([path, body]);
      const response = responses[path] ?? {};
      const json = typeof response === 'function' ? await response(body) : response;
      await route.fulfill({ status: json.status, json });
    });
  };
  const person = await enter(browser, world, name, { ...options, routes });
  const sent = (path) => requests.filter(([other]) => other === path).map(([, body]) => body);
  return Object.assign(new ConsolePage(person.page), { person, responses, downloads, sent });
}

const hasFocus = (locator) => locator.and(locator.page().locator(':focus')).waitFor();

for (const [where, options] of Object.entries({ desk: WIDE, phone: PHONE })) {
  test(`axe-core finds no violation on a ${where}, and nothing scrolls sideways`, async () => {
    const alice = await open({}, options);
    const { page } = alice;
    const judge = async (name, text) => {
      await alice.sees(text);
      for (const theme of ['light', 'dark']) {
        await check(page, name, [theme]);
        if (PARLEY_PICTURES) await page.screenshot({ path: `${PARLEY_PICTURES}/admin-${name}-${where}-${theme}.png` });
      }
      assert.ok(await page.locator('.console > main').evaluate((el) => el.scrollWidth <= el.clientWidth), name);
    };
    const visit = async (title, text) => {
      await alice.go(title);
      await judge(title.toLowerCase().replace(' ', '-'), text);
    };
    await visit('Users', 'Deactivated');
    await alice.act('bob', 'Erase…');
    await judge('erase', '1,832 messages will be deleted.');
    await alice.answer('Cancel');
    await visit('Rooms', 'Some rooms may be missing because ap-south can’t be reached.');
    await alice.button('1,204 members of Launch').click();
    await judge('members', 'Owner · eu-west');
    await alice.answer('Close');
    await visit('Bots', 'Post only');
    await visit('Reports', 'This message was deleted.');
    await visit('Retention', '90 days');
    await alice.button('Change the period of Legal').click();
    await judge('period', 'Keep messages');
    await alice.answer('Cancel');
    await visit('Export', 'Bob');
    await visit('Regions', '2 regions need attention');
    await visit('Audit log', 'Launch · bob');
    await alice.button('Details: Move user').click();
    await judge('entry', 'no link to ap-south');
    await alice.person.leave();
  });
}

test('a stuck link is shown as down, although its region responds', async () => {
  const status = { nodes: [], links: [{ region: 'eu-west', node: 'eu-west-1', why: 'the link is stuck' }] };
  const regions = [{ name: 'us-east' }, { name: 'eu-west' }];
  const alice = await open({ regions: { regions: [{ region: 'us-east', problems: [], status }] } }, { regions });
  await alice.go('Regions');
  await alice.page.getByText('Down', { exact: true }).waitFor();
  await alice.person.leave();
});

test('the console mentions regions only once it knows of several', async () => {
  let tell;
  const regions = new Promise((resolve) => { tell = resolve; });
  const status = { nodes: [{ node: 'chat-1', role: 'voter', ready: true }], links: null };
  const alice = await open({ regions: { regions: [{ region: 'us-east', problems: [], status }] } }, { regions });
  await alice.go('Status');
  await alice.sees('Parley is healthy');
  assert.doesNotMatch(await alice.page.locator('.console').innerText(), /region|us-east/i);
  tell([{ name: 'us-east' }, { name: 'eu-west' }]);
  await alice.page.getByRole('heading', { name: 'us-east' }).waitFor();
  await alice.page.getByRole('link', { name: 'Regions' }).waitFor();
  await alice.person.leave();
});

test('others see no console and download none of it, and its address tells them why', async () => {
  const refusal = { status: 403, code: 'forbidden', detail: 'Only administrators can do this.' };
  const bob = await open({ users: refusal }, { name: 'bob' });
  await bob.person.choose('General');
  assert.deepEqual(bob.downloads.filter((url) => url.includes('/admin/')), []);
  assert.equal(await bob.button('Admin console').count(), 0);
  await bob.page.evaluate(() => { location.hash = '#/admin'; });
  await bob.sees(refusal.detail);
  await bob.person.leave();
});

test('the address survives a reload, and leaving returns to the conversation and its draft', async () => {
  const alice = await open();
  const { page, person } = alice;
  await person.choose('General');
  await person.field.fill('Unsent');
  await alice.button('Admin console').click();
  await hasFocus(page.getByRole('heading', { name: 'Users' }));
  assert.equal(await page.title(), 'Users · Admin console – Parley');
  await page.goBack();
  await hasFocus(person.field);
  await page.goForward();
  await alice.button('Back to chat').click();
  await hasFocus(person.field);
  assert.equal(await person.field.inputValue(), 'Unsent');

  await alice.go('Users');
  await alice.row('Alice').getByRole('link', { name: '2' }).click();
  await alice.row('deploy').waitFor();
  await page.reload();
  await alice.row('deploy').waitFor();
  assert.deepEqual(alice.sent('bots/search'), [{ query: 'alice:' }, { query: 'alice:' }]);
  await person.leave();
});

test('a list pages both ways, starts over for a search, ignores late responses and retries', async () => {
  let release;
  const late = new Promise((resolve) => { release = resolve; });
  const pages = { '': { users: [USERS[0]], next: 'b' }, 'b': { users: [USERS[1]] } };
  const searches = { slow: () => late.then(() => ({ users: [USERS[2]] })), none: () => ({ users: [] }) };
  const alice = await open({ users: ({ query, after: start = '' }) => (query ? searches[query]() : pages[start]) });
  const { page } = alice;
  await alice.go('Users');
  await alice.button('Next').click();
  await alice.row('Bob').waitFor();
  assert.ok(await alice.button('Next').isDisabled());
  await alice.button('Previous').click();
  await alice.row('Alice').waitFor();
  await alice.button('Next').click();
  await alice.sees('Page 2');

  const search = page.getByRole('searchbox', { name: 'Search users' });
  await search.fill('slow');
  await search.press('Enter');
  await search.fill('none');
  await alice.sees('No results');
  assert.deepEqual(alice.sent('users').slice(-2), [{ query: 'slow' }, { query: 'none' }]);
  await Promise.all([page.waitForEvent('requestfinished'), release()]);
  await check(page, 'no results');
  assert.equal(await page.getByRole('row').count(), 0);

  alice.responses.users = { status: 503, code: 'unavailable', detail: 'log: no leader' };
  await alice.button('Refresh').click();
  await alice.sees('Parley is temporarily unavailable. Try again in a moment. (log: no leader)');
  alice.responses.users = RESPONSES.users;
  await alice.button('Try again').click();
  await alice.row('carol').waitFor();
  await alice.person.leave();
});

test('the keyboard alone deactivates a user, but not by pressing Enter twice', async () => {
  const alice = await open({ deactivate: { pending: [{ region: 'ap-south', why: 'no link' }] } });
  const press = async (...keys) => {
    for (const key of keys) await alice.page.keyboard.press(key);
  };
  await alice.go('Users');
  await alice.row('Bob').waitFor();
  await press('/', 'ArrowDown', 'ArrowDown', 'Enter', 'End', 'ArrowUp', 'Enter');
  await alice.sees('Deactivate bob?');
  await press('Enter');
  await hasFocus(alice.button('Actions for bob'));
  assert.deepEqual(alice.sent('deactivate'), []);

  await press('Enter', 'End', 'ArrowUp', 'Enter', 'Tab', 'Enter');
  await alice.sees('ap-south: no link');
  await alice.answer('OK');
  await alice.row('Bob').getByText('Deactivated').waitFor();
  await hasFocus(alice.button('Actions for bob'));
  assert.deepEqual(alice.sent('deactivate'), [{ user: 'bob' }]);

  await press('ArrowUp', 'Enter');
  assert.deepEqual(await alice.page.getByRole('menuitem').allTextContents(), ['Change home region…', 'Export data…']);
  await alice.person.leave();
});

test('each action sends its command once it is confirmed', async () => {
  const alice = await open();
  for (const [section, subject, action, label, route, body, result] of [
    ['Users', 'bob', 'Make administrator…', 'Make administrator', 'promote', { user: 'bob' }, 'bob is now an'],
    ['Users', 'bob', 'Remove administrator role…', 'Remove role', 'demote', { user: 'bob' }, 'bob is no longer an'],
    ['Users', 'bob', 'Sign out everywhere…', 'Sign out', 'revoke', { user: 'bob' }, 'bob was signed out.'],
    ['Rooms', 'Launch', 'Archive…', 'Archive', 'rooms/archive', { room: LAUNCH }, 'Launch was archived.'],
    ['Rooms', 'Launch', 'Unarchive…', 'Unarchive', 'rooms/unarchive', { room: LAUNCH }, 'Launch was unarchived.'],
    ['Bots', 'alice:deploy', 'Revoke…', 'Revoke bot', 'revoke', { user: 'alice:deploy' }, 'alice:deploy was revoked.'],
  ]) {
    const before = alice.sent(route).length;
    await alice.go(section);
    await alice.act(subject, action);
    await alice.answer(label);
    await alice.sees(result);
    assert.deepEqual(alice.sent(route).slice(before), [body], action);
  }
  assert.equal(await alice.row('deploy').count(), 0);

  await alice.go('Rooms');
  await alice.act('Launch', 'Members and bans');
  await alice.button('Actions for alice').click();
  assert.deepEqual(await alice.page.getByRole('menuitem').allTextContents(), ['Remove as owner…']);
  await alice.page.keyboard.press('Escape');
  await alice.act('bob', 'Remove as owner…');
  await alice.answer('Remove as owner');
  await alice.sees('bob is no longer an owner.');
  assert.deepEqual(alice.sent('rooms/set-role'), [{ room: LAUNCH, user: 'bob', role: 'member' }]);
  await alice.act('bob', 'Ban…');
  await alice.answer('Ban');
  await alice.sees('bob was banned.');
  await alice.answer('Close');
  await alice.button('1,203 members of Launch').waitFor();
  assert.deepEqual(await alice.row('Launch').getByRole('link').allTextContents(), ['alice']);

  await alice.go('Reports');
  await alice.button('Delete message…').first().click();
  await alice.answer('Delete message');
  await alice.sees('Message deleted.');
  await alice.button('Dismiss').and(alice.page.locator('.report *')).click();
  await alice.sees('No reports to review');
  assert.deepEqual(alice.sent('reports/resolve'),
    [{ report: '1', outcome: 'deleted' }, { report: '3', outcome: 'dismissed' }]);
  await alice.person.leave();
});

test('erasing needs the user’s name, and an incomplete erasure can be repeated', async () => {
  const alice = await open({ erase: { events: 3, error: 'no link to ap-south' } });
  await alice.go('Users');
  await alice.act('bob', 'Erase…');
  await alice.sees('At least 3 messages will be deleted.');
  await alice.answer('Erase user');
  await alice.sees('The name doesn’t match.');
  assert.deepEqual(alice.sent('erase'), [{ user: 'bob', only_count: true }]);
  await alice.dialog.getByRole('textbox').fill('bob');
  await alice.answer('Erase user');
  await alice.sees('Some of their content hasn’t been erased yet.');
  alice.responses.erase = { events: 1 };
  await alice.answer('Erase user');
  await alice.sees('bob was erased.');
  await alice.person.leave();
});

test('a command that fails after its dialog was closed still says so', async () => {
  let fail;
  const alice = await open({ 'users/move': () => new Promise((resolve) => { fail = resolve; }) });
  await alice.go('Users');
  await alice.act('bob', 'Change home region…');
  await alice.sees('Currently eu-west.');
  assert.deepEqual(await alice.dialog.getByRole('option').allTextContents(), ['us-east']);
  await Promise.all([alice.page.waitForRequest('**/users/move'), alice.answer('Move')]);
  await alice.page.keyboard.press('Escape');
  await alice.go('Bots');
  fail({ status: 409, code: 'conflict', detail: 'bob is already being moved.' });
  await alice.sees('bob is already being moved.');
  await alice.person.leave();
});

test('a reported message stays text, and a ban closes all of its reports', async () => {
  const alice = await open();
  const cards = alice.page.getByRole('list', { name: 'Reports' }).getByRole('listitem');
  await alice.go('Reports');
  await alice.sees(MARKUP);
  assert.equal(await cards.locator('blockquote :is(img, a, strong)').count(), 0);
  assert.deepEqual(await cards.last().locator('.secondary').allTextContents(), ['Dismiss']); // deleted, and direct
  await alice.button('Ban from room…').first().click();
  await alice.dialog.getByRole('checkbox', { name: 'Also delete the message' }).check();
  await alice.dialog.getByRole('checkbox', { name: 'Keep the invite link they joined with' }).check();
  await alice.answer('Ban');
  await alice.sees('bob was banned.');
  await hasFocus(alice.page.locator('.listing'));
  assert.equal(await cards.count(), 1);
  assert.deepEqual(alice.sent('rooms/ban'), [{ room: LAUNCH, user: 'bob', keep_invitations: true }]);
  assert.deepEqual(alice.sent('reports/resolve'), [{ report: '1', outcome: 'deleted' }]);
  await alice.page.getByRole('radio', { name: 'Closed' }).check();
  await alice.sees('Message deleted by alice');
  await alice.person.leave();
});

test('a retention period that deletes messages needs a second confirmation, and forever doesn’t', async () => {
  const alice = await open();
  await alice.go('Retention');
  await alice.button('Add a room…').click();
  await alice.answer('Choose Launch');
  await alice.page.getByLabel('Keep messages').selectOption('days');
  await alice.page.getByLabel('Days').fill('30');
  await alice.answer('Save');
  await alice.sees('At least 1,832 existing messages will be deleted.');
  assert.deepEqual(alice.sent('retention/set'), [{ room: LAUNCH, days: 30, dry_run: true }]);
  await alice.answer('Set period');
  await alice.sees('Messages will be kept for 30 days.');
  assert.deepEqual(alice.sent('retention/set').at(-1), { room: LAUNCH, days: 30, confirm: true });
  await alice.button('Change the default period').click();
  await alice.answer('Save');
  await alice.sees('Messages will be kept forever.');
  await alice.person.leave();
});

test('with a token, an export says what it lacks and is then downloaded', async () => {
  const alice = await open({ 'export?user=bob': { content: 'of the file' } });
  await alice.go('Export');
  await alice.button('Export bob').click();
  await alice.sees('ap-south can’t be reached, so its rooms are missing.');
  const [file] = await Promise.all([alice.page.waitForEvent('download'), alice.answer('Download')]);
  assert.equal(file.suggestedFilename(), 'bob.zip');
  assert.equal(readFileSync(await file.path(), 'utf8'), '{"content":"of the file"}');
  await alice.person.leave();
});

test('the console and its dialogs stay English and left to right in Arabic', async () => {
  const signIn = (page) => page.getByRole('button', { name: 'alice' }).click();
  const alice = await open({}, { ...WIDE, locale: 'ar-EG', enter: signIn });
  const { page } = alice;
  const isEnglish = async (locator) => {
    const seen = await locator.evaluate((el) => [el.lang, el.dir, getComputedStyle(el).textAlign]);
    assert.deepEqual(seen, ['en', 'ltr', 'left']);
    assert.doesNotMatch(await locator.evaluate((el) => el.outerHTML), /\p{sc=Arabic}/u);
  };
  await page.evaluate(() => { location.hash = '#/admin/users'; });
  await page.getByRole('button', { name: /^Actions for/ }).last().click();
  await isEnglish(page.locator('.console'));
  await isEnglish(alice.dialog);
  await page.getByRole('menuitem').last().click();
  await isEnglish(page.locator('.dialog'));
  await alice.person.leave();
});

test('the console’s toasts stay English in Arabic', async () => {
  const signIn = (page) => page.getByRole('button', { name: 'alice' }).click();
  const alice = await open({}, { ...WIDE, locale: 'ar-EG', enter: signIn });
  const { page } = alice;
  await page.evaluate(() => { location.hash = '#/admin/reports'; });
  await page.locator('.console').getByRole('button', { name: 'Dismiss', exact: true }).first().click();
  const toast = page.locator('.toast', { hasText: 'Report dismissed.' });
  const seen = await toast.evaluate((el) => [el.lang, el.dir, el.querySelector('button').ariaLabel]);
  assert.deepEqual(seen, ['en', 'ltr', 'Dismiss']);
  await alice.person.leave();
});
