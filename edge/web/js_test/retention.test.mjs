import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Conversation } from '../static/js/state/conversation.mjs';
import { conversation, event, US } from './fake.mjs';

/** @param {object[]} events */
function holding(events) {
  const c = new Conversation(conversation({ last: events[0] }));
  c.restore({ cursor: `${US}:60`, events, more: true, sparse: true });
  return c;
}

/** Returns more messages than a log searches for threads that go on. */
const expiring = (more) => Array.from({ length: 59 }, (_, i) => event(US, i + 1, i + 1, { text: 'secret', ...more }));

test('expired messages leave the view and the archive, and end the history', () => {
  const c = holding([...expiring(), event(US, 60, 90, { text: 'recent' })]);
  const { mark } = c.record(10);
  c.update(conversation({ retention_days: 30, expired_before: 85 }));
  const record = c.record(10);
  assert.notEqual(record.mark, mark);
  assert.doesNotMatch(JSON.stringify(record), /secret/);
  assert.deepEqual(c.unexpired.map(({ text }) => text), ['recent']);
  assert.equal(c.log.more, false);
  assert.deepEqual([new Conversation(record).retentionDays, new Conversation(record).expiredBefore], [30, 85]);
});

test('messages that a slow clock has dated too early do not end the history', () => {
  const c = holding(expiring({ epoch: 1 }));
  c.update(conversation({ retention_days: 30, expired_before: 85 }));
  assert.equal(c.log.more, true);
});
