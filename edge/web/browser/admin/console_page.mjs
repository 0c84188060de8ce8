// ConsolePage: what an administrator does in the console.

import assert from 'node:assert/strict';
import { eventually } from '../person.mjs';

/** @import { Locator, Page } from 'playwright-core' */

export class ConsolePage {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    /** The dialog on top. */
    this.dialog = page.locator('dialog[open]').last();
  }

  /** @param {string} name */
  button(name) {
    return this.page.getByRole('button', { name, exact: true });
  }

  /** @param {string} title of a section */
  async go(title) {
    if (!await this.page.locator('.console').isVisible()) await this.button('Admin console').click();
    await this.page.getByRole('navigation', { name: 'Admin console' }).getByRole('link', { name: title }).click();
    await this.page.getByRole('heading', { name: title, level: 1 }).waitFor();
  }

  /** @param {string | RegExp} text */
  row(text) {
    return this.page.getByRole('row').filter({ has: this.page.getByRole('rowheader').filter({ hasText: text }) });
  }

  /**
   * Chooses from the menu of a row.
   * @param {string} subject
   * @param {string} action
   */
  async act(subject, action) {
    await this.button(`Actions for ${subject}`).click();
    await this.page.getByRole('menuitem', { name: action, exact: true }).click();
  }

  /**
   * Refreshes the list until it has an element, because a change takes a moment to reach other regions.
   * @param {Locator} locator
   */
  async refreshUntil(locator) {
    const list = this.page.locator('.listing').last();
    await eventually(async () => {
      await list.getByRole('button', { name: 'Refresh' }).click();
      await list.and(this.page.locator('[aria-busy=false]')).waitFor();
      assert.ok(await locator.isVisible(), await list.innerText());
    });
  }

  /** @param {string} name a button of the dialog on top */
  async answer(name) {
    await this.dialog.getByRole('button', { name, exact: true }).click();
  }

  /** @param {string | RegExp} text */
  async sees(text) {
    await this.page.getByText(text).filter({ visible: true }).first().waitFor();
  }
}
