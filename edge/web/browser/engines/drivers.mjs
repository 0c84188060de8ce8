// Starts a browser of each engine, behind the few commands that they all have.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import puppeteer from 'puppeteer-core';
import { eventually } from '../person.mjs';

const { PARLEY_SHELL, PARLEY_FIREFOX, PARLEY_DRIVER_PORT, PARLEY_FOLDER } = process.env;
const WINDOW = { width: 1200, height: 800 };

/**
 * @typedef {object} Driver
 * @property {(url: string) => Promise<unknown>} goto
 * @property {() => Promise<unknown>} reload
 * @property {(f: Function, ...args: unknown[]) => Promise<any>} evaluate runs f in the page, and awaits its result
 * @property {(x: number, y: number) => Promise<unknown>} move
 * @property {(x: number, y: number) => Promise<unknown>} click
 * @property {(text: string) => Promise<unknown>} type
 * @property {(key: 'Enter' | 'Escape') => Promise<unknown>} press
 * @property {(selector: string, path: string) => Promise<unknown>} upload
 * @property {() => Promise<Uint8Array>} screenshot
 * @property {() => Promise<unknown>} close
 */

/** @type {Record<string, () => Promise<Driver>>} */
export const ENGINES = {
  chromium: () => withPuppeteer({
    executablePath: PARLEY_SHELL,
    headless: 'shell',
    args: [
      '--no-sandbox', // tests may run as root
      '--disable-gpu',
      '--blink-settings=primaryHoverType=2,availableHoverTypes=2,primaryPointerType=4,availablePointerTypes=4', // a mouse
    ],
  }),
  firefox: () => withPuppeteer({ // over WebDriver BiDi
    browser: 'firefox',
    executablePath: PARLEY_FIREFOX,
    env: { ...process.env, HOME: PARLEY_FOLDER },
    extraPrefsFirefox: {
      'ui.primaryPointerCapabilities': 6, // a mouse, or the page has its layout for touch
      'ui.allPointerCapabilities': 6,
      'network.dns.disabled': true, // so that it contacts none of its own services
    },
  }),
  webkit: withWebDriver,
};

/**
 * @param {import('puppeteer-core').LaunchOptions} options
 * @returns {Promise<Driver>}
 */
async function withPuppeteer(options) {
  const browser = await puppeteer.launch({ ...options, defaultViewport: WINDOW, timeout: 120_000 });
  const page = await browser.newPage(); // Firefox never focuses its first one
  page.setDefaultTimeout(120_000);
  return {
    goto: (url) => page.goto(url),
    reload: () => page.reload(),
    evaluate: (f, ...args) => page.evaluate(f, ...args),
    move: (x, y) => page.mouse.move(x, y),
    click: (x, y) => page.mouse.click(x, y),
    type: (text) => page.keyboard.type(text),
    press: (key) => page.keyboard.press(key),
    upload: async (selector, path) => (await page.$(selector)).uploadFile(path),
    screenshot: () => page.screenshot(),
    close: () => browser.close(),
  };
}

/** Starts a virtual screen and WebKit's driver. It returns a function that ends both. */
async function startWebKitDriver() {
  const screen = spawn('Xvfb', ['-displayfd', '1', '-screen', '0', '1280x1024x24', '-nolisten', 'tcp'],
    { stdio: ['ignore', 'pipe', 'ignore'] });
  const [display] = await once(screen.stdout, 'data');
  const env = { ...process.env, DISPLAY: `:${parseInt(display, 10)}`, HOME: PARLEY_FOLDER, LIBGL_ALWAYS_SOFTWARE: '1' };
  const driver = spawn('WebKitWebDriver', [`--port=${PARLEY_DRIVER_PORT}`], { env, stdio: 'ignore' });
  const end = () => [driver, screen].forEach((child) => child.kill());
  process.on('exit', end);
  return end;
}

/** @returns {Promise<Driver>} */
async function withWebDriver() {
  const end = await startWebKitDriver();
  const call = async (method, path, body) => {
    const url = `http://127.0.0.1:${PARLEY_DRIVER_PORT}/session${path}`;
    const { value } = await (await fetch(url, { method, body: body && JSON.stringify(body) })).json();
    if (value?.error) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  };
  const { sessionId } = await eventually(() => call('POST', '', { capabilities: {} }));
  const post = (path, body = {}) => call('POST', `/${sessionId}/${path}`, body);
  const act = (type, actions) => post('actions', { actions: [{ type, id: type, actions }] });
  const keys = (text) => act('key', [...text].flatMap((value) => ['keyDown', 'keyUp'].map((type) => ({ type, value }))));
  const to = (x, y) => ({ type: 'pointerMove', x: Math.round(x), y: Math.round(y) });
  await post('window/rect', WINDOW);
  return {
    goto: (url) => post('url', { url }),
    reload: () => post('refresh'),
    evaluate: (f, ...args) => post('execute/sync', { script: `return (${f})(...arguments);`, args }),
    move: (x, y) => act('pointer', [to(x, y)]),
    click: (x, y) => act('pointer', [to(x, y), { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }]),
    type: keys,
    press: (key) => keys({ Enter: '\uE006', Escape: '\uE00C' }[key]),
    async upload(selector, path) {
      const [id] = Object.values(await post('element', { using: 'css selector', value: selector }));
      await post(`element/${id}/value`, { text: path });
    },
    screenshot: async () => Buffer.from(await call('GET', `/${sessionId}/screenshot`), 'base64'),
    close: () => call('DELETE', `/${sessionId}`).finally(end),
  };
}
