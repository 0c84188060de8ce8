// Removes from photos and videos where they were taken.
//
// The location is overwritten in place. So the file keeps its size and all offsets in it, nothing is encoded again, and
// the orientation, color profile and HDR data stay. Metadata is found by its own signatures instead of through each
// container, which also covers what is nested: the second image of a portrait, or the video of a motion photo.

import { readBytes } from '../bytes.mjs';

/** @typedef {{start: number, bytes: Uint8Array}} Patch what replaces a part of a file */

/** How much of a file shows its format. */
const HEAD_BYTES = 16;
/** How much of a WebM or Matroska file is searched for tags. */
const TAG_BYTES = 64 * 1024;
/** How many bytes become text in one call. React Native has no TextDecoder. */
const TEXT_BYTES = 8 * 1024;

// These limits are beyond real metadata. They keep a damaged file from freezing the page or losing its pixels.
const MAX_BOXES = 10_000; // at the top level of a movie
const MAX_BLOCKS = 64; // of Exif or IPTC data, or boxes with a location
const MAX_PROPERTIES = 4096;
const MAX_BLOCK_BYTES = 64 * 1024;
const MAX_ENTRIES = 512; // in a TIFF directory
const MAX_GPS_BYTES = 512; // in one value

const PNG = '\x89PNG';
const MATROSKA = '\x1aE\xdf\xa3';
/** JPEG, GIF, and TIFF with the raw formats that are based on it. */
const IMAGES = ['\xff\xd8\xff', 'GIF8', 'II*\0', 'MM\0*'];
/** WebP, HEIF and AVIF. */
const IMAGE_CONTAINER = /^(RIFF.{4}WEBP|.{4}ftyp(hei[cxms]|hev[cxms]|mif[12]|msf1|avi[fs]))/s;
/** MP4, QuickTime and 3GP. */
const MOVIE = /^.{4}(ftyp|moov|mdat|wide)/s;

/** The names of XMP properties with coordinates or a place. */
const XMP_NAME = String.raw`[\w-]+:(?:G[Pp][Ss]\w*|Latitude|Longitude|Longtitude|City|State|Country\w*|Location\w*)`;
const XMP_ATTRIBUTE = new RegExp(String.raw`\s${XMP_NAME}\s*=\s*(?:"[^"<\0]*"|'[^'<\0]*')`, 'g');
const XMP_START_TAG = new RegExp(String.raw`<(${XMP_NAME})(?:\s[^<>\0]*[^/<>\0])?>`, 'g');
/** Coordinates as videos have them, such as +48.8583+002.2945+035.000/. */
const ISO_6709 = String.raw`[+-]\d{1,6}\.\d+[+-]\d{1,7}\.\d+(?:[+-]\d+(?:\.\d+)?)?(?:CRS\w+)?/?`;
/** Those in a tag of QuickTime or Matroska. Uncompressed pixels can look like bare coordinates. */
const LOCATION_TAG = new RegExp(String.raw`(?:data\0\0\0\cA.{4}|(?:LOCATION|ISO6709).{3,24}?)(${ISO_6709})`, 'gs');
/** The size and name of the boxes with a location in QuickTime and 3GP. */
const LOCATION_BOX = /\0\0.{2}(?:\xa9xyz|loci)/gs;
/** The keywords of a PNG's text chunks that have a location, or may have one in encoded form. */
const PNG_KEYWORD = /^(?:Raw profile type (?:exif|xmp|iptc|8bim|app1)|[^\0]*GPS|XML:com\.adobe\.xmp\0(?!\0))/i;

const GPS_TAG = 0x8825;
const LATITUDE_TAG = 2;
const LAST_GPS_TAG = 31;
const IPTC_TAG = 0x83bb;
/** The bytes in a value of each TIFF type. */
const TYPE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4];
const ENTRY_BYTES = 12;
/** IPTC's location code and name, city, sublocation, state, and country code and name. */
const IPTC_PLACES = [26, 27, 90, 92, 95, 100, 101];
const SPACE = 0x20;

/**
 * Returns a file without its location, or the file itself if it has none. The content determines the format.
 * @param {Blob} file
 * @returns {Promise<Blob>}
 */
export async function withoutLocation(file) {
  const parts = [];
  let copied = 0;
  for (const { start, bytes } of await locationPatches(file)) {
    parts.push(file.slice(copied, start), /** @type {BlobPart} */ (bytes));
    copied = start + bytes.length;
  }
  return parts.length > 0 ? new Blob([...parts, file.slice(copied)], { type: file.type }) : file;
}

/**
 * Returns the patches that remove a file's location, in order.
 * @param {Blob} file
 * @returns {Promise<Patch[]>}
 */
