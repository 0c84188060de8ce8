// The worker that highlights code, so that no message can hold up the page. views/view_code.mjs starts it.

import { tokenize } from './tokens.mjs';

addEventListener('message', ({ data: { code, language } }) => {
  postMessage('started');
  postMessage(tokenize(code, language));
});
