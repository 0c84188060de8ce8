// The clipboard.

import { t } from './i18n.mjs';

// copy puts a text into the clipboard. It returns what to tell the user.
export async function copy(text, success = t('Copied to clipboard')) {
  try {
    if (navigator.clipboard) await navigator.clipboard.writeText(text);
    else copySelected(text);
    return success;
  } catch {
    return t('Couldn’t copy. Allow clipboard access in your browser and try again.');
  }
}

// copySelected is for pages over plain HTTP from another machine, which have no navigator.clipboard.
function copySelected(text) {
  const back = document.activeElement;
  const field = document.createElement('textarea');
  field.className = 'sr';
  field.value = text;
  (document.querySelector('dialog[open]') ?? document.body).append(field);
  field.select();
  const done = document.execCommand('copy');
  field.remove();
  back?.focus({ preventScroll: true });
  if (!done) throw new Error('not copied');
}
