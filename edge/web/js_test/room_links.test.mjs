// Links to rooms and messages.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Places } from '../../client/js/places.mjs';
import { plain } from '../static/js/shared/markdown.mjs';
import { BEGUN_ROOM, RoomNames } from '../static/js/views/view_room_names.mjs';

globalThis.location = { origin: 'https://parley.test' };

const rooms = ['General', 'ops', 'Ops', 'Café', '雑談', 'C++', 'secret']
  .map((name, id) => ({ id: `r${id}`, name, member: true, isPublic: name !== 'secret' }));
const linked = (text) => new RoomNames({ list: () => rooms }).linked(text);

test('a room’s name is linked wherever a mention would be, in any case', () => {
  for (const [text, want] of [
    ['#general.', '<General>.'], ['"#General" “#cafe”', '"<General>" “<Café>”'], ['**#general**', '**<General>**'],
    ['_#general_', '_<General>_'], ['詳細は#generalで、#雑談へ', '詳細は<General>で、<雑談>へ'], ['#c++!', '<C++>!'],
    ['#ops #Ops #OPS', '<ops> <Ops> #OPS'],
  ]) assert.equal(linked(text).replace(/\[#(.+?)\]\(.+?\)/g, '<$1>'), want);
  for (const text of ['#generally', '#general-2', 'a#general', '`#general`', 'https://a.test/#general', '#Secret']) {
    assert.equal(linked(text), text);
  }
  assert.equal(plain(linked('Go!#general [#general]'), 'alice'), 'Go!#General [#General]');
  assert.deepEqual(['詳細は#ge', '"#ge', 'a#ge'].map((text) => BEGUN_ROOM.exec(text)?.[1]), ['ge', 'ge', undefined]);
});

test('a name with brackets is suggested, linked and edited like any other', async () => {
  const id = '17e0b3e9-151b-5c3e-9734-9d6ad2162f4e';
  const list = () => [{ id, name: '[EU] Sales' }, { id: 'r1', name: 'a]b' }]
    .map((room) => ({ ...room, member: true, isPublic: true }));
  const names = new RoomNames({ list });
  const typed = 'Ask #[EU] Sales, not #a]b';
  const sent = names.linked(typed);
  assert.equal(sent, `Ask [#[EU] Sales](https://parley.test/#conv=${id}), not #a]b`);
  assert.equal(plain(sent, 'alice'), typed);
  assert.equal(names.unlinked(sent), typed);
  assert.deepEqual((await names.find('eu', { isEncrypted: true })).map(({ label }) => label), ['#[EU] Sales']);
});

test('a link is the service’s own under each of its GeoDNS names', () => {
  const regions = ['us-east', 'eu-west'].map((name) => ({ name, url: `https://${name}.chat.example.net` }));
  const origins = ['https://chat.example.net', ...regions.map(({ url }) => url)];
  for (const page of origins) {
    const places = new Places(page);
    places.learn([...regions, { name: 'ap-south' }], 'us-east');
    assert.deepEqual(origins.filter((origin) => !places.isOwn(origin)), [], page);
    assert.deepEqual(['https://example.net', 'https://x.chat.example.net'].filter((o) => places.isOwn(o)), []);
  }
});

test('a room is suggested and linked in any script', async () => {
  const own = ['製品開発', 'デザイン', 'عام'].map((name, id) => ({ id: `r${id}`, name, member: true, isPublic: true }));
  const names = new RoomNames({ list: () => own });
  const sent = names.linked('＃製品開発と#ﾃﾞｻﾞｲﾝへ #عَام،');
  assert.equal(sent.replace(/\[#(.+?)\]\(.+?\)/g, '<$1>'), '<製品開発>と<デザイン>へ <عام>،');

  const [, word] = BEGUN_ROOM.exec('詳細は＃開発');
  assert.deepEqual((await names.find(word, { isEncrypted: true })).map(({ label }) => label), ['#製品開発']);
});
