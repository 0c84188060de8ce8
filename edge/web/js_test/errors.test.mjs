// What users are told when something fails.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explain, explainDisconnect, explainUpload } from '../static/js/shared/errors.mjs';
import { CONV, Tab, US } from './fake.mjs';

const CODES = [
  'bad_frame', 'bad_request', 'unauthenticated', 'forbidden', 'not_found', 'conflict', 'too_large', 'rate_limited',
  'unavailable', 'unsupported', 'internal', 'lost', 'a_future_code',
];

test('every error is a sentence, and none repeats a message for developers', () => {
  const types = 'history create add remove rename topic role pin unpin invite uninvite join profile search push block'
    + ' rooms join_room configure delete_room report ban unban bans activity';
  const requests = [
    ...types.split(' ').map((t) => ({ t })),
    ...['message', 'edit', 'delete', 'reaction'].map((kind) => ({ t: 'send', kind })),
    ...['forward', 'files'].map((field) => ({ t: 'send', [field]: {} })),
    ...['level', 'email', 'email_code', 'favourite', 'marked_unread', 'quiet'].map((f) => ({ t: 'notify', [f]: '' })),
  ];
  for (const message of ['size: 0 bytes: want 1 to 5', 'conv: 0 bytes.', '0 bytes']) {
    const sentences = [
      ...requests.flatMap((request) => CODES.map((code) => explain({ code, message }, request))),
      ...[400, 401, 403, 404, 413, 415, 429, 500, 503].map((status) => explainUpload('POST', status, message)),
    ];
    for (const sentence of sentences) {
      assert.match(sentence, /^[A-Z].*[.…]$/);
      assert.doesNotMatch(sentence, /bytes|undefined/);
    }
  }
});

test('the sentence depends on what the user was doing', () => {
  for (const [code, request, want] of [
    ['not_found', { t: 'join' }, /invite link has expired/],
    ['not_found', { t: 'send', kind: 'reaction' }, /message was deleted/],
    ['not_found', { t: 'send', kind: 'message', forward: {} }, /original message/],
    ['conflict', { t: 'invite' }, /too many invite links/],
    ['conflict', { t: 'notify', favourite: false }, /1,000 favorites/],
    ['conflict', { t: 'notify', email: 'a@example.net' }, /too many codes/],
  ]) assert.match(explain({ code }, request), want);
  assert.match(explainUpload('PATCH', 400, 'content: it is text/plain'), /file type isn’t allowed/);
});

test('a sentence of the server about a zone is shown as it is, and its other sentences are not', () => {
  const message = "bob can't join this room. It's stored only in the eu zone.";
  assert.equal(explain({ code: 'forbidden', message }, { t: 'add' }), message);
  assert.equal(explain({ code: 'forbidden', message }, { t: 'send', files: [] }, 'You blocked bob.'), message);
  const other = { code: 'forbidden', message: "This message can't be sent." };
  assert.equal(explain(other, { t: 'send' }, 'You blocked bob.'), 'You blocked bob.');
});

test('the server tells apart the causes of a rejected pin or role', () => {
  for (const [t, code, message] of [
    ['pin', 'conflict', 'You can pin up to 100 messages in a conversation. Unpin one first.'],
    ['role', 'forbidden', 'The account of bob is deactivated.'],
  ]) assert.equal(explain({ code, message }, { t }), message);
});

test('a user who adds people after being removed is told so', () => {
  const request = { t: 'add', conv: CONV, users: ['dan'] };
  const message = `Conversation ${CONV} doesn't exist, or you aren't a member of it.`;
  assert.match(explain({ code: 'not_found', message }, request), /no longer a member/);
  assert.match(explain({ code: 'not_found', message: 'user dan is not registered' }, request), /find “dan”/);
});

test('an unknown user is named, however the server words it', () => {
  for (const [users, message, want] of [
    [['dan'], '', '“dan”'],
    [['dan', 'dana'], 'user dana is not registered', '“dana”'],
    [['dan', 'dana'], 'users: "dan": no such user', '“dan”'],
    [['dan', 'dana'], 'user dan: unknown', '“dan”'],
    [['dan', 'dana'], 'no such user', 'one of these people'],
  ]) assert.ok(explain({ code: 'not_found', message }, { t: 'add', users }).startsWith(`Couldn’t find ${want}.`), message);
});

test('a rejected search says what to correct', () => {
  for (const [query, want, message] of [
    ['tea from:', /username after “from:”/],
    ['from:“Bob Lee”', /find “Bob Lee”/, 'query: from:Bob Lee isn’t a valid filter.'],
    ['from:Twin', /^More than one/, 'More than one person is named "Twin".'],
    ['in:', /room or a username/],
    ['has:cake', /has:file or has:link/],
    ['from:@bob before:monday', /date after “before:”/],
    ['on:2026-02-30', /date after “on:”/],
    ['tea '.repeat(51), /too long/],
    ['?!', /Enter a word/],
    ['tea in:"book club"', /named “book club”/, 'query: in:book club: no such conversation'],
    ['tea in:launch after:2026-01-31', /too broad/, 'query: too many matches'],
  ]) assert.match(explain({ code: 'bad_request', message }, { t: 'search', query }), want);
});

test('files that are empty, too large or too many are rejected before an upload begins', async () => {
  const { client: { files } } = await Tab.start({ limits: { file_bytes: 100 * 2 ** 20 } });
  const file = (size, name = 'a.txt') => ({ name, size });
  for (const [some, message] of [
    [[file(0)], 'This file is empty. Choose another file.'],
    [[file(1), file(0, 'b.txt')], '“b.txt” is empty. Choose another file.'],
    [[file(2 ** 30)], 'This file is too large. Choose a file under 100 MB.'],
    [Array(11).fill(file(1)), 'You can attach up to 10 files to a message.'],
  ]) assert.throws(() => files.add('draft', some, CONV), { message });
  assert.deepEqual(files.of('draft'), []);
});

test('a pin beyond the limit is rejected without a request', async () => {
  const t = await Tab.start();
  t.conv.pins = Array(100).fill({});
  await assert.rejects(t.client.pins.change(t.conv, `${US}/1`, true), /up to 100 messages/);
  assert.deepEqual(t.socket.take('pin'), []);
});

test('a user with too many connections is told to close some, until the cause changes', async () => {
  const t = await Tab.start();
  const { connection } = t.client;
  const reconnect = async () => {
    await t.time.pass(connection.retryAt - t.time.t);
    t.socket.open();
  };
  await t.socket.drop();
  await reconnect();
  await t.socket.answer('hello', { t: 'error', code: 'rate_limited', message: 'too many', retry_ms: 1000 });
  assert.match(explainDisconnect(connection), /Close other Parley tabs/);
  await reconnect();
  await t.socket.drop();
  assert.match(explainDisconnect(connection), /Can’t reach Parley/);
  connection.network(false);
  assert.match(explainDisconnect(connection), /You’re offline/);
});

test('a block doesn’t hide why a deletion was refused', () => {
  const message = 'This message has already been deleted.';
  assert.equal(explain({ code: 'forbidden', message }, { t: 'send', kind: 'delete' }, 'You blocked bob.'), message);
});
