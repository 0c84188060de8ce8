// A user on a tour, who finds elements by their translated labels.

import assert from 'node:assert/strict';

const literally = (text) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

export class Visitor {
  #catalog;

  /**
   * @param {import('../person.mjs').Person} person
   * @param {Record<string, string>} catalog
   * @param {(screen: string) => Promise<void>} review
   */
  constructor(person, catalog, review) {
    Object.assign(this, { person, page: person.page, review });
    this.#catalog = catalog;
  }

  /**
   * Returns a translation, or a pattern for it if it has placeholders.
   * @param {string} english its key in the catalog
   */
  say(english) {
    const text = this.#catalog[english] ?? assert.fail(`the catalog lacks "${english}"`);
    return text.includes('{') ? new RegExp(text.split(/\{\w+\}/).map(literally).join('.+')) : text;
  }

  find(role, english) {
    return this.page.getByRole(role, { name: this.say(english), exact: true }).last();
  }

  press(english) {
    return this.find('button', english).click();
  }

  /** Waits for a text. */
  sees(english) {
    return this.page.getByText(this.say(english)).filter({ visible: true }).first().waitFor();
  }

  /** Waits for a text, and reviews the screen that has it. */
  async reviewAt(english, screen) {
    await this.sees(english);
    await this.review(screen);
  }

  /** Presses a button or a menu item, and reviews the dialog that it opens. */
  async dialog(english, role = 'button', screen = english) {
    const below = await this.page.locator('.dialog, .picker').count();
    await this.find(role, english).click();
    await this.page.locator('.dialog, .picker').nth(below).waitFor();
    await this.page.locator('dialog.menu:not(.picker)').waitFor({ state: 'detached' });
    await this.review(screen);
  }

  /** Closes the dialogs, except for as many as are to stay at the bottom. */
  async closeDialogs(staying = 0) {
    const dialogs = this.page.locator('dialog');
    for (let last = await dialogs.count() - 1; last >= staying; last--) {
      await this.page.keyboard.press('Escape');
      await dialogs.nth(last).waitFor({ state: 'detached' });
    }
  }

  /** Returns to the list of conversations, which a phone hides behind the open one. */
  async showSidebar() {
    if (!await this.page.locator('.me').isVisible()) await this.press('Back to conversations');
  }

  /** Opens a section of the settings. */
  async openSettings(english) {
    await this.showSidebar();
    await this.page.locator('.me').click();
    await this.find('tab', english).click();
  }

  /** Shows a tab of the open conversation's details. */
  async openDetails(english) {
    await this.page.locator('.conversation-body .conversation-title').click();
    await this.find('tab', english).click();
  }
}
