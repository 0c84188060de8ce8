// A person who connects directly, and the links between the regions.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Caller } from '../calls/calling.mjs';

const { PARLEY_ADMIN, PARLEY_PROGRAM } = process.env;

/** Changes the link from one region to another. */
export const wan = (from, to, ...how) => (
  promisify(execFile)(PARLEY_PROGRAM, ['admin', 'wan', '--admin', PARLEY_ADMIN, '--from', from, '--to', to, ...how]));

export class Connector extends Caller {
  get link() { return this.page.getByRole('region', { name: 'Direct connection' }); }

  /** Waits for a text in the panel, other than what screen readers hear. */
  shows(text) { return this.link.locator('.link-text').getByText(text).first().waitFor(); }

  /** Sends files, each a path or {name, mimeType, buffer}. */
  async offer(...files) {
    const [chooser] = await Promise.all([this.page.waitForEvent('filechooser'), this.press('Send files')]);
    await chooser.setFiles(files);
  }

  /** Returns the names in the origin's private file system. */
  stored() {
    return this.page.evaluate(async () => Array.fromAsync((await navigator.storage.getDirectory()).keys()));
  }
}

export async function connect(asker, other, title = 'Connected directly') {
  await asker.press('Connect directly');
  await other.press('Accept');
  await Promise.all([asker, other].map((person) => person.shows(title)));
}