export async function locationPatches(file) {
  const head = textOf(await read(file, 0, HEAD_BYTES));
  const patches = [];
  for (const [start, end] of await metadataRanges(file, head)) {
    const bytes = await read(file, start, end);
    if (head.startsWith(PNG) ? scrubPNG(bytes) : scrub(bytes)) patches.push({ start, bytes });
  }
  return patches;
}

/**
 * Returns a part of a file with the patches that fall into it. React Native can't make a Blob from the result.
 * @param {Blob} part
 * @param {number} offset of the part in its file
 * @param {Patch[]} patches
 * @returns {Promise<Blob | Uint8Array>}
 */
export async function patched(part, offset, patches) {
  const within = patches.filter(({ start, bytes }) => start < offset + part.size && start + bytes.length > offset);
  if (within.length === 0) return part;

  const result = await readBytes(part);
  for (const { start, bytes } of within) {
    result.set(bytes.subarray(Math.max(offset - start, 0), offset + part.size - start), Math.max(start - offset, 0));
  }
  return result;
}

/**
 * Returns the start and end of each part of a file that may have metadata. A video's frames are never read.
 * @param {Blob} file
 * @param {string} head
 * @returns {Promise<[number, number][]>}
 */
async function metadataRanges(file, head) {
  if ([PNG, ...IMAGES].some((signature) => head.startsWith(signature)) || IMAGE_CONTAINER.test(head)) return [[0, file.size]];
  if (head.startsWith(MATROSKA)) return [[0, TAG_BYTES]];
  if (!MOVIE.test(head)) return [];

  /** @type {[number, number][]} */
  const ranges = [];
  for (let at = 0, boxes = 0; at + HEAD_BYTES <= file.size && boxes < MAX_BOXES; boxes++) {
    const header = await read(file, at, at + HEAD_BYTES);
    const stated = viewOf(header).getUint32(0);
    const size = stated === 1 ? Number(viewOf(header).getBigUint64(8)) : stated || file.size - at;
    if (size < 8) break;
    if (['moov', 'meta', 'udta', 'uuid'].includes(textOf(header.subarray(4, 8)))) ranges.push([at, at + size]);
    at += size;
  }
  return ranges;
}

/**
 * Overwrites each location in some bytes.
 * @param {Uint8Array} bytes
 * @returns {boolean} whether there was one
 */
function scrub(bytes) {
  const text = textOf(bytes);
  /** @type {Uint8Array[]} */
  const zeroed = [];
  /** @type {Uint8Array[]} */
  const blanked = [];
  for (const { start } of find(text, /II\*\0|MM\0\*/g, MAX_BLOCKS)) zeroed.push(...tiffLocations(tiffAt(bytes, start)));
  for (const { end } of find(text, /8BIM\cD\cD\0\0.{4}/gs, MAX_BLOCKS)) {
    zeroed.push(...iptcPlaces(bytes.subarray(end, end + viewOf(bytes).getUint32(end - 4))));
  }
  for (const { end, group } of find(text, LOCATION_TAG, MAX_PROPERTIES)) {
    blanked.push(bytes.subarray(end - group.length, end));
  }
  for (const { start, end } of xmpLocations(text)) blanked.push(bytes.subarray(start, end));
  for (const { start } of find(text, LOCATION_BOX, MAX_BLOCKS)) {
    const rest = bytes.subarray(start);
    const size = viewOf(rest).getUint32(0);
    if (size < 8 || size > rest.length) continue;
    rest.set(bytesOf('free'), 4);
    zeroed.push(rest.subarray(8, size));
  }
  const isFound = blanked.length > 0 || zeroed.some((part) => part.some(Boolean));
  for (const part of blanked) part.fill(SPACE);
  for (const part of zeroed) part.fill(0);
  return isFound;
}

/**
 * Yields the first matches of a pattern, each with its first group.
 * @param {string} text
 * @param {RegExp} pattern
 * @param {number} limit
 */
function* find(text, pattern, limit) {
  let count = 0;
  for (const { index, 0: match, 1: group } of text.matchAll(pattern)) {
    yield { start: index, end: index + match.length, group };
    if (++count === limit) return;
  }
}

/**
 * Yields the start and end of each XMP attribute and element with a location.
 * @param {string} text
 */
function* xmpLocations(text) {
  if (!text.includes('rdf:')) return;
  yield* find(text, XMP_ATTRIBUTE, MAX_PROPERTIES);
  for (const { start, end, group: name } of find(text, XMP_START_TAG, MAX_PROPERTIES)) {
    const [rest] = text.slice(end, end + MAX_BLOCK_BYTES).split('\0', 1); // XML has no zeros
    const length = rest.indexOf(`</${name}>`);
    if (length >= 0) yield { start, end: end + length + `</${name}>`.length };
  }
}

/**
 * Returns the TIFF data at an offset. In a JPEG it ends with its segment, wherever its entries point.
 * @param {Uint8Array} bytes
 * @param {number} start
 */
