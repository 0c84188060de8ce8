// Removes from photos and videos where they were taken.
//
// The location is overwritten in place. So the file keeps its size and all offsets in it, nothing is encoded again, and
// the orientation, color profile and HDR data stay. Metadata is found by its own signatures instead of through each
// container, which also covers what is nested: the second image of a portrait, or the video of a motion photo.

/** How much of a file shows its format. */
const HEAD_BYTES = 16;
/** How much of a WebM or Matroska file is searched for tags. */
const TAG_BYTES = 64 * 1024;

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
const XMP_ATTRIBUTE = String.raw`\s${XMP_NAME}\s*=\s*(?:"[^"\0]*"|'[^'\0]*')`;
const XMP_ELEMENT = String.raw`<(${XMP_NAME})(?:\s[^<>\0]*[^/<>\0])?>[^\0]{0,65536}?</\1>`;
const XMP_PROPERTY = new RegExp(`${XMP_ATTRIBUTE}|${XMP_ELEMENT}`, 'g');
/** Coordinates as videos have them, such as +48.8583+002.2945+035.000/. */
const ISO_6709 = String.raw`[+-]\d{1,6}\.\d+[+-]\d{1,7}\.\d+(?:[+-]\d+(?:\.\d+)?)?(?:CRS\w+)?/?`;
/** Those in a tag of QuickTime or Matroska. Uncompressed pixels can look like bare coordinates. */
const LOCATION_TAG = new RegExp(String.raw`(?:data\0\0\0\cA.{4}|(?:LOCATION|ISO6709).{3,24}?)(${ISO_6709})`, 'gs');
/** The size and name of the boxes with a location in QuickTime and 3GP. */
const LOCATION_BOX = /\0\0.{2}(?:\xa9xyz|loci)/gs;
/** The keywords of a PNG's text chunks that have a location, or may have one in encoded form. */
const PNG_KEYWORD = /^(?:Raw profile type (?:exif|xmp|iptc|8bim|app1)|[^\0]*GPS|XML:com\.adobe\.xmp\0(?!\0))/i;

const GPS_TAG = 0x8825;
const IPTC_TAG = 0x83bb;
/** The bytes in a value of each TIFF type. */
const TYPE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4];
const ENTRY_BYTES = 12;
/** More entries than a real TIFF directory has. */
const MAX_ENTRIES = 512;
/** IPTC's location code and name, city, sublocation, state, and country code and name. */
const IPTC_PLACES = [26, 27, 90, 92, 95, 100, 101];
const SPACE = 0x20;

/**
 * Returns a file without its location, or the file itself if it has none. The content determines the format.
 * @param {Blob} file
 * @returns {Promise<Blob>}
 */
export async function withoutLocation(file) {
  const head = String.fromCharCode(...await read(file, 0, HEAD_BYTES));
  const parts = [];
  let copied = 0;
  for await (const [start, end] of metadataRanges(file, head)) {
    const bytes = await read(file, start, end);
    if (!(head.startsWith(PNG) ? scrubPNG(bytes) : scrub(bytes))) continue;
    parts.push(file.slice(copied, start), bytes);
    copied = start + bytes.length;
  }
  return parts.length > 0 ? new Blob([...parts, file.slice(copied)], { type: file.type }) : file;
}

/**
 * Yields the start and end of each part of a file that may have metadata. A video's frames are never read.
 * @param {Blob} file
 * @param {string} head
 * @returns {AsyncGenerator<[number, number]>}
 */
async function* metadataRanges(file, head) {
  if ([PNG, ...IMAGES].some((signature) => head.startsWith(signature)) || IMAGE_CONTAINER.test(head)) {
    yield [0, file.size];
  } else if (head.startsWith(MATROSKA)) {
    yield [0, TAG_BYTES];
  } else if (MOVIE.test(head)) {
    for (let at = 0; at + HEAD_BYTES <= file.size;) {
      const header = await read(file, at, at + HEAD_BYTES);
      const stated = viewOf(header).getUint32(0);
      const size = stated === 1 ? Number(viewOf(header).getBigUint64(8)) : stated || file.size - at;
      if (size < 8) return;
      if (['moov', 'meta', 'udta', 'uuid'].includes(textOf(header.subarray(4, 8)))) yield [at, at + size];
      at += size;
    }
  }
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
  const find = (/** @type {RegExp} */ pattern) => Array.from(text.matchAll(pattern), ({ index, 0: all, 1: group }) => ({
    match: bytes.subarray(index, index + all.length), group, rest: bytes.subarray(index),
  }));
  for (const { rest } of find(/II\*\0|MM\0\*/g)) zeroed.push(...tiffLocations(rest));
  for (const { rest } of find(/8BIM\cD\cD\0\0/g)) zeroed.push(...iptcPlaces(rest.subarray(12)));
  for (const { match, group } of find(LOCATION_TAG)) blanked.push(match.subarray(-group.length));
  if (text.includes('rdf:')) for (const { match } of find(XMP_PROPERTY)) blanked.push(match);
  for (const { rest } of find(LOCATION_BOX)) {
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
      return { at, tag: uint16(at), value: tiff.subarray(from, from + size) };
    });
  };
  return directory(uint32(4)).flatMap(({ at, tag, value }) => {
    if (tag === IPTC_TAG) return iptcPlaces(value);
    if (tag !== GPS_TAG || value.length !== 4) return [];
    const start = uint32(at + 8);
    const entries = directory(start);
    const latitudeTag = 2; // phones write a directory even if they may not record the location
    if (!entries.some((entry) => entry.tag >= latitudeTag && entry.value.some(Boolean))) return [];
    return [tiff.subarray(start, start + 2 + entries.length * ENTRY_BYTES), ...entries.map((entry) => entry.value)];
  });
}

/**
 * Returns the names of places in IPTC data.
 * @param {Uint8Array} iptc
 * @returns {Uint8Array[]}
 */
function iptcPlaces(iptc) {
  const places = [];
  for (let at = 0; iptc[at] === 0x1c && at + 5 <= iptc.length;) {
    const end = at + 5 + viewOf(iptc).getUint16(at + 3);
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
async function read(file, start, end) {
  return new Uint8Array(await file.slice(start, end).arrayBuffer());
}

/** @param {Uint8Array} bytes */
const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/**
 * Returns one character for each byte, so that patterns can search binary data.
 * @param {Uint8Array} bytes
 */
const textOf = (bytes) => new TextDecoder('latin1').decode(bytes);

/** @param {string} text */
const bytesOf = (text) => new TextEncoder().encode(text);
