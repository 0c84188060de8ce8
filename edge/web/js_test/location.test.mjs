import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { deflateSync, gzipSync } from 'node:zlib';
import { locationPatches, patched, withoutLocation } from '../../client/js/media/location.mjs';
import { startApp } from './app.mjs';
import { Files } from '../static/js/state/files.mjs';

const sample = (name) => readFileSync(new URL(`../../../region/files/testdata/${name}`, import.meta.url));
const stripped = async (bytes) => Buffer.from(await (await withoutLocation(new Blob([bytes]))).arrayBuffer());
const hex = (text) => Buffer.from(text, 'hex');

// The samples' location in each encoding: as text, as Exif's 48° 51′ in both byte orders, and in 3GP's fixed point.
const TRACES = [
  '48.8583', '48,51.4', 'Paris', hex('000000300000000100000033'), hex('300000000100000033000000'), hex('0030dbb9'),
];
const tracesIn = (bytes) => TRACES.filter((trace) => bytes.includes(trace));

const IMAGES = ['jpg', 'png', 'webp', 'tiff', 'gif', 'avif', 'heic'];

// gzip ends with the checksum that PNG uses.
const checksum = (bytes) => gzipSync(bytes).subarray(-8, -4).reverse();

function chunk(name, content) {
  const named = Buffer.concat([Buffer.from(name), content]);
  return Buffer.concat([hex(content.length.toString(16).padStart(8, '0')), named, checksum(named)]);
}

function assertChecksums(png) {
  for (let at = 8, end; at < png.length; at = end + 4) {
    end = at + 8 + png.readUInt32BE(at);
    assert.deepEqual(png.subarray(end, end + 4), checksum(png.subarray(at + 4, end)));
  }
}

for (const format of [...IMAGES, 'mp4', 'mov', 'webm']) {
  test(`located.${format} loses its location and nothing else`, async () => {
    const before = sample(`located.${format}`);
    const after = await stripped(before);
    assert.notDeepEqual(tracesIn(before), []);
    assert.deepEqual(tracesIn(after), []);
    assert.equal(after.length, before.length);
    assert.ok(after.filter((byte, i) => byte !== before[i]).length < 300);
    if (IMAGES.includes(format)) assert.ok(after.includes('Tower'));
    const orientation = [hex('01120003000000010006'), hex('12010300010000000600')];
    for (const entry of orientation) assert.equal(after.indexOf(entry), before.indexOf(entry));
    if (format === 'png') assertChecksums(after);
    const clean = new Blob([after]);
    assert.equal(await withoutLocation(clean), clean);
  });
}

test('the second image and the video in a motion photo lose their location', async () => {
  const nested = Buffer.concat(['located.jpg', 'located.jpg', 'located.mp4', 'located.mov'].map(sample));
  assert.deepEqual(tracesIn(await stripped(nested)), []);
});

test('a drone’s coordinates in XMP attributes are removed', async () => {
  const xmp = '<rdf:Description drone-dji:GpsLatitude="+48.8583" hdrgm:Version="1.0"/>';
  const after = await stripped(Buffer.concat([hex('ffd8ffe1'), Buffer.from(xmp)]));
  assert.match(after.toString('latin1'), /<rdf:Description +hdrgm:Version="1.0"\/>/);
});

test('a PNG loses compressed metadata, in which a location would be hidden', async () => {
  const [png, hidden] = [sample('located.png'), deflateSync('48.8583')];
  for (const [name, start] of [['zTXt', 'Raw profile type exif\0\0'], ['iTXt', 'XML:com.adobe.xmp\0\x01\0\0\0']]) {
    const added = chunk(name, Buffer.concat([Buffer.from(start), hidden]));
    const after = await stripped(Buffer.concat([png.subarray(0, -12), added, png.subarray(-12)]));
    assert.ok(!after.includes(hidden), name);
    assertChecksums(after);
  }
});

test('the metadata of a video is found after frames with a 64-bit size', async () => {
  const mp4 = sample('located.mp4');
  const at = mp4.indexOf('moov') - 4;
  const frames = Buffer.concat([hex('00000001'), Buffer.from('mdat'), hex('0000000000000018'), Buffer.alloc(8)]);
  assert.deepEqual(tracesIn(await stripped(Buffer.concat([mp4.subarray(0, at), frames, mp4.subarray(at)]))), []);
});

test('other files are sent as they are, whatever they contain', async () => {
  const archive = Buffer.concat([hex('504b'), sample('located.jpg')]);
  for (const content of ['LOCATION = +48.8583+002.2945/', sample('tone.ogg'), archive]) {
    const file = new Blob([content], { type: 'image/jpeg' });
    assert.equal(await withoutLocation(file), file);
  }
});

test('pixels that look like coordinates stay', async () => {
  const file = new Blob([await stripped(sample('located.tiff')), '+4.8-2.2/']);
  assert.equal(await withoutLocation(file), file);
});

