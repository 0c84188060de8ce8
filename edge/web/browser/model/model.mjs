// Runs the steps of one seed: see model_test.go. Pauses are often shorter than a round trip, so that steps fall into
// the middle of requests.

import { Scenario } from './scenario.mjs';
import { COMMANDS } from './commands.mjs';
import { SCENES } from './scenes.mjs';
import { ANSWERS } from './scenes_answers.mjs';
import { BROWSER } from './scenes_browser.mjs';
import { COSTS } from './scenes_costs.mjs';
import { ERRORS } from './scenes_errors.mjs';
import { LISTS } from './scenes_lists.mjs';
import { OUTAGES } from './scenes_outages.mjs';
import { PAGING } from './scenes_paging.mjs';
import { RECONNECTS } from './scenes_reconnects.mjs';
import { FAULTS, passDay } from './steps_faults.mjs';
import { OTHERS } from './steps_others.mjs';
import { USER } from './steps_user.mjs';

const DAYS = 3;
const PAUSES = [0, 0, 5, 30, 100, 700]; // ms
const CHECK_CHANCE = 0.07;
const REPORTED_FRAMES = 120;
const REPORTED_LENGTH = 400; // characters of each
const STEPS = {
  ...OTHERS, ...USER, ...FAULTS, ...COMMANDS,
  ...SCENES, ...ANSWERS, ...BROWSER, ...COSTS, ...ERRORS, ...LISTS, ...OUTAGES, ...PAGING, ...RECONNECTS,
};

const seed = Number(process.argv[2]);
const s = new Scenario(seed);

/** Returns the names of all steps in random order. Unlike independent draws, this leaves out no rare kind of step. */
function shuffleSteps() {
  const names = Object.entries(STEPS)
    .flatMap(([name, [weight]]) => Array(Math.floor(DAYS * weight + s.random())).fill(name));
  return names.map((name) => [s.random(), name]).sort(([a], [b]) => a - b).map(([, name]) => name);
}

async function run(name, step = STEPS[name][1]) {
  await s.run(name, step);
  await s.world.pass(s.pick(PAUSES));
}

/** Has a failure report the last frames, because a rare one may not come again. FRAMES=1 reports all. */
function traceFrames() {
  const frames = [];
  s.network.trace = (line) => {
    if (process.env.FRAMES) process.stderr.write(`\n${line}\n`);
    else frames.push(line);
  };
  process.on('exit', (status) => {
    const lines = frames.slice(-REPORTED_FRAMES).map((line) => `${line.slice(0, REPORTED_LENGTH)}\n`);
    if (status !== 0) process.stderr.write(`\n${lines.join('')}`);
  });
}

traceFrames();
await s.start();
const hasExpiry = seed % 3 === 0;
if (hasExpiry) await s.world.run('keep-two-days');
await run('manyMessages');

const steps = shuffleSteps();
const perDay = Math.ceil(steps.length / DAYS);
for (const [i, name] of steps.entries()) {
  if (hasExpiry && i > 0 && i % perDay === 0) await run('passDay', passDay);
  await run(name);
  if (s.chance(CHECK_CHANCE)) await run('check', () => s.check());
}
await run('check', () => s.check());
process.exit(0);
