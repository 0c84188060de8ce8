// The app's server: it serves the page, and signs the tokens with which the page connects to Parley.

import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';

import express from 'express';
import { SignJWT } from 'jose';

const { PARLEY_SECRET_FILE, TOKEN_LIFETIME = '10m', PORT = '5173' } = process.env;
if (!PARLEY_SECRET_FILE) throw new Error("PARLEY_SECRET_FILE: want the file with one of Parley's auth.keys");
const secret = Buffer.from(readFileSync(PARLEY_SECRET_FILE, 'utf8').replace(/\r?\n$/, ''));

const app = express();
const server = createServer(app);

app.post('/api/token', async (request, response) => {
  // This example believes whoever the page claims to be. Your app must take the user from its own session instead.
  const user = String(request.query.user);
  const token = await new SignJWT()
    .setProtectedHeader({ alg: 'HS256' })
    .setSubject(user)
    .setIssuedAt()
    .setExpirationTime(TOKEN_LIFETIME)
    .sign(secret);
  response.set('Cache-Control', 'no-store').json({ token });
});

if (process.argv.includes('--dev')) {
  const vite = await import('vite');
  app.use((await vite.createServer({ server: { middlewareMode: true, ws: { server } } })).middlewares);
} else {
  app.use(express.static(fileURLToPath(new URL('dist', import.meta.url))));
}

server.listen(Number(PORT), '127.0.0.1', () => console.log(`Open http://localhost:${PORT}/?user=alice`));