function tiffAt(bytes, start) {
  const lengthAt = start - 8;
  const isSegment = /^\xff\xe1.{2}Exif\0\0$/s.test(textOf(bytes.subarray(Math.max(lengthAt - 2, 0), start)));
  return bytes.subarray(start, isSegment ? lengthAt + viewOf(bytes).getUint16(lengthAt) : bytes.length);
}

/**
 * Returns the parts of Exif or TIFF data that have a location. Zeros in them leave valid data.
 * @param {Uint8Array} tiff from its header on, which may be a chance match
 * @returns {Uint8Array[]}
 */
function tiffLocations(tiff) {
  if (tiff.length < 8) return [];
  const view = viewOf(tiff);
  const isLittleEndian = tiff[0] === 0x49;
  const uint16 = (/** @type {number} */ at) => view.getUint16(at, isLittleEndian);
  const uint32 = (/** @type {number} */ at) => view.getUint32(at, isLittleEndian);
  const directory = (/** @type {number} */ start) => {
    const count = start >= 8 && start + 2 <= tiff.length ? uint16(start) : 0;
    if (count > MAX_ENTRIES || start + 2 + count * ENTRY_BYTES > tiff.length) return [];
    return Array.from({ length: count }, (_, i) => {
      const at = start + 2 + i * ENTRY_BYTES;
      const size = (TYPE_BYTES[uint16(at + 2)] ?? 0) * uint32(at + 4);
      const from = size > 4 ? uint32(at + 8) : at + 8;
      const isValid = from >= 8 && from + size <= tiff.length;
      return { at, tag: uint16(at), value: tiff.subarray(from, isValid ? from + size : from) };
    });
  };
  const first = directory(uint32(4));
  const [iptc, gps] = [IPTC_TAG, GPS_TAG].map((wanted) => first.find(({ tag }) => tag === wanted));
  const places = iptc ? iptcPlaces(iptc.value) : [];
  if (gps?.value.length !== 4) return places;
  const start = uint32(gps.at + 8);
  const entries = directory(start);
  const valid = entries.filter(({ tag, value }) => tag <= LAST_GPS_TAG && value.length <= MAX_GPS_BYTES);
  // Phones write a directory even if they may not record the location.
  if (!valid.some(({ tag, value }) => tag >= LATITUDE_TAG && value.some(Boolean))) return places;
  const table = tiff.subarray(start, start + 2 + entries.length * ENTRY_BYTES);
  return [...places, table, ...valid.map(({ value }) => value)];
}

/**
 * Returns the names of places in IPTC data.
 * @param {Uint8Array} iptc
 * @returns {Uint8Array[]}
 */
function iptcPlaces(iptc) {
  const places = [];
  for (let at = 0; iptc[at] === 0x1c && at + 5 <= Math.min(iptc.length, MAX_BLOCK_BYTES);) {
    const end = at + 5 + viewOf(iptc).getUint16(at + 3);
    if (end > iptc.length) break;
    if (iptc[at + 1] === 2 && IPTC_PLACES.includes(iptc[at + 2])) places.push(iptc.subarray(at + 5, end));
    at = end;
  }
  return places;
}

/**
 * Is scrub for a PNG, whose chunks have checksums, and whose text may be compressed.
 * @param {Uint8Array} png
 * @returns {boolean}
 */
function scrubPNG(png) {
  const view = viewOf(png);
  let isFound = false;
  for (let at = 8, end; at + 12 <= png.length; at = end + 4) {
    end = at + 8 + view.getUint32(at);
    if (end + 4 > png.length) break;
    const name = textOf(png.subarray(at + 4, at + 8));
    const content = png.subarray(at + 8, end);
    if (!['eXIf', 'tEXt', 'zTXt', 'iTXt'].includes(name)) continue;
    if (name !== 'eXIf' && PNG_KEYWORD.test(textOf(content.subarray(0, 80)))) {
      png.set(bytesOf('frEe'), at + 4); // a private chunk, which decoders skip
      content.fill(0);
    } else if (!scrub(content)) continue;
    view.setUint32(end, crc32(png.subarray(at + 4, end)));
    isFound = true;
  }
  return isFound;
}

/** @param {Uint8Array} bytes */
function crc32(bytes) {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}

/**
 * @param {Blob} file
 * @param {number} start
 * @param {number} end
 */
const read = (file, start, end) => readBytes(file.slice(start, end));

/** @param {Uint8Array} bytes */
const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/**
 * Returns one character for each byte, so that patterns can search binary data.
 * @param {Uint8Array} bytes
 */
function textOf(bytes) {
  let text = '';
  for (let at = 0; at < bytes.length; at += TEXT_BYTES) {
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + TEXT_BYTES));
  }
  return text;
}

/** @param {string} text in ASCII */
const bytesOf = (text) => [...text].map((character) => character.charCodeAt(0));
