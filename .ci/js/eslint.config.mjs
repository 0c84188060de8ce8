// The rules for new JavaScript files. Patterns are relative to the root of the repository.

import js from '@eslint/js';
import globals from 'globals';

/** The files that browsers load. All others run in Node.js. */
export const browserFiles = ['edge/web/static/', 'edge/client/js/', 'internal/slo/sloreport/page/'];

const inBrowser = browserFiles.map((folder) => `${folder}**`);

/** @type {import('eslint').Linter.Config[]} */
export default [
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: { eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error' },
  },
  { files: inBrowser, languageOptions: { globals: globals.browser } },
  { ignores: inBrowser, languageOptions: { globals: globals.nodeBuiltin } },
  { files: ['edge/web/browser/**'], languageOptions: { globals: globals.browser } }, // for functions that run in the page
];