test('a truncated file keeps its size', async () => {
  for (const name of ['located.jpg', 'located.png', 'located.mp4']) {
    const whole = sample(name);
    for (let size = 1; size < 900; size += 7) assert.equal((await stripped(whole.subarray(0, size))).length, size);
  }
});

test('damaged metadata never costs a photo its pixels', async () => {
  const pixels = Buffer.alloc(2000, 0x55);
  // A GPS directory with a latitude, and a second entry with the given count and offset.
  const exif = (entry) => hex('ffe1004c457869660000' + '4d4d002a00000008' + '0001882500040000000100' + '00001a00000000'
    + '0002' + '000200050000000100000038' + `00040001${entry}` + '00000000' + '000000300000000100000033');
  const iptc = hex('ffed0017' + '3842494d0404000000000009' + '1c025a0400' + '526f6d65');
  for (const segment of [exif('7fffffff00000040'), exif('0000004000000100'), exif('0000000800000000'), iptc]) {
    const after = await stripped(Buffer.concat([hex('ffd8'), segment, pixels]));
    assert.deepEqual(after.subarray(-pixels.length), pixels);
    assert.deepEqual(after.subarray(2, 20), segment.subarray(0, 18));
    assert.deepEqual(tracesIn(after), []);
  }
});

test('a file full of unfinished metadata is sent as it is', async () => {
  for (const pattern of ['<a:City>', 'MM\0*']) {
    const file = new Blob([hex('ffd8ffe1'), 'rdf:', pattern.repeat(1e6)]);
    assert.equal(await withoutLocation(file), file);
  }
});

test('a movie with countless boxes isn’t read one box at a time to its end', async () => {
  const movie = new Blob(['\0\0\0\bwide'.repeat(20_000)]);
  let reads = 0;
  await withoutLocation({ size: movie.size, slice: (start, end) => { reads++; return movie.slice(start, end); } });
  assert.ok(reads < 11_000, `${reads} reads`);
});

// draft returns the files of a client whose server accepts everything, and the bodies that it gets.
function draft(file) {
  const bodies = [];
  const put = async ({ body }) => {
    if (body) bodies.push(Buffer.from(await body.arrayBuffer()));
    const headers = { Location: '/v1/files/us.1', 'Upload-Offset': String(file.size) };
    return { status: 201, header: (name) => headers[name] };
  };
  const connection = { token: 't', places: { at: { url: '' } }, welcome: { limits: { file_bytes: 1e6 } } };
  const files = new Files({ connection, on: { changed() {} }, onFrame: () => () => {} }, { put, withoutLocation });
  files.add('draft', [file], 'room');
  return { files, bodies };
}

test('the location is uploaded only if the user sends the original', async () => {
  const { files, bodies } = draft(new File([sample('located.jpg')], 'a.jpg'));
  for (const location of ['removed', 'included', 'removed']) {
    const [upload, ...others] = files.of('draft');
    await upload.ended;
    assert.deepEqual([upload.state, upload.location, upload.name, others], ['done', location, 'a.jpg', []]);
    assert.equal(bodies.at(-1).equals(sample('located.jpg')), location === 'included');
    assert.equal(tracesIn(bodies.at(-1)).length > 0, location === 'included');
    files.toggleLocation('draft', upload);
  }
});

test('a file that can’t be checked for a location isn’t uploaded', async () => {
  const unreadable = { arrayBuffer: () => Promise.reject(new Error('NotReadableError')) };
  const { files, bodies } = draft({ name: 'a.jpg', size: 5, slice: () => unreadable });
  const [upload] = files.of('draft');
  await upload.ended;
  assert.deepEqual([upload.state, bodies], ['failed', []]);
  assert.equal(upload.problem, 'Couldn’t read this file. Attach it again.');
});

test('the parts of an upload add up to the file without its location, wherever they end', async () => {
  for (const name of ['located.jpg', 'located.mp4']) {
    const file = new Blob([sample(name)]);
    const patches = await locationPatches(file);
    const parts = [];
    for (let at = 0; at < file.size; at += 97) parts.push(await patched(file.slice(at, at + 97), at, patches));
    assert.deepEqual(Buffer.from(await new Blob(parts).arrayBuffer()), await stripped(sample(name)), name);
  }
});

test('an app uploads a location only if it asks to', async () => {
  const photo = sample('located.jpg');
  const { client, env, online } = await startApp();
  await online();
  let received;
  env.fetch = async (_, { body }) => {
    if (body) received = Buffer.from(await new Blob([body]).arrayBuffer());
    return new Response('', { status: 201, headers: { Location: '/v1/files/us.1', 'Upload-Offset': String(photo.length) } });
  };

  await client.upload(new Blob([photo]));
  assert.deepEqual(received, await stripped(photo));
  await client.upload(new Blob([photo]), { keepLocation: true });
  assert.deepEqual(received, photo);
});
