// The sentences of the encryption library, as the web client shows them.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { EncryptionError, ERASED, NOBODY_ADMITS, UNCONFIRMED_CODE } from '../../client/js/e2e/errors.mjs';
import { warningText } from '../../client/js/e2e/warnings.mjs';
import { useLanguage } from '../static/js/shared/i18n.mjs';

// Modules translate their constants when they load, so the others are imported after this.
useLanguage({
  language: 'de',
  texts: {
    "That recovery code isn't correct. Check it and try again.": 'Falscher Code.',
    "This message wasn't encrypted, so it may be forged and is hidden. Ask the sender to send it again.": 'Gefälscht?',
    'The encryption key of {names} has changed. Compare safety numbers, and then accept the new key._one':
      '{names} hat einen neuen Schlüssel.',
    'Signed with a key that the sender has since replaced.': 'Alter Schlüssel.',
    '{browser} on {system}': '{browser} unter {system}',
  },
});
const { deviceLabel } = await import('../static/js/shared/device_label.mjs');
const { Keyring } = await import('../static/js/e2e/keyring.mjs');
const { withTranslatedErrors } = await import('../static/js/e2e/sentences.mjs');
const { Vault } = await import('../static/js/e2e/vault.mjs');
const { serve } = await import('./e2e_server.mjs');
const { Tab } = await import('./fake.mjs');

/** Returns Alice's keyring in a room with Bob, and a function that opens an event with it. */
async function room(t) {
  const server = serve(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const { id } = await bob.createRoom({ members: ['alice'] });
  const loadEncryption = async (client) => new Keyring(client, alice, await Vault.open(client, alice.store));
  const { client } = await Tab.start({ encryption: true }, { env: { loadEncryption } });
  const keyring = await client.encrypted.load();
  const open = async (event) => {
    const screened = client.encrypted.screen({ ...event, t: 'event' });
    await keyring.reader.settled([screened]);
    return screened;
  };
  return { bob, id, keyring, open };
}

test('the keyring’s errors are translated, and keep their code and users', async (t) => {
  const { keyring } = await room(t);
  await assert.rejects(keyring.e2e.recover('wrong'), { code: 'wrong_recovery_code', message: 'Falscher Code.' });
  await assert.rejects(keyring.e2e.acceptKey('bob', 'another'),
    { code: 'key_changed', users: ['bob'], message: 'bob hat einen neuen Schlüssel.' });
});

test('an error keeps its recovery code, and errors of others keep their message', async () => {
  const api = withTranslatedErrors({
    atOnce() { throw Object.assign(new EncryptionError('wrong_recovery_code'), { recoveryCode: 'ABCD' }); },
    later: () => Promise.reject(Object.assign(new Error('The server’s.'), { code: 'unavailable' })),
  });
  assert.throws(api.atOnce, { message: 'Falscher Code.', recoveryCode: 'ABCD' });
  await assert.rejects(api.later, { message: 'The server’s.' });
});

test('warnings and the reasons of unreadable messages are translated', async (t) => {
  const { bob, id, keyring, open } = await room(t);
  const early = await bob.send(id, 'early');
  assert.equal((await open({ ...early, text: 'forged' })).unreadable.message, 'Gefälscht?');
  assert.equal((await open(early)).text, 'early');

  await bob.reset();
  const { key } = await bob.person('bob');
  keyring.receive({ t: 'records_changed', user: 'bob' });
  await keyring.e2e.person('bob');
  await keyring.e2e.acceptKey('bob', key);
  const { code, text } = (await open(early)).warning;
  assert.deepEqual([code, text], ['former_key', 'Alter Schlüssel.']);
});

test('only the names that the web client gives to devices are translated', () => {
  const names = ['Firefox on Linux', 'Bot on Linux', 'Firefox on fire', 'Firefox on Linux (work)', ''];
  assert.deepEqual(names.map(deviceLabel), ['Firefox unter Linux', ...names.slice(1)]);
});

test('each of the library’s sentences has a translatable one with the same English', async () => {
  useLanguage({ language: 'en' });
  const { sentenceOf, WARNINGS } = await import('../static/js/e2e/sentences.mjs?english');
  const codesIn = (name) => {
    const source = readFileSync(new URL(`../../client/js/e2e/${name}`, import.meta.url), 'utf8');
    return [...source.matchAll(/^ {2}(\w+): ['"]/gm)].map(([, code]) => code);
  };
  const codes = codesIn('errors.mjs');
  assert.ok(codes.includes('unavailable'));

  const errors = [
    ...[['bob'], ['bob', 'carol', 'dave']].flatMap((users) => codes.map((code) => new EncryptionError(code, users))),
    new EncryptionError('key_changed', ['alice'], UNCONFIRMED_CODE),
    new EncryptionError('not_admitted', [], NOBODY_ADMITS),
    new EncryptionError('no_keys', ['bob'], ERASED),
  ];
  for (const error of errors) assert.equal(sentenceOf({ ...error, message: 'untranslated' }), error.message);
  assert.deepEqual(WARNINGS, Object.fromEntries(codesIn('warnings.mjs').map((code) => [code, warningText(code)])));
});
