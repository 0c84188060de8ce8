// Files as they are shown: those of a message, and those that the user adds to one.

import { h, icon, iconButton, Rows, setText } from '../shared/dom.mjs';
import { bytes } from '../shared/format.mjs';
import { isolate, t } from '../shared/i18n.mjs';
import { mediaKind } from '../shared/media.mjs';
import { retryOnReconnect } from '../shared/retry.mjs';
import { modal } from './view_dialog.mjs';

const WIDE = 360; // px of a picture at most
const HIGH = 300;
const EMPTY = 'data:image/gif;base64,R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7';

// files returns the files of a message. url(conv, file) resolves with the URL of one. Until the message is sent, its
// types are only the browser's guesses, and nothing can be played.
export function files(conv, all, url, isSent) {
  return h('ul', { class: 'files' }, all.map((file) => {
    const kind = mediaKind(file.type);
    if (kind === 'image' && file.width && file.height) return h('li', {}, picture(conv, file, url));
    const isPlayable = isSent && (kind === 'video' || kind === 'audio');
    return h('li', {}, isPlayable && player(conv, file, url), row(conv, file, url));
  }));
}

// shownName leaves out characters that turn the direction of a text: they would make program.exe look like a document.
export const shownName = (name) => name.replace(/[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g, '');

// picture shows a thumbnail, and takes the room that it needs before that is loaded.
export function picture(conv, file, url) {
  const { name, width, height, preview } = file;
  const small = /^[A-Za-z0-9+/=]+$/.test(preview ?? '') ? `data:image/jpeg;base64,${preview}` : EMPTY;
  const image = h('img', { src: small, alt: shownName(name), lang: '' });
  fit(image, width, height);
  const problem = h('span', { class: 'problem' });
  const load = async () => {
    setText(problem, '');
    try {
      const original = await url(conv, file);
      const loaded = await decoded(isDecrypted(original) ? original : `${original}/thumbnail`)
        .catch(() => decoded(original)); // the node may be unable to make one
      image.src = loaded.src;
      // Browsers differ in which orientations they apply.
      if (Math.sign(loaded.width - loaded.height) === -Math.sign(width - height)) fit(image, height, width);
    } catch (error) {
      setText(problem, error.message);
      retryOnReconnect(() => problem.isConnected && problem.textContent && load());
    }
  };
  load();
  const onclick = () => {
    if (problem.textContent) load();
    else url(conv, file).then((src) => enlarge(image, src, file), (error) => setText(problem, error.message));
  };
  return h('button', { type: 'button', class: 'photo', tabindex: -1, title: shownName(name), onclick }, image, problem);
}

// fit gives an image the size at which the timeline shows a picture.
function fit(image, width, height) {
  const scale = Math.min(1, WIDE / width, HIGH / height);
  image.width = Math.max(1, Math.round(width * scale));
  image.height = Math.max(1, Math.round(height * scale));
  image.style.aspectRatio = `${width} / ${height}`;
}

// decoded resolves with an image that is ready to be shown.
async function decoded(src) {
  const image = Object.assign(new Image(), { src });
  await image.decode().catch(() => { throw new Error(t('Couldn’t load this image. Click to try again.')); });
  return image;
}

// enlarge shows a picture as large as the window allows. Its thumbnail stands in until the original has loaded.
function enlarge(thumbnail, src, file) {
  const name = shownName(file.name);
  const image = h('img', { src: thumbnail.src, alt: name, lang: '' });
  image.style.width = `min(${file.width}px, (100dvh - 70px) * ${file.width / file.height})`;
  decoded(src).then(() => { image.src = src; }, () => {}); // the link shows why
  const el = h('dialog', { class: 'picture-dialog', 'aria-label': name }, image,
    h('div', { class: 'picture-bar' }, h('bdi', { lang: '' }, name),
      link(src, file.name, isDecrypted(src) ? t('Download') : t('Open original')),
      iconButton('close', t('Close'), () => el.close(), { autofocus: true })));
  modal(el);
}

// player plays audio or video. Its size is fixed, so that messages don't move when it loads.
function player(conv, file, url) {
  const { id, name, type } = file;
  const kind = mediaKind(type);
  const media = h(kind, { controls: true, playsinline: true, preload: 'metadata', 'aria-label': shownName(name) });
  const problem = h('span', {});
  const retry = h('button', { type: 'button', class: 'link', tabindex: -1, onclick: () => load() }, t('Retry'));
  const notice = h('p', { class: 'player-problem', hidden: true }, problem, ' ', retry);
  const show = (text) => {
    setText(problem, text);
    notice.hidden = !text;
    media.inert = Boolean(text);
    if (text) retryOnReconnect(() => media.isConnected && media.inert && load());
  };
  const load = async () => {
    show('');
    try {
      const src = await url(conv, file);
      if (!media.isConnected) return; // the message was redrawn, and has kept its player
      const { currentTime } = media;
      media.src = src;
      if (currentTime > 0) media.currentTime = currentTime;
    } catch (error) {
      show(error.message);
    }
  };
  media.addEventListener('error', () => {
    show(kind === 'video' ? t('Couldn’t play this video.') : t('Couldn’t play this audio.'));
  });
  load();
  return h('div', { class: `player ${kind}`, 'data-keep': id }, media, notice);
}

function row(conv, file, url) {
  const { name, size } = file;
  const kind = /.\.([a-z0-9]{1,5})$/i.exec(name)?.[1].toUpperCase();
  const problem = h('span', { class: 'problem', role: 'alert' });
  return h('button', {
    type: 'button', class: 'file', tabindex: -1,
    onclick: () => {
      setText(problem, '');
      open(url(conv, file), name).catch((error) => setText(problem, error.message));
    },
  }, h('span', { class: 'file-icon' }, icon('file')),
  h('span', { class: 'file-name' }, h('bdi', { lang: '' }, shownName(name)), ' ',
    h('span', { class: 'meta' }, kind && `${isolate(kind)} · `, bytes(size)), problem));
}

// open shows a file in a tab of its own, or saves it, as the server says.
export async function open(url, name) {
  link(await url, name).click();
}

const isDecrypted = (url) => url.startsWith('blob:');

// link leads to a file. A decrypted one has this page's origin, so it is saved and never opened.
function link(href, name, label = '') {
  return h('a', isDecrypted(href) ? { href, download: shownName(name) } : { href, target: '_blank', rel: 'noopener noreferrer' }, label);
}

// AddedFiles shows the files that the user adds to a message, with their progress.
export class AddedFiles {
  // on: { remove(upload), toggleLocation(upload) }
  constructor(on) {
    this.uploads = new Map(); // key -> upload
    this.el = h('ul', { class: 'added', 'aria-label': t('Attachments'), hidden: true });
    this.rows = new Rows(this.el, {
      face: (upload) => {
        const { name, size, state, problem, location } = upload;
        return { key: this.#key(upload), name, size: bytes(size), state, problem, location };
      },
      make: ({ key, name, size, state, problem, location }) => h('li', { class: state }, this.#picture(key),
        h('span', { class: 'file-name' }, h('bdi', { lang: '' }, shownName(name)), ' ',
          h('span', { class: 'meta' }, size),
          location && locationChoice(location, () => on.toggleLocation(this.uploads.get(key))),
          problem && h('span', { class: state === 'failed' ? 'problem' : 'meta', role: 'alert' },
            state === 'failed' ? `${t('Upload failed.')} ${problem}` : problem)),
        state !== 'failed' && state !== 'done'
          && h('progress', { max: 100, value: 0, 'aria-label': t('Uploading {file}', { file: name }) }),
        iconButton('close', t('Remove {file}', { file: name }), () => on.remove(this.uploads.get(key)))),
    });
    this.keys = new WeakMap();
    this.last = 0;
  }

  #key(upload) {
    if (!this.keys.has(upload)) this.keys.set(upload, `file ${++this.last}`);
    return this.keys.get(upload);
  }

  // picture shows which picture it is that will be sent.
  #picture(key) {
    const { file, type } = this.uploads.get(key);
    if (mediaKind(type) !== 'image') return icon('file');
    const src = URL.createObjectURL(file);
    const release = () => URL.revokeObjectURL(src);
    const onerror = ({ target }) => { // its suffix was misleading
      release();
      target.replaceWith(icon('file'));
    };
    return h('img', { src, alt: '', onload: release, onerror });
  }

  update(uploads) {
    this.uploads = new Map(uploads.map((upload) => [this.#key(upload), upload]));
    this.el.hidden = uploads.length === 0;
    this.rows.update(uploads);
    uploads.forEach((upload, i) => {
      const bar = this.el.children[i].querySelector('progress');
      if (bar) bar.value = upload.size === 0 ? 100 : Math.floor(100 * upload.sent / upload.size);
    });
  }
}

// locationChoice says whether a file will show where it was made, and lets the user change that.
function locationChoice(location, onclick) {
  const isRemoved = location === 'removed';
  return h('span', { class: 'meta location' }, isRemoved ? t('Location removed') : t('Includes location'), ' · ',
    h('button', { type: 'button', class: 'link', onclick }, isRemoved ? t('Send original') : t('Remove location')));
}

// measure notes the size of pictures, so that they take their room at once where they are sent.
export async function measure(upload) {
  if (mediaKind(upload.type) !== 'image') return;
  const image = await createImageBitmap(upload.file).catch(() => null);
  if (image) Object.assign(upload, { width: image.width, height: image.height });
  image?.close();
}
