import assert from 'node:assert/strict';
import { File } from 'node:buffer';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { safeName } from '../static/js/direct/names.mjs';
import { CHUNK, WINDOW } from '../static/js/direct/transfer.mjs';
import { MAX_OPEN } from '../static/js/direct/transfers.mjs';
import { describeTransfer } from '../static/js/direct/words.mjs';
import { connect, linked } from './linked.mjs';

/** Stands in for a file on a disk, which writes once `ready` resolves. */
class Disk {
  parts = [];
  state = 'open';
  ready = Promise.resolve();

  async write(bytes) {
    await this.ready;
    this.parts.push(bytes);
  }

  async close() { this.state = 'kept'; }

  async abort() { this.state = 'removed'; }

  /** Holds up writes until the returned function is called. */
  stall() {
    let resume;
    this.ready = new Promise((resolve) => { resume = resolve; });
    return resume;
  }
}

/** Returns a file of zeros that takes no memory, and counts what is read of it. */
function huge(size = 2 ** 40) {
  const file = { name: 'disk.img', size, read: 0 };
  file.slice = (from, to) => ({
    async arrayBuffer() {
      file.read = Math.min(to, size);
      return new ArrayBuffer(file.read - from);
    },
  });
  return file;
}

async function until(f) {
  for (let turns = 0; !f(); turns++) {
    assert.ok(turns < 100_000, `never true: ${f}`);
    await setImmediate();
  }
}

/** Offers a file, and returns its two ends. */
async function offer(from, to, file) {
  from.link.transfers.offer([file]);
  await setImmediate();
  return [from, to].map(({ link }) => link.transfers.list.at(-1));
}

const said = (sent, received) => [describeTransfer(sent, 'bob'), describeTransfer(received, 'alice')];

function chunk(file, length) {
  const bytes = new Uint8Array(4 + length);
  new DataView(bytes.buffer).setUint32(0, file);
  return bytes;
}

test('files of any length arrive intact in both directions at once', async () => {
  const { alice, bob } = await linked();
  const all = [];
  for (const [i, size] of [0, 1, CHUNK, CHUNK + 1, 16 * CHUNK, WINDOW + 3 * CHUNK + 7].entries()) {
    const content = Buffer.alloc(size, `file ${i} with a period that no chunk shares`);
    const ends = await offer(...(i % 2 ? [alice, bob] : [bob, alice]), new File([content], `${i}.bin`));
    all.push({ content, ends, disk: new Disk() });
  }
  for (const { ends, disk } of all) ends[1].accept(disk);
  await until(() => all.every(({ ends }) => ends.every(({ state }) => state === 'done')));
  for (const { content, disk } of all) assert.ok(disk.state === 'kept' && Buffer.concat(disk.parts).equals(content));
});

test('nothing is read before a file is accepted, and no more than a window while the disk stalls', async () => {
  const { alice, bob } = await linked();
  const [file, disk] = [huge(), new Disk()];
  const [sent, received] = await offer(alice, bob, file);
  assert.equal(file.read, 0);
  disk.stall();
  received.accept(disk);
  await setImmediate();
  assert.equal(file.read, WINDOW);
  received.cancel('canceled');
  await setImmediate();
  assert.deepEqual([...said(sent, received), disk.state], ['bob canceled this file.', 'Canceled', 'removed']);
});

test('a slow network holds back the sender', async () => {
  const { alice, bob } = await linked();
  const [sent, received] = await offer(alice, bob, huge(2 * WINDOW));
  const [, channel] = alice.channels;
  channel.isHeld = true;
  received.accept(new Disk());
  await setImmediate();
  assert.ok(channel.bufferedAmount > 0 && channel.bufferedAmount < 6 * CHUNK, `${channel.bufferedAmount} bytes wait`);
  channel.isHeld = false;
  channel.flush();
  await until(() => sent.state === 'done');
});

test('both sides learn why a file has stopped, and nothing of it stays', async () => {
  const { alice, bob } = await linked();
  const fails = (name) => () => Promise.reject(new DOMException('', name));
  for (const [file, disk, expected] of [
    [{}, { write: fails('QuotaExceededError') }, [/bob doesn’t have enough space/, /isn’t enough space/]],
    [{}, { close: fails('AbortError') }, [/bob couldn’t save/, /Couldn’t save/]],
    [{ slice: () => ({ arrayBuffer: fails('NotReadableError') }) }, {}, [/Couldn’t read/, /alice couldn’t send/]],
    [{ slice: () => new Blob([]) }, {}, [/Couldn’t read/, /alice couldn’t send/]],
  ]) {
    const sink = Object.assign(new Disk(), disk);
    const [sent, received] = await offer(alice, bob, Object.assign(huge(10), file));
    received.accept(sink);
    await until(() => !sent.isOpen && !received.isOpen);
    for (const [i, text] of said(sent, received).entries()) assert.match(text, expected[i]);
    assert.equal(sink.state, 'removed');
  }
  const [sent, received] = await offer(alice, bob, huge());
  sent.cancel('canceled');
  await setImmediate();
  const chosenMeanwhile = new Disk();
  received.accept(chosenMeanwhile);
  assert.deepEqual([received.state, chosenMeanwhile.state], ['stopped', 'removed']);
});

