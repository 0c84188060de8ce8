// Whom a name means, in any script and in rooms of any size.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressed, calls, mentioned, mentions } from '../static/js/shared/mentions.mjs';
import { hasWord } from '../static/js/shared/names.mjs';
import { conversation, CONV, settle, Tab } from './fake.mjs';

/** @type {Record<string, string>} */
const NAMES = {
  alex: 'Alex Weber', kim: 'Alex Kim', bob: 'Bob Lee', jos: '', taro: '田中 太郎', tanaka: '田中', minjun: '김민준',
  ahmed: 'أحمد علي', yamada: 'ヤマダ', strauss: 'Strauß',
};
const MEMBERS = Object.keys(NAMES).map((user) => ({ user, home: 'us-east' }));
const nameOf = (user) => NAMES[user] ?? '';

test('a whole name mentions its owner, and a given name or a name in doubt mentions nobody', () => {
  for (const [text, want] of [
    ['@Alex Kim, hi', 'kim'], ['@Alex Weber', 'alex'], ['@alex hi', 'alex'], ['@Bob hi', 'bob'], ['@Alex hi'],
    ['@Bob Stone'], ['@bob Stone is here', 'bob'], ['@Bob I agree', 'bob'], ['@Bob, Stone is here', 'bob'],
    ['@Here Please look', '@active'], ['@Strauss Please look', 'strauss'],
    ['@alex kim'], ['@太郎'], ['@민준'], ['@김민준님', 'minjun'], ['@José'], ['@STRAUSS', 'strauss'],
    ['@田中太郎さん', 'taro'], ['＠田中\u3000太郎', 'taro'], ['@田中さん', 'tanaka'], ['@ﾔﾏﾀﾞさん', 'yamada'], ['@ﾔﾏﾀ'],
    ['確認＠bob、お願い', 'bob'], ['＠ｂｏｂ', 'bob'], ['＠room', '@room'], ['ｍｅ＠ｂｏｂ'], ['@أَحْمَد علي، مرحبا', 'ahmed'],
  ]) {
    assert.equal(addressed(text, MEMBERS, true, nameOf)?.join(), want, text);
    assert.equal(mentions(text, new Map(Object.entries(NAMES))).map((part) => part.text).join(''), text);
  }
});

test('readers mark the mention that a sender has made, even if it looks like a full name', () => {
  assert.equal(mentions('@Bob Please look', new Map([['bob', 'Bob Lee']]))[0].user, 'bob');
});

test('while some members are unknown, a word that may begin a name mentions nobody', () => {
  for (const [text, want] of [
    ['@Alex Kim'], ['@Alex Weber', 'Alex'], ['@alex hi', 'alex'], ['@Carol, hi', 'Carol'], ['@José'], ['@田中'],
  ]) assert.equal(addressed(text, [{ user: 'alex' }], false, nameOf)?.join(), want, text);
});

test('a given name suggests its owner', () => {
  for (const [user, typed] of [['taro', '太郎'], ['taro', '田中太'], ['minjun', '민준'], ['minjun', '민주'], ['kim', 'ki']]) {
    assert.ok(hasWord(NAMES[user], typed), typed);
  }
  assert.ok(!hasWord('Alex Kim', 'im'));
});

/** Opens a room of 250, of which only alice and alex are loaded. */
async function inLargeRoom() {
  const tab = await Tab.start();
  await tab.open();
  tab.conv.count = 250;
  tab.conv.people = [{ user: 'alice' }, { user: 'alex' }];
  return tab;
}

const found = (...users) => ({
  t: 'profiles', conv: CONV, users: users.map((user) => ({ user, name: NAMES[user] })),
  members: users.map((user) => ({ user, home: 'us-east' })),
});

async function sent(tab) {
  await settle();
  return tab.socket.take('send')[0];
}

test('a message waits for the members whom its names may mean', async () => {
  const tab = await inLargeRoom();
  tab.client.send(CONV, { text: '@田中太郎さん' });
  assert.equal((await tab.socket.answer('find', { ...found('tanaka'), incomplete: true })).text, '田');
  assert.equal((await tab.socket.answer('find', found('tanaka', 'taro'))).text, '田中');
  assert.deepEqual((await sent(tab)).mentions, ['taro']);
});

for (const [what, inRoom, inDirectory, want] of [
  ['mentions a member beyond the first page', found('alex', 'kim'), found('kim'), ['kim']],
  ['mentions nobody if he is no member', found('alex'), found('kim'), undefined],
  ['mentions nobody if nobody has that name', found('alex'), found(), undefined],
  ['mentions nobody if that is forbidden', { t: 'error', code: 'forbidden', message: '' }, found('kim'), undefined],
  ['mentions nobody if the search fails', { t: 'error', code: 'unavailable', message: '' }, found(), undefined],
]) {
  test(`"@Alex Kim" ${what}`, async () => {
    const tab = await inLargeRoom();
    tab.client.send(CONV, { text: '@Alex Kim hi' });
    for (const { id, conv } of tab.socket.take('find')) {
      await tab.socket.frame({ re: id, ...conv ? inRoom : inDirectory });
    }
    assert.deepEqual((await sent(tab)).mentions, want);
  });
}

test('a known username is sent at once, and readers don’t take one in doubt for a mention', async () => {
  const tab = await inLargeRoom();
  const search = tab.client.profiles.members.candidates(tab.conv, 'al');
  await settle();
  await tab.socket.answer('find', found('alex', 'kim'));
  await search;
  await tab.client.profiles.members.candidates(tab.conv, 'alex k'); // needs no request

  tab.client.send(CONV, { text: '@alex kim' });
  const message = await sent(tab);
  assert.equal(calls(message, 'alex'), false);
  assert.ok(!new Map(mentioned(message, new Set(['alex']), nameOf)).has('alex'));
});

test('a lookup is repeated after a reconnect, but the mentions of a sent message never change', async () => {
  const tab = await inLargeRoom();
  tab.client.send(CONV, { text: '@김민준' });
  await tab.again({ conversations: [conversation({ kind: 'room', member_count: 250 })] });
  await tab.socket.answer('find', found('minjun'));
  assert.deepEqual((await sent(tab)).mentions, ['minjun']);

  tab.client.profiles.learn([{ user: 'minjun', name: 'Min' }]);
  await tab.again();
  assert.deepEqual((await sent(tab)).mentions, ['minjun']);
});

test('nothing that is typed in an encrypted conversation is searched for', async () => {
  const tab = await Tab.start();
  const c = { id: CONV, isEncrypted: true, count: MEMBERS.length, people: MEMBERS };
  tab.client.profiles.learn(found(...Object.keys(NAMES)).users);
  await tab.client.profiles.members.candidates(c, 'Alex');
  assert.deepEqual(await tab.client.profiles.members.resolve(c, '@Alex Kim'), ['kim']);
  assert.deepEqual(tab.socket.take('find'), []);
});

test('the commas of any script separate names', async () => {
  const { client } = await Tab.start();
  assert.deepEqual(await client.profiles.namesIn('أحمد، علي؛ 田中；bob'), ['أحمد', 'علي', '田中', 'bob']);
});
