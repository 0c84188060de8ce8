// Opens pages of the web client whose server is scripted.

import { Person } from './person.mjs';
import { tokenOf } from './scripted.mjs';

export const { PARLEY_PAGE: PAGE } = process.env;

// enter opens the page of a user. Its connections go to the scripted server world, unless the network is cut.
export async function enter(browser, world, name, options = {}) {
  const network = { cut: options.cut ?? false, sockets: new Set() };
  const routes = async (page) => {
    await page.routeWebSocket(/\/v1\/ws$/, (socket) => {
      const close = () => socket.close({ code: 1001 }).catch(() => {}); // the page may be gone
      if (network.cut) {
        close();
        return;
      }
      const session = world.connect({ region: world.homes[name], send: (frame) => socket.send(JSON.stringify(frame)) });
      const end = () => {
        network.sockets.delete(end);
        session.gone();
        close();
      };
      network.sockets.add(end);
      socket.onMessage((data) => session.receive(JSON.parse(data)));
      socket.onClose(() => session.gone());
    });
    const regions = [...new Set(Object.values(world.homes))].map((region) => ({ name: region, url: PAGE }));
    await page.route('**/v1/locate', (route) => route.fulfill({ json: { region: world.homes[name], regions } }));
    await options.routes?.(page);
  };
  const person = await Person.open(browser, name, options.url ?? `${PAGE}/#token=${tokenOf(name)}`, { ...options, routes });
  return Object.assign(person, {
    cut: () => {
      network.cut = true;
      for (const end of network.sockets) end();
    },
    mend: () => { network.cut = false; },
  });
}
