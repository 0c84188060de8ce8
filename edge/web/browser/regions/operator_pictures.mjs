// The manual's screenshots of the admin console, with the users and rooms that pictures.mjs has left, and of the example
// SLO report.

import { execFileSync } from 'node:child_process';
import { ConsolePage } from '../admin/console_page.mjs';
import { launch, Person } from '../person.mjs';

const { PARLEY_LINKS = '{}', PARLEY_PICTURES, PARLEY_PROGRAM = '', PARLEY_ADMIN = '' } = process.env;
const browser = await launch();

execFileSync(PARLEY_PROGRAM, ['admin', 'promote', '--admin', PARLEY_ADMIN, '--user', 'alice']);
const screen = { deviceScaleFactor: 2, viewport: { width: 1100, height: 500 } };
const alice = await Person.open(browser, 'alice', JSON.parse(PARLEY_LINKS).alice, screen);
const adminConsole = new ConsolePage(alice.page);
await adminConsole.go('Rooms');
await adminConsole.refreshUntil(adminConsole.row('Release 2.4'));
await alice.page.getByRole('heading', { name: 'Rooms', level: 1 }).click();
await alice.page.screenshot({ path: `${PARLEY_PICTURES}/admin-console.png`, animations: 'disabled' });
await alice.leave();

/**
 * Takes a screenshot of the report from its top.
 * @param {string} name
 * @param {string} end selects the first element to leave out
 */
async function report(name, end) {
  const width = 1120;
  const page = await browser.newPage({ deviceScaleFactor: 1.5, viewport: { width, height: 800 } });
  await page.goto(new URL('../../../../docs/operate/slo-report.html', import.meta.url).href);
  const height = await page.locator(end).evaluate((element) => element.getBoundingClientRect().top);
  const clip = { x: 0, y: 0, width, height };
  await page.screenshot({ path: `${PARLEY_PICTURES}/${name}.png`, fullPage: true, clip });
}

await report('slo-summary', '#causes');
await report('slo-report', ':text-is("Details")');
await browser.close();
