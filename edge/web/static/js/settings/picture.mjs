// The field for a profile's photo or the team's logo.

import { avatar, h, loadStyles } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';

const SIZE = 128; // px
const LOGO_WIDTH = 384; // px at most
const QUALITIES = [0.9, 0.7, 0.5];
const MOST = 32_768; // bytes as a data URL

/** Only the admin console has a logo field, and it isn't translated. */
const LABELS = {
  photo: {
    upload: t('Upload photo'),
    remove: t('Remove photo'),
    unreadable: t('Couldn’t read this image. Try a JPEG or PNG file.'),
  },
  logo: {
    upload: 'Upload logo',
    remove: 'Remove logo',
    unreadable: 'Couldn’t read this image. Try a JPEG or PNG file.',
  },
};

await loadStyles(new URL('settings.css', import.meta.url)).catch(() => {}); // better plain than never

/**
 * Returns the field's elements. `chosen` is the new picture as a data URL, '' for none, or undefined if it stays.
 * @param {'photo' | 'logo'} kind
 * @param {{id: string, name: string, picture?: string}} current
 */
export function pictureField(kind, { id, name, picture }) {
  const { upload, remove, unreadable } = LABELS[kind];
  const face = h('span', {});
  const none = h('button', { class: 'link', type: 'button', onclick: () => show('') }, remove);
  const problem = h('p', { class: 'problem', role: 'alert' });
  const onchange = async () => {
    problem.textContent = '';
    try {
      if (file.files[0]) show(await small(file.files[0], kind === 'logo'));
    } catch {
      problem.textContent = unreadable;
    }
    file.value = '';
  };
  const file = h('input', { type: 'file', accept: 'image/*', class: 'sr', onchange });
  const result = {
    /** @type {string | undefined} */
    chosen: undefined,
    parts: [h('div', { class: 'picture' }, face, h('label', { class: 'link' }, upload, file), none), problem],
  };
  const show = (/** @type {string | undefined} */ chosen) => {
    result.chosen = chosen;
    const src = chosen ?? picture;
    face.replaceChildren(kind === 'logo' && src ? h('img', { class: 'logo', src, alt: '' })
      : avatar(id, kind === 'logo' ? 'room' : 'person', '', { name, picture: src }));
    none.hidden = !src;
  };
  show(undefined);
  return result;
}

/**
 * Returns a picture as a data URL that the server takes. A photo is cropped to a square. A logo keeps its shape, and its
 * transparency if that fits.
 * @param {File} file
 * @param {boolean} isLogo
 */
async function small(file, isLogo) {
  const image = Object.assign(new Image(), { src: URL.createObjectURL(file) });
  await image.decode().finally(() => URL.revokeObjectURL(image.src));
  const scale = isLogo ? Math.min(LOGO_WIDTH / image.width, SIZE / image.height)
    : SIZE / Math.min(image.width, image.height);
  const [width, height] = [image.width * scale, image.height * scale];
  const canvas = h('canvas', isLogo ? { width: Math.ceil(width), height: Math.ceil(height) }
    : { width: SIZE, height: SIZE });
  const to = canvas.getContext('2d');
  to.imageSmoothingQuality = 'high';
  to.drawImage(image, (canvas.width - width) / 2, (canvas.height - height) / 2, width, height);
  const lossless = isLogo ? [canvas.toDataURL('image/png')] : [];
  to.globalCompositeOperation = 'destination-over';
  to.fillStyle = '#fff'; // JPEG has no transparency
  to.fillRect(0, 0, canvas.width, canvas.height);
  return [...lossless, ...QUALITIES.map((quality) => canvas.toDataURL('image/jpeg', quality))]
    .find((url) => url.length <= MOST);
}