test('a lost connection stops a partial file, but not one that has arrived, and both stay listed', async () => {
  const pair = await linked();
  const { network, alice, bob } = pair;
  const disks = [new Disk(), new Disk()];
  const resumes = disks.map((disk) => disk.stall());
  const [partial, whole] = [await offer(alice, bob, huge()), await offer(alice, bob, huge(10))];
  partial[1].accept(disks[0]);
  whole[1].accept(disks[1]);
  await setImmediate();
  alice.channels[0].close();
  await network.until(() => [alice, bob].every(({ link }) => link.state === 'ended'));
  assert.deepEqual(said(...partial), ['Not sent. The connection ended.', 'Not received. The connection ended.']);
  for (const resume of resumes) resume();
  await connect(pair);
  const [sent, received] = await offer(alice, bob, huge(10));
  received.accept(new Disk());
  await until(() => sent.state === 'done');
  assert.deepEqual(disks.map(({ state }) => state), ['removed', 'kept']);
  assert.deepEqual(bob.link.transfers.list.map(({ state }) => state), ['stopped', 'done', 'done']);
});

test('a sender that ignores consent, the size or the window is stopped', async () => {
  const { alice, bob } = await linked();
  const [frames, chunks] = alice.channels;
  for (const [i, [size, isAccepted, lengths]] of [
    [10, false, [10]], [10, true, [11]], [10, true, [1]], [2 ** 40, true, Array(WINDOW / CHUNK + 1).fill(CHUNK)],
  ].entries()) {
    frames.send(JSON.stringify({ t: 'offer', file: 2 * i, name: 'a', size }));
    await setImmediate();
    const [received, disk] = [bob.link.transfers.list.at(-1), new Disk()];
    disk.stall();
    if (isAccepted) received.accept(disk);
    for (const length of lengths) chunks.send(chunk(2 * i, length));
    await setImmediate();
    assert.deepEqual([received.id, received.reason, disk.parts], [2 * i, 'invalid', []]);
  }
});

test('a receiver can’t claim what wasn’t sent', async () => {
  const { alice, bob } = await linked();
  for (const frame of [{ t: 'written', bytes: 1 }, { t: 'written', bytes: '0' }, { t: 'saved' }]) {
    const file = huge();
    const [sent] = await offer(alice, bob, file);
    bob.channels[0].send(JSON.stringify({ ...frame, file: sent.id }));
    await setImmediate();
    assert.deepEqual([sent.reason, file.read], ['invalid', 0]);
  }
});

test('offers are checked and limited', async () => {
  const { alice, bob } = await linked();
  const { transfers } = bob.link;
  const send = (frame) => alice.channels[0].send(JSON.stringify({ t: 'offer', name: '../a', size: 1, ...frame }));
  for (const frame of [{ file: 0, size: -1 }, { file: 2, size: 0.5 }, { file: 4, name: 1 }, { file: 5 }, { file: 4 },
    { file: '6' }, { file: 2 ** 32 }]) send(frame);
  await setImmediate();
  assert.deepEqual(transfers.list, []);
  for (let file = 10; file < 1000; file += 2) {
    send({ file });
    if (file < 800) send({ t: 'stop', file, reason: 'constructor' });
  }
  await setImmediate();
  assert.deepEqual([transfers.list.length, transfers.list.filter(({ isOpen }) => isOpen).length], [100, MAX_OPEN]);
  assert.deepEqual([transfers.list[0].name, transfers.list[0].reason], ['a', 'canceled']);
  assert.throws(() => transfers.offer(Array(MAX_OPEN + 1).fill(huge())), /up to 20 files/);
});

test('a name is no path, hides nothing, and keeps its extension', () => {
  for (const [offered, expected] of [
    ['Résumé 2.pdf', 'Résumé 2.pdf'], ['../../.ssh/authorized_keys', 'authorized_keys'], ['C:\\a\\b.txt', 'b.txt'],
    ['.bashrc', 'bashrc'], ['..', 'file'], ['', 'file'], ['a/', 'file'], ['photo\u202egnp.exe', 'photognp.exe'],
    [`a.pdf${' \u2800\u3164'.repeat(50)}.exe`, 'a.pdf .exe'], ['a\0\n.txt', 'a.txt'], ['a.txt:b', 'a.txt_b'],
    ['run.exe. .', 'run.exe'], ['NUL.txt', '_NUL.txt'], ['<b>.html', '_b_.html'],
    [`${'é'.repeat(5000)}.tar`, `${'é'.repeat(98)}.tar`],
  ]) assert.equal(safeName(offered), expected);
});
