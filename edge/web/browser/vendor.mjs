// Writes ../static/lib from the packages that package.json names, here and in the JavaScript client: `node vendor.mjs`
// after a change of their versions. It also writes the emoji codes that the Go code embeds.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { reactionOf } from '../static/js/state/items.mjs';

const read = (path) => readFileSync(new URL(`node_modules/${path}`, import.meta.url), 'utf8');

// The packages in linkify-it.mjs, with their licences. The second imports the first.
const BUNDLED = { 'uc.micro': 'LICENSE.txt', 'linkify-it': 'LICENSE' };

function linkifyIt() {
  const licences = Object.entries(BUNDLED).map(([name, file]) => `${name}\n\n${read(`${name}/${file}`).trim()}\n`);
  const classes = read('uc.micro/build/index.mjs').replace(/^export .*\n/m, '');
  const [code] = read('linkify-it/build/index.mjs').replace(/^import .*\n/, '').split('\n//# sourceMappingURL');
  return `/*!\nThis file contains these packages:\n\n${licences.join('\n')}*/\n${classes}${code}`;
}

// The languages that highlight.js gets in addition to its common ones.
const LANGUAGES = ['dockerfile', 'http', 'nginx', 'powershell', 'protobuf'];

function highlightJs() {
  const part = (path) => read(`@highlightjs/cdn-assets/${path}`).trim();
  const scripts = ['highlight', ...LANGUAGES.map((name) => `languages/${name}`)].map((name) => part(`${name}.min.js`));
  return `/*!\nhighlight.js\n\n${part('LICENSE')}\n*/\n${scripts.join('\n')}\nexport default hljs;\n`;
}

// emoji lists each emoji of a keyboard once, without skin tones: the character, its name, further words to find it by,
// and its codes in Slack and on GitHub. Groups begin with an empty line.
function emoji() {
  const skipped = new Set([undefined, 2]); // parts of emoji, such as skin tones
  const all = JSON.parse(read('emojibase-data/en/compact.json')).filter(({ group }) => !skipped.has(group)).sort((a, b) => a.order - b.order);
  const presets = ['iamcal', 'github'].map((name) => JSON.parse(read(`emojibase-data/en/shortcodes/${name}.json`)));
  const inSlack = new Set(Object.values(presets[0]).flat()); // where the two differ, Slack's meaning counts
  const codesOf = (hexcode) => [[presets[0][hexcode] ?? []].flat(),
    [presets[1][hexcode] ?? []].flat().filter((code) => !inSlack.has(code))].flat().join(' ');
  let last = all[0].group;
  return all.map(({ unicode, hexcode, label, tags = [], group }) => {
    const begins = group === last ? '' : '\n';
    last = group;
    const words = tags.filter((tag) => !label.toLowerCase().includes(tag.toLowerCase()));
    return `${begins}${reactionOf(unicode)}\t${label}\t${words.join(' ')}\t${codesOf(hexcode)}\n`;
  }).join('');
}

// emojiCodes lists each emoji with its codes, below the credits.
function emojiCodes() {
  const credits = 'Written by edge/web/browser/vendor.mjs from emojibase-data. Slack\'s codes come from iamcal/emoji-data,\n'
    + 'Copyright (c) 2013 Cal Henderson, which has the same license.';
  const rows = emoji().split('\n').map((line) => line.split('\t')).filter((row) => row[3]);
  return `${credits}\n\n${read('emojibase-data/LICENSE').trim()}\n\n${rows.map((row) => `${row[0]}\t${row[3]}\n`).join('')}`;
}

// cryptography bundles what end-to-end encryption uses of age and jose, with the license of each package in the result.
function cryptography() {
  const client = fileURLToPath(new URL('../../client/js/', import.meta.url));
  const { outputFiles, metafile } = buildSync({
    absWorkingDir: client,
    entryPoints: ['e2e/libraries.mjs'],
    bundle: true,
    minify: true,
    format: 'esm',
    legalComments: 'none',
    metafile: true,
    write: false,
  });
  const [{ inputs }] = Object.values(metafile.outputs);
  const folders = new Set(Object.keys(inputs).flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []));
  const licenses = [...folders].sort().map((folder) => {
    const text = (name) => readFileSync(`${client}${folder}/${name}`, 'utf8').trim();
    const { name, version } = JSON.parse(text('package.json'));
    return `${name} ${version}\n\n${text(readdirSync(client + folder).find((file) => file.startsWith('LICENSE')))}\n`;
  });
  return `/*!\nThis file contains these packages:\n\n${licenses.join('\n')}*/\n${outputFiles[0].text}`;
}

// vendored are the files of static/lib, by name.
export const vendored = () => ({
  'linkify-it.mjs': linkifyIt(), 'highlight/highlight.mjs': highlightJs(), 'emoji.txt': emoji(),
  'e2e/libraries.mjs': cryptography(),
});

if (process.argv[1] === new URL(import.meta.url).pathname) {
  for (const [name, content] of Object.entries(vendored())) writeFileSync(new URL(`../static/lib/${name}`, import.meta.url), content);
  writeFileSync(new URL('../../../internal/text/markdown/emoji/codes.txt', import.meta.url), emojiCodes());
}
