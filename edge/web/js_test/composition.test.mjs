import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shieldComposition } from '../static/js/shared/composition.mjs';

test('only keys that no input method has handled reach a listener', () => {
  const target = new EventTarget();
  shieldComposition(target);
  let heard;
  target.addEventListener('keydown', () => { heard = true; });
  for (const [name, key, isHeard, hasDefault] of [
    ['Enter', { key: 'Enter', keyCode: 13 }, true, true],
    ['Escape', { key: 'Escape', keyCode: 27 }, true, true],
    ['Enter in a composition', { key: 'Enter', keyCode: 13, isComposing: true }, false, true],
    ['Escape in a composition', { key: 'Escape', keyCode: 229, isComposing: true }, false, true],
    ['Safari’s Enter after compositionend', { key: 'Enter', keyCode: 229 }, false, true],
    ['Safari’s Escape after compositionend', { key: 'Escape', keyCode: 229 }, false, false],
    ['a letter on Android', { key: 'Unidentified', keyCode: 229 }, false, true],
  ]) {
    heard = false;
    assert.equal(target.dispatchEvent(Object.assign(new Event('keydown', { cancelable: true }), key)), hasDefault, name);
    assert.equal(heard, isHeard, name);
  }
});
