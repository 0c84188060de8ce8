import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Conversation } from '../static/js/state/conversation.mjs';
import { conversation, event, US } from './fake.mjs';

/** @param {object[]} events */
function holding(events) {
  const c = new Conversation(conversation({ last: events[0] }));
  c.restore({ cursor: `${US}:9`, events, more: true, loaded: true });
  return c;
}

test('expired messages leave the view and the archive, and end the history', () => {
  const c = holding([event(US, 8, 80, { text: 'secret' }), event(US, 9, 90, { text: 'recent' })]);
  const { mark } = c.record(10);
  c.update(conversation({ retention_days: 30, expired_before: 85 }));
  const record = c.record(10);
  assert.notEqual(record.mark, mark);
  assert.doesNotMatch(JSON.stringify(record), /secret/);
  assert.deepEqual(c.unexpired.map(({ text }) => text), ['recent']);
  assert.equal(c.log.more, false);
  assert.deepEqual([new Conversation(record).retentionDays, new Conversation(record).expiredBefore], [30, 85]);
});

test('a message that a slow clock has dated too early does not end the history', () => {
  const c = holding([event(US, 9, 5, { epoch: 1 })]);
  c.update(conversation({ retention_days: 30, expired_before: 85 }));
  assert.equal(c.log.more, true);
});
