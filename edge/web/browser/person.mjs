// Person: a user at a page of the web client, with the actions that tests need.

import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

export const PATIENCE = 120_000; // ms; nothing is asserted to be fast, and others may keep the machine busy

// A service worker would answer in place of the routes of a test.
export const DESK = { viewport: { width: 1000, height: 700 }, serviceWorkers: 'block' };
export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, serviceWorkers: 'block' };

// launch starts the browser that the Go test has found: one without notifications, or Chromium itself.
// With the folder of a profile, it returns a context that keeps its files on disk.
export function launch({ notifies = false, args = [], profile = '', serviceWorkers = 'block' } = {}) {
  const options = {
    executablePath: notifies ? process.env.PARLEY_CHROMIUM : process.env.PARLEY_SHELL, chromiumSandbox: false, // tests may run as root
    args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync', ...args],
  };
  if (!profile) return chromium.launch(options);
  return chromium.launchPersistentContext(profile, { ...DESK, ...options, serviceWorkers });
}

export class Person {
  // open opens the link of a user in a new browser context. routes is called with the page before it is loaded, and enter after
  // it: the default confirms the sign-in. With offline, open does not wait for a connection.
  static async open(browser, name, url, { routes = () => {}, enter = agree(name), offline = false, context, ...options } = {}) {
    const person = new this();
    const own = context ?? await browser.newContext({ ...DESK, ...options });
    own.setDefaultTimeout(PATIENCE);
    const page = await own.newPage();
    Object.assign(person, { name, url, context: own, page, problems: [] });
    page.on('pageerror', (error) => person.problems.push(error.stack));
    page.on('console', (message) => {
      // That the network fails is no problem of the page's.
      if (message.type() === 'error' && !/Failed to load resource|WebSocket (connection to|is already)/.test(message.text())) person.problems.push(message.text());
    });
    await routes(page);
    await page.goto(url);
    await enter(page);
    if (!offline) await person.online();
    return person;
  }

  async online() {
    await this.page.locator('.shell[data-state="online"]').waitFor();
  }

  // leave closes the page, and fails if it had problems other than those that match expected.
  async leave(expected) {
    await this.page.close();
    assert.deepEqual(this.problems.filter((text) => !expected?.test(text)), [], `in the page of ${this.name}`);
  }

  get field() { return this.page.getByRole('textbox', { name: 'Message' }); }

  conv(title) {
    return this.page.locator('.conv', { has: this.page.locator('.conv-title', { hasText: exactly(title) }) });
  }

  async choose(title) {
    await this.conv(title).click();
    await this.page.locator('.conversation-title h2', { hasText: exactly(title) }).waitFor();
  }

  async send(text) {
    await this.field.fill(text);
    await this.page.getByRole('button', { name: 'Send', exact: true }).click();
  }

  // message is one that has been sent.
  message(text) {
    return this.page.locator('[data-id]').filter({ has: this.page.locator('.bubble > p', { hasText: exactly(text) }) });
  }

  async receives(text) {
    await this.message(text).waitFor();
  }

  // messageTexts returns the texts of the messages, in order.
  messageTexts() {
    return this.page.locator('[data-id] .bubble > p').allTextContents();
  }

  // act opens the menu of a message and chooses from it.
  async act(text, action) {
    await this.message(text).hover();
    await this.message(text).locator('.more-button').click();
    await this.page.getByRole('menuitem', { name: action, exact: true }).click();
  }

  // reactions are those of a message: what, how many, and whether this person's is among them.
  reactions(text) {
    return this.message(text).locator('.chip').evaluateAll((chips) => chips.map((c) => [
      c.firstChild.textContent, Number(c.lastChild.textContent), c.getAttribute('aria-pressed') === 'true']));
  }

  get panel() { return this.page.getByRole('complementary', { name: 'Details' }); }

  // details shows a tab of the open conversation's details.
  async details(tab) {
    if (!await this.panel.isVisible()) await this.page.locator('.conversation-body .conversation-title').click();
    await this.panel.getByRole('tab', { name: tab }).click();
  }

  async closeDetails() {
    await this.page.getByRole('button', { name: 'Close details' }).click();
    await this.panel.waitFor({ state: 'detached' });
  }

  // manage chooses from a member's menu in the Members tab.
  async manage(user, action) {
    await this.page.getByRole('button', { name: `Manage ${user}`, exact: true }).click();
    await this.page.getByRole('menuitem', { name: action }).click();
  }

  // answer confirms the question of a dialog.
  async answer(label) {
    await this.page.getByRole('dialog').getByRole('button', { name: label, exact: true }).click();
    await this.page.getByRole('dialog').waitFor({ state: 'detached' });
  }

  // settings opens a section of the settings.
  async settings(section) {
    await this.page.locator('.me').click();
    await this.page.getByRole('tab', { name: section }).click();
  }

  // editRoom changes a field of the open room.
  async editRoom(label, text) {
    await this.details('About');
    await this.page.getByRole('button', { name: 'Edit…' }).click();
    await this.page.getByRole('textbox', { name: label }).fill(text);
    await this.answer('Save');
    await this.closeDetails();
  }

  // start makes a conversation.
  async start(people, room = '') {
    await this.page.getByRole('button', { name: 'New conversation' }).click();
    await this.page.getByRole('textbox', { name: 'To', exact: true }).fill(people);
    await this.page.getByRole('textbox', { name: 'Room name' }).fill(room);
    await this.page.getByRole('button', { name: 'Create', exact: true }).click();
    await this.page.getByRole('dialog').waitFor({ state: 'detached' });
  }
}

// agree confirms the sign-in by a link.
const agree = (name) => (page) => page.getByRole('button', { name: `Sign in as ${name}` }).click();

export function exactly(text) {
  return new RegExp(`^${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`);
}

// eventually calls f until it does not throw.
export async function eventually(f) {
  const end = Date.now() + PATIENCE;
  for (;;) {
    try {
      return await f();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
    await new Promise((resolve) => { setTimeout(resolve, 50); });
  }
}

/** Lists the notifications of a page's origin. It takes the lock that the client takes, or Chromium could lose one. */
export const notificationsOf = (page) => page.evaluate(async () => {
  const worker = await navigator.serviceWorker.ready;
  const shown = await navigator.locks.request('notifications', () => worker.getNotifications());
  return shown.map(({ title, body, requireInteraction }) => ({ title, body, requireInteraction }));
});

/** Presses a key on a message, after the keyboard navigation without which it would go to the composer. */
export async function command(message, key) {
  await message.press('ArrowLeft');
  await message.press(key);
}
