// A phone without its screen. It runs a React Native bundle with no globals besides JavaScript's own and the timers,
// and stands in for the native modules, so that every web API in the bundle is React Native's.

import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createContext, runInContext } from 'node:vm';

/**
 * Bundles a file of an app for release, with the stock configuration.
 * @param {string} app its directory
 * @param {string} entry
 * @returns {Promise<string>}
 */
export async function bundle(app, entry) {
  const require = createRequire(join(app, 'package.json'));
  const { mergeConfig, runBuild } = require('metro');
  const stock = require('@react-native/metro-config').getDefaultConfig(app);
  const own = { watchFolders: [app], maxWorkers: 1, reporter: { update() {} }, resolver: { useWatchman: false } };
  const config = mergeConfig(stock, own);
  const { code } = await runBuild(config, { entry, platform: 'ios', dev: false, minify: false });
  return code;
}

export class Phone {
  /** Whether packets get through. */
  isOnline = true;
  /** @type {string[]} the URLs of all connections and requests */
  urls = [];
  #app;
  #storage;
  #global;
  #sockets = new Map();
  #requests = new Map();
  #blobs = new Map();
  #timers = new Set();

  /**
   * @param {string} app its directory
   * @param {Map<string, string>} storage outlasts the app
   */
  constructor(app, storage) {
    this.#app = app;
    this.#storage = storage;
  }

