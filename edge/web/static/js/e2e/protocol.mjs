// End-to-end encryption from the JavaScript client, with the bundled libraries: a page can't import packages by name.

import { useLibraries } from '../../../../client/js/e2e/primitives.mjs';
import * as libraries from '../../lib/e2e/libraries.mjs';

useLibraries(/** @type {any} */ (libraries));

export { Encryption } from '../../../../client/js/e2e/encryption.mjs';
export { EncryptionError } from '../../../../client/js/e2e/errors.mjs';
export { decryptFile, encryptedSize, encryptFile } from '../../../../client/js/e2e/files.mjs';
export { directID } from '../../../../client/js/e2e/ids.mjs';
export { indexedDBStore } from '../../../../client/js/e2e/indexeddb_store.mjs';
export { memoryStore } from '../../../../client/js/e2e/memory_store.mjs';
