import type { Store } from './index.js';

/** A store for Node.js, in a directory that one process uses at a time. It holds this device's private keys. */
export function fileStore(directory: string): Store;