  /**
   * Starts a bundle, and returns its global object.
   * @param {string} code
   */
  run(code) {
    const modules = this.#modules();
    this.#global = createContext({
      RN$Bridgeless: true,
      RN$registerCallableModule() {},
      __turboModuleProxy: (name) => modules[name],
      nativeModuleProxy: {},
      nativePerformanceNow: () => performance.now(),
      nativeLoggingHook: (line) => process.stderr.write(`${line}\n`),
      setTimeout: (f, ms) => this.#after(f, ms),
      clearTimeout,
    });
    runInContext(code, this.#global, { filename: 'bundle.js' });
    return this.#global;
  }

  /** Ends the app without warning, as the system does. */
  kill() {
    this.#global = null;
    for (const timer of this.#timers) clearTimeout(timer);
    for (const socket of this.#sockets.values()) socket.terminate();
  }

  /** @param {'active' | 'background'} state */
  setAppState(state) {
    this.#emit('appStateDidChange', { app_state: state });
  }

  /**
   * @param {boolean} isOnline
   * @param {{isReported: boolean}} options whether NetInfo notices
   */
  setOnline(isOnline, { isReported }) {
    this.isOnline = isOnline;
    if (!isOnline) for (const socket of this.#sockets.values()) socket.terminate();
    if (isReported) this.#emit('netInfo.networkStatusDidChange', this.#network());
  }

  /** With `isInternetReachable`, NetInfo sends no probe of its own. */
  #network() {
    return { type: this.isOnline ? 'wifi' : 'none', isConnected: this.isOnline, isInternetReachable: this.isOnline };
  }

  #after(f, ms) {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      if (this.#global) f();
    }, ms);
    this.#timers.add(timer);
    return timer;
  }

  #emit(name, value) {
    this.#global?.__rctDeviceEventEmitter.emit(name, value);
  }

  /** Throws unless a URL can be reached. */
  #checkRoute(url) {
    this.urls.push(url);
    if (!this.isOnline || new URL(url).hostname !== '127.0.0.1') throw new Error('The network is unreachable');
  }

  #modules() {
    const module = (methods, constants = {}) => (
      { getConstants: () => constants, addListener() {}, removeListeners() {}, ...methods });
    const storage = this.#storage;
    const fail = (message) => queueMicrotask(() => { throw new Error(`in the app: ${message}`); });
    return {
      SourceCode: module({}),
      ExceptionsManager: module({ reportSoftException: fail, reportFatalException: fail }),
      NativeReactNativeFeatureFlagsCxx: new Proxy({}, { get: () => () => undefined }), // for the defaults
      PlatformConstants: module({}, { interfaceIdiom: 'phone' }),
      NativeMicrotasksCxx: module({ queueMicrotask }),
      AppState: module({ getCurrentAppState() {} }, { initialAppState: 'active' }),
      RNCNetInfo: module({ getCurrentState: async () => this.#network() }),
      RNAsyncStorage: module({
        legacy_multiGet: async (keys) => keys.map((key) => [key, storage.get(key)]),
        legacy_multiSet: async (pairs) => { for (const [key, value] of pairs) if (this.#global) storage.set(key, value); },
      }),
      BlobModule: module({
        addNetworkingHandler() {},
        createFromParts: (parts, id) => this.#blobs.set(id, Buffer.concat(
          parts.map(({ type, data }) => (type === 'blob' ? this.#bytesOf(data) : Buffer.from(data))))),
      }),
      FileReaderModule: module({
        readAsText: async (blob) => this.#bytesOf(blob).toString(),
        readAsDataURL: async (blob) => `data:application/octet-stream;base64,${this.#bytesOf(blob).toString('base64')}`,
      }),
      Networking: module({
        sendRequest: (request, onCreated) => this.#sendRequest(request, onCreated),
        abortRequest: (id) => this.#requests.get(id)?.abort(),
      }),
      WebSocketModule: module({
        connect: (url, protocols, _, id) => this.#after(() => this.#connect(url, protocols, id), 0),
        send: (text, id) => this.#sockets.get(id)?.send(text),
        close: (code, reason, id) => this.#sockets.get(id)?.close(code, reason),
      }),
    };
  }

  #bytesOf({ blobId, offset, size }) {
    return this.#blobs.get(blobId).subarray(offset, offset + size);
  }

  #connect(url, protocols, id) {
    const fail = ({ message }) => this.#emit('websocketFailed', { id, message });
    try {
      this.#checkRoute(url);
    } catch (error) {
      fail(error);
      return;
    }

    const WebSocket = createRequire(join(this.#app, 'node_modules/react-native/package.json'))('ws');
    const socket = new WebSocket(url, protocols, { origin: new URL(url.replace(/^ws/, 'http')).origin }); // as phones do
    this.#sockets.set(id, socket);
    socket.on('open', () => this.#emit('websocketOpen', { id, protocol: socket.protocol }));
    socket.on('message', (data) => this.#emit('websocketMessage', { id, type: 'text', data: String(data) }));
    socket.on('close', (code, reason) => this.#emit('websocketClosed', { id, code, reason: String(reason) }));
    socket.on('error', fail);
  }

  async #sendRequest(request, onCreated) {
    const id = this.#requests.size + 1;
    const limit = new AbortController();
    this.#requests.set(id, limit);
    onCreated(id);

    try {
      const response = await this.#fetch(request, limit.signal);
      const blobId = randomUUID();
      const bytes = Buffer.from(await response.arrayBuffer());
      this.#blobs.set(blobId, bytes);
      this.#emit('didReceiveNetworkResponse', [id, response.status, Object.fromEntries(response.headers), request.url]);
      this.#emit('didReceiveNetworkData', [id, { blobId, offset: 0, size: bytes.length }]);
      this.#emit('didCompleteNetworkResponse', [id, null, false]);
    } catch (error) {
      this.#emit('didCompleteNetworkResponse', [id, error.message, false]);
    }
  }

  async #fetch({ method, url, headers, data: { blob, base64, string } }, signal) {
    if (url.startsWith('file:')) return new Response(await readFile(new URL(url)));

    this.#checkRoute(url);
    const type = blob && { 'content-type': blob.type || 'application/octet-stream' }; // a Blob's type wins
    const bytes = blob ? this.#bytesOf(blob) : base64 && Buffer.from(base64, 'base64');
    return fetch(url, { method, headers: { ...headers, ...type }, body: bytes ?? string, signal });
  }
}
