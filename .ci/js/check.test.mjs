import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { newFiles } from './files.mjs';

/** Returns a module that neither ESLint nor tsc accepts. Those with different names have no line in common. */
const untidy = (name) => `var unused_${name} = 1;\nexport function ${name}(x) { return x + missing_${name}; }\n`;

/** Returns a repository whose first commit, tagged old, has some files. */
function repository(t, files) {
  const root = mkdtempSync(join(tmpdir(), 'parley-js-test-'));
  t.after(() => rmSync(root, { recursive: true }));
  const env = { PATH: process.env.PATH }; // without the user's configuration
  const git = (...args) => execFileSync('git', args, { cwd: root, env, stdio: 'pipe' });
  const place = (file) => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    return join(root, file);
  };
  const repo = {
    root,
    write: (file, text) => writeFileSync(place(file), text),
    move: (from, to) => renameSync(join(root, from), place(to)),
    commit() {
      git('add', '--all');
      git('-c', 'user.name=test', '-c', 'user.email=test@example.net', 'commit', '--message', 'a change');
    },
  };
  git('init');
  for (const [file, text] of Object.entries(files)) repo.write(file, text);
  repo.commit();
  git('tag', 'old');
  return repo;
}

test('what the oldest browsers lack is reported, also in old files', (t) => {
  const { root } = repository(t, {
    'edge/web/static/old.mjs': 'Promise.withResolvers(); document.body.checkVisibility();',
    'edge/web/static/old.css': ':root { --ink: light-dark(#000, #fff); user-select: none; field-sizing: content; }',
  });
  const script = fileURLToPath(new URL('check.mjs', import.meta.url));
  const { stderr } = spawnSync(process.execPath, [script, 'old'], { cwd: root, encoding: 'utf8' });
  for (const word of ['withResolvers', 'checkVisibility', 'var(--light', '-webkit-user-select', 'field-sizing']) {
    assert.ok(stderr.includes(word), `${word} in ${stderr}`);
  }
});

test('an old file stays exempt when it is moved, renamed and rewritten', (t) => {
  const repo = repository(t, { 'js/view_list.mjs': untidy('list'), 'js/store.mjs': untidy('store') });
  repo.move('js/view_list.mjs', 'js/views/list.mjs');
  assert.deepEqual(newFiles(repo.root, 'old'), [], 'before the move is committed');
  repo.commit();
  repo.write('js/views/list.mjs', untidy('rewritten'));
  repo.commit();
  repo.move('js/views/list.mjs', 'js/views/rooms.mjs');
  repo.commit();
  assert.deepEqual(newFiles(repo.root, 'old'), []);

  repo.write('js/view_list.mjs', untidy('successor'));
  repo.write('js/state/store.mjs', untidy('store'));
  assert.deepEqual(newFiles(repo.root, 'old'), ['js/state/store.mjs', 'js/view_list.mjs'], 'a copy, and a reused path');
  assert.throws(() => newFiles(repo.root, 'absent'), /want a clone with history/);
});

test('an old file stays exempt when its only line changes in a move', (t) => {
  const repo = repository(t, { 'js/random.mjs': "export * from '../uuid.mjs';\n" });
  repo.move('js/random.mjs', 'js/shared/random.mjs');
  repo.write('js/shared/random.mjs', "export * from '../../uuid.mjs';\n");
  assert.deepEqual(newFiles(repo.root, 'old'), [], 'before the move is committed');
  repo.commit();
  repo.write('js/state/random.mjs', untidy('namesake'));
  repo.commit();
  assert.deepEqual(newFiles(repo.root, 'old'), ['js/state/random.mjs']);
});

test('reports the problems of new files, and none of the old files that they import', (t) => {
  const repo = repository(t, { 'edge/web/static/old.mjs': untidy('old') });
  repo.move('edge/web/static/old.mjs', 'edge/web/static/state/old.mjs');
  repo.write('edge/web/static/good.mjs', `import { old } from './state/old.mjs';\ndocument.title = old(1);\n`);
  repo.write('edge/web/static/untyped.mjs', 'export const twice = (x) => 2 * x;\n');
  repo.write('edge/web/static/unused.mjs', 'const unused = 1;\n');
  repo.write('edge/web/js_test/untyped.test.mjs', 'export const twice = (x) => 2 * x;\n');
  repo.write('edge/web/js_test/misspelled.test.mjs', 'asert(true);\n');
  const check = fileURLToPath(new URL('check.mjs', import.meta.url));
  const { status, stderr } = spawnSync(process.execPath, [check, 'old'], { cwd: repo.root, encoding: 'utf8' });
  assert.equal(status, 1);
  assert.deepEqual(stderr.trim().split('\n').map((line) => line.match(/[\w.]+\.mjs|no-[\w-]+|TS\d+/g)?.join(' ')), [
    'misspelled.test.mjs no-undef', 'unused.mjs no-unused-vars', 'untyped.mjs TS7006',
  ], stderr);
});
