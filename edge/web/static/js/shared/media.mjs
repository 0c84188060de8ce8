// The types of files that the page shows or plays. They are those that the server lets browsers display.

const INLINE = new Set([
  'image/jpeg', 'image/png', 'image/apng', 'image/vnd.mozilla.apng', 'image/gif', 'image/webp', 'image/avif',
  'image/bmp',
  'audio/mpeg', 'audio/mp4', 'audio/x-m4a', 'audio/aac', 'audio/ogg', 'audio/webm', 'audio/wav', 'audio/x-wav',
  'audio/flac',
  'video/mp4', 'video/x-m4v', 'video/webm', 'video/matroska', 'video/ogg', 'video/quicktime',
]);

/**
 * @param {string} type a media type
 * @returns {string} "image", "audio" or "video", or "" for a file that can only be downloaded
 */
export function mediaKind(type) {
  return INLINE.has(type) ? type.split('/')[0] : '';
}
