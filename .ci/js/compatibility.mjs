// Checks all that browsers load, whatever its age, against the oldest ones in docs/reference/browsers.md.

import css from '@eslint/css';
import baseline from 'eslint-plugin-baseline-js';

/** Those browsers have all of this year's Baseline. */
const YEAR = 2023;

/** Later features that they have too, or that the code uses only after it has tested for them. */
const ALLOWED = [
  'abortsignal-timeout', 'badging', 'highlight', 'intl-segmenter', 'notifications', 'top-level-await',
  'uint8array-base64-hex', 'webauthn-signals',
];

/** @type {(selector: string, message: string) => object} */
const ban = (selector, message) => ({ selector, message });

/** The folders to check, relative to the root of the repository. */
export const checkedFolders = ['edge/web/static/', 'edge/client/js/'];

/** @type {any[]} */
export const compatibility = [
  { linterOptions: { reportUnusedDisableDirectives: 'off' } },
  {
    files: ['**/*.mjs', '**/*.js'],
    plugins: { baseline },
    languageOptions: { ecmaVersion: 2023 },
    rules: {
      'baseline/use-baseline': ['error', {
        available: YEAR,
        includeWebApis: { preset: 'heuristic' },
        includeJsBuiltins: { preset: 'heuristic' },
        ignoreFeatures: ALLOWED,
      }],
      // The plugin doesn't know the types of values, so it misses their methods.
      'no-restricted-properties': ['error', ...[
        'checkVisibility', 'showPopover', 'togglePopover', 'startViewTransition', 'setHTMLUnsafe', 'moveBefore',
        'isSubsetOf', 'isSupersetOf', 'isDisjointFrom', 'symmetricDifference', 'intersection',
      ].map((property) => ({ property, message: 'The oldest supported browsers lack it.' }))],
    },
  },
  {
    files: ['**/*.css'],
    plugins: { css },
    language: 'css/css',
    rules: {
      'css/use-baseline': ['error', {
        available: YEAR,
        // A browser that lacks one of these only looks or scrolls a little differently.
        allowProperties: [
          'accent-color', 'content-visibility', 'overflow-anchor', 'overscroll-behavior', 'resize', 'scrollbar-width',
          'user-select',
        ],
        allowPropertyValues: { 'text-align': ['match-parent'] },
        allowSelectors: ['highlight'],
        allowFunctions: ['fit-content'], // in a grid, all browsers have it
      }],
      'no-restricted-syntax': ['error',
        ban('Raw[value=/light-dark\\(/]', 'Write var(--light, …) var(--dark, …) instead.'),
        ban('Declaration[property="user-select"]:not(Declaration[property="-webkit-user-select"] + *)',
          'Safari needs -webkit-user-select before it.')],
    },
  },
];
