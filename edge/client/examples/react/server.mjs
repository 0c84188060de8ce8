// The marketplace's server. It signs its customers in to Parley, creates a room for each order, and checks messages.

import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';

import express from 'express';
import { Webhook } from 'standardwebhooks';

import { callAs, readSecret, signToken, urlsFrom } from './parley.mjs';

const { PORT = '5173' } = process.env;

// Your app has these in its database. Use IDs that never change and are never reused.
const customers = [
  { id: 'customer-1', name: 'Buyer (US)', region: 'us-east' },
  { id: 'customer-2', name: 'Seller (US)', region: 'us-east', isSeller: true },
  { id: 'customer-3', name: 'Buyer (EU)', region: 'eu-west' },
  { id: 'customer-4', name: 'Seller (EU)', region: 'eu-west', isSeller: true },
];

/** The account that owns the rooms of a region's orders. With one for all regions, its home would store every order. */
const shopIn = (region) => ({ id: `shop-${region}`, name: 'Marketplace', region });

/** Creates a user in Parley, or updates their name. */
const register = (user) => callAs(user, 'PATCH', '/v1/profile', { name: user.name });

await Promise.all([...customers, shopIn('us-east'), shopIn('eu-west')].map(register));

const app = express();
const server = createServer(app);

/** This example believes whoever the page claims to be. Your app must take the customer from its own session. */
function signedIn(request, response, next) {
  request.customer = customers.find(({ id }) => id === request.query.user);
  if (request.customer) next();
  else response.status(401).json({ error: 'There is no such customer.' });
}

app.get('/api/chat', signedIn, ({ customer }, response) => {
  response.json({ urls: urlsFrom(customer.region) });
});

app.post('/api/token', signedIn, async ({ customer }, response) => {
  response.set('Cache-Control', 'no-store').json({ token: await signToken('participant', customer) });
});

app.post('/api/orders', signedIn, express.json(), async ({ customer, body }, response) => {
  const order = String(body?.order);
  if (!/^[0-9a-f]{8}$/.test(order)) {
    response.status(400).json({ error: 'order: want 8 hexadecimal digits' });
    return;
  }
  const shop = shopIn(customer.region);
  const seller = customers.find(({ isSeller, region }) => isSeller && region === customer.region);
  // The idempotency keys make a repeated order return the same room, with one greeting.
  const key = `${customer.id}/${order}`;
  const room = await callAs(shop, 'POST', '/v1/conversations', { name: `Order ${order}`, members: [customer.id, seller.id] }, key);
  await callAs(shop, 'POST', `/v1/conversations/${room.id}/messages`, { text: 'Thanks for your order!' }, key);
  response.json({ conv: room.id });
});

app.post('/api/hook', express.text({ type: 'application/json', limit: '1mb' }), ({ body, headers }, response) => {
  let message;
  try {
    message = new Webhook(readSecret('hook')).verify(body, headers);
  } catch {
    response.sendStatus(401);
    return;
  }
  if (message.withheld) {
    // The room is pinned to a zone that send_hook.zone isn't in, so the message can't be checked here.
    response.json({ accept: false });
    return;
  }
  const texts = [message.text ?? '', ...(message.files ?? []).map(({ name }) => name)];
  const hasPhoneNumber = texts.some((text) => /\d{3}[ -]?\d{4}/.test(text));
  response.json(hasPhoneNumber ? { accept: false, message: "Please don't share phone numbers." } : { accept: true });
});

if (process.argv.includes('--dev')) {
  const vite = await import('vite');
  app.use((await vite.createServer({ server: { middlewareMode: true, ws: { server } } })).middlewares);
} else {
  app.use(express.static(fileURLToPath(new URL('dist', import.meta.url))));
}

server.listen(Number(PORT), '127.0.0.1', () => {
  for (const { id, name } of customers) console.log(`Open http://localhost:${PORT}/?user=${id} as ${name}`);
});
