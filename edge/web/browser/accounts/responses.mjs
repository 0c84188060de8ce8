// Scripted responses of a server with built-in accounts.

const { PARLEY_PAGE } = process.env;
const CREATED = Date.UTC(2026, 0, 15);

export const PAGE = PARLEY_PAGE.replace('127.0.0.1', 'localhost'); // an IP address can't have passkeys

export const refusal = (status, code, field, detail) => ({ status, code, field, detail });

export const RESPONSES = {
  'GET /v1/session': {},
  'GET /v1/login': { accounts: true, sign_up: true, email: true, min_password: 15, passkey_domain: 'localhost' },
  'POST /v1/login/link': ({ link }) => ({
    kind: link.split('=')[0], user: 'alice', room: 'Launch', inviter: 'bob', inviter_name: 'Bob Lee', newcomers: true,
  }),
  'POST /v1/login/password': refusal(401, 'unauthenticated', '', 'Incorrect username or password.'),
  'POST /v1/login/register': refusal(409, 'conflict', 'user', 'This username is taken.'),
  'POST /v1/login/forgot': {},
  'POST /v1/login/email': { user: 'alice', email: 'alice@example.net' },
  'POST /v1/passkeys/request-options': refusal(503, 'unavailable', '', 'log: no leader'),
  'GET /v1/account': {
    user: 'alice', built_in: true, can_invite: true, password: true, email: 'alice@example.net',
    passkeys: [{ id: 'AQ', name: 'Safari on iOS', created: CREATED, last_used: CREATED }],
  },
  'GET /v1/account/devices': {
    devices: [
      { id: 'a', name: 'Chrome on macOS', created: CREATED, address: '192.0.2.7', current: true },
      { id: 'b', name: 'parley chat on build-1', created: CREATED },
    ],
  },
};

/**
 * Turns on built-in accounts in a page.
 * @param {import('playwright-core').Page} page
 * @param {object} responses by route: JSON, or a function of the body and the headers
 */
export async function routeAccounts(page, responses) {
  await page.route(`${PAGE}/`, async (route) => {
    const response = await route.fetch({ url: PARLEY_PAGE });
    const body = (await response.text()).replace('"accounts" content=""', '"accounts" content="on"');
    await route.fulfill({ response, body });
  });
  await page.route(/\/v1\/(login|session|account|passkeys|terminal|export)/, (route, request) => {
    const name = `${request.method()} ${new URL(request.url()).pathname}`;
    const response = responses[name];
    const json = typeof response === 'function' ? response(request.postDataJSON(), request.headers()) : response;
    return json ? route.fulfill({ status: json.status, json }) : route.abort();
  });
}
