// Bytes without TextEncoder, btoa and Blob.arrayBuffer, which React Native doesn't have on every engine.

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/**
 * Returns a text in UTF-8, with one character for each byte.
 * @param {string} text
 */
export function utf8Of(text) {
  const wellFormed = text.replace(/[\ud800-\udbff][\udc00-\udfff]|([\ud800-\udfff])/g, (pair, lone) => (lone ? '\ufffd' : pair));
  return encodeURIComponent(wellFormed).replace(/%(..)/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
}

/**
 * Returns the base64 of a text in UTF-8.
 * @param {string} text
 */
export function base64Of(text) {
  return utf8Of(text).replace(/[^]{1,3}/g, (bytes) => {
    const bits = (bytes.charCodeAt(0) << 16) | (bytes.charCodeAt(1) << 8) | bytes.charCodeAt(2);
    return [18, 12, 6, 0].map((shift, i) => (i <= bytes.length ? DIGITS[(bits >> shift) & 63] : '=')).join('');
  });
}

/**
 * Returns the content of a Blob.
 * @param {Blob} blob
 * @returns {Promise<Uint8Array>}
 */
export async function readBytes(blob) {
  if (blob.arrayBuffer) return new Uint8Array(await blob.arrayBuffer());

  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(new Uint8Array(/** @type {ArrayBuffer} */ (reader.result)));
    reader.onerror = () => reject(reader.error);
    reader.readAsArrayBuffer(blob);
  });
}
