// What goes wrong between the tabs and the nodes, and between the regions.

import { anyRoom, newText } from './picks.mjs';
import { burst, OTHERS } from './steps_others.mjs';
import { USER } from './steps_user.mjs';

/** Has the tab miss more events than the server replays. */
async function missMuch(s) {
  s.setOnline(false);
  await OTHERS.moderate[1](s);
  await burst(s, anyRoom(s), 1010, () => newText(s, 0));
  await s.check();
}

/** Has the tab load something, while others change what it shows and live events cross its responses. */
async function race(s) {
  const { crossing } = s.network;
  s.network.crossing = 0.7;
  const load = s.pick(['open', 'jump', 'openThread', 'showActivity', 'reload']);
  await s.run(load, USER[load][1]);

  const changes = ['reply', 'reply', 'reply', 'edit', 'delete', 'react', 'pin', 'changeRoom', 'changeProfile',
    'markThreadElsewhere', 'readElsewhere'];
  for (let i = 0; i < 4; i++) {
    const name = s.pick(changes);
    await s.run(name, OTHERS[name][1]);
  }
  await s.check();
  s.network.crossing = crossing;
}

/** Has the user go on while the node refuses nearly everything. All of it must catch up without a reload. */
async function outage(s) {
  await s.settle();
  s.network.refusal = s.pick([0.7, 1]);
  const steps = ['open', 'jump', 'scroll', 'toEnd', 'openThread', 'moveInThread', 'write', 'forward', 'forward',
    'showActivity', 'reload'];
  for (let i = 0; i < 5; i++) {
    const name = s.pick(steps);
    await s.run(name, USER[name][1]);
    await s.world.pass(s.pick([100, 700, 2000]));
  }
  await s.check();
}

/** Lets 30 hours pass, after which the messages from before the previous such step have expired. */
export async function passDay(s) {
  await s.check();
  const conv = s.tab.c?.id;
  for (const tab of s.tabs.splice(0)) tab.close();
  await s.world.run('pass-30-hours');
  await s.world.pass(65_000); // until the retention clock has caught up
  await s.signIn();
  await s.openTab();
  s.tab.open(conv);
}

/** Returns a step after which retries may take a while. */
const fault = (step) => (s) => {
  s.hadFaults = true;
  return step(s);
};

/** @type {import('./picks.mjs').Steps} */
export const FAULTS = {
  race: [2, race],
  crossing: [1, (s) => (s.network.crossing = s.pick([0, 0.2, 0.6]))],
  outage: [1, fault(outage)],
  refusals: [0.7, fault((s) => (s.network.refusal = s.pick([0.2, 0.6])))],
  missMuch: [0.15, missMuch],
  cut: [0.7, fault((s) => s.world.run('cut'))],
  offline: [1, (s) => s.setOnline(false)],
  silence: [0.5, (s) => { s.network.isUp = false; }],
  online: [1.5, (s) => s.setOnline(true)],
};
