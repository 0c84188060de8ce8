// The example app while the database, which alone has the first message of a direct conversation, is stopped.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';

import { eventually, launch } from '../person.mjs';

const { PARLEY_APP, PARLEY_CONTROL, PARLEY_ORIGIN } = process.env;

test('the app shows recent and new messages, and fills in the old one', async (t) => {
  const env = { ...process.env, PORT: new URL(PARLEY_ORIGIN).port };
  const server = spawn('node', ['server.mjs', '--dev'], { cwd: PARLEY_APP, env, stdio: 'inherit' });
  t.after(() => server.kill());
  await eventually(async () => assert.ok((await fetch(PARLEY_ORIGIN)).ok));

  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage();
  const notice = page.getByText('Some messages are temporarily unavailable.');
  const shows = (...texts) => eventually(async () => {
    const shown = await page.getByRole('listitem').allTextContents();
    assert.deepEqual(shown.map((text) => text.split(': ')[1]), texts);
  });

  await page.goto(`${PARLEY_ORIGIN}/?user=customer-1`);
  await page.getByRole('button', { name: /recent/ }).click();
  await notice.waitFor();
  await shows('kept', 'recent');

  await page.getByLabel('Message').fill('live');
  await page.getByRole('button', { name: 'Send' }).click();
  await shows('kept', 'recent', 'live');

  await fetch(`${PARLEY_CONTROL}/start-database`, { method: 'POST' });
  await shows('old', 'kept', 'recent', 'live');
  await notice.waitFor({ state: 'hidden' });
});
