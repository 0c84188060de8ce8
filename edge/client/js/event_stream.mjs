// EventStream carries a session over HTTP, for networks that block WebSockets: the frames of the server come as server-sent
// events, those of the client go out in requests. It has the interface of a WebSocket. The first message opens it, which must
// be a hello.

import { credentialsFor } from './cookie.mjs';

const LOST = 1006; // the close code of a WebSocket that ended without one
const MOST = 512 << 10; // characters up to which messages go out in one request
// A request shows no progress, so its time depends on its size. In ms.
const POST_WITHIN = 30_000;
const POST_PER_CHARACTER = 5;

export class EventStream {
  constructor(base, env) {
    this.env = env;
    this.timer = null; // of the unanswered request
    this.isPartial = false; // only a part of a frame has arrived
    this.url = `${new URL(base).origin}/v1/stream`;
    this.frames = ''; // URL for messages, once welcome has named it
    this.hello = null; // the first message
    this.queue = [];
    this.sending = false;
    this.aborted = new AbortController();
    queueMicrotask(() => this.onopen?.());
  }

  send(message) {
    if (!this.hello) {
      this.hello = JSON.parse(message);
      this.#receive(message).catch((error) => this.#end({ code: LOST, reason: '', error }));
      return;
    }
    this.queue.push(message);
    if (!this.sending) this.#sendAll().catch((error) => this.#end({ code: LOST, reason: '', error }));
  }

  get isIdle() {
    return !this.sending && this.queue.length === 0;
  }

  close() {
    this.onopen = this.onmessage = this.onprogress = this.onclose = null;
    this.env.clearTimeout(this.timer);
    this.aborted.abort();
  }

  #post(url, type, body) {
    const headers = { 'Content-Type': type, Authorization: `Bearer ${this.hello.token}` };
    const credentials = credentialsFor(this.hello.token);
    return this.env.fetch(url, { method: 'POST', headers, body, signal: this.aborted.signal, cache: 'no-store', credentials });
  }

  // sendAll sends what waits, one request at a time, so that messages keep their order.
  async #sendAll() {
    this.sending = true;
    while (this.queue.length > 0) {
      let size = 0;
      const fitting = this.queue.findIndex((message) => (size += message.length) > MOST);
      const some = this.queue.splice(0, fitting < 0 ? this.queue.length : Math.max(fitting, 1));
      const body = some.join('\n');
      const within = POST_WITHIN + POST_PER_CHARACTER * body.length;
      this.timer = this.env.setTimeout(() => this.#end({ code: LOST, reason: '' }), within);
      const answer = await this.#post(this.frames, 'application/x-ndjson', body);
      this.env.clearTimeout(this.timer);
      if (!answer.ok) throw new Error(`HTTP ${answer.status}`);
    }
    this.sending = false;
  }

  // receive opens the stream and reads it to its end.
  async #receive(hello) {
    const answer = await this.#post(this.url, 'application/json', hello);
    if (!answer.ok) {
      const { code, detail, retry_ms, text_id, text_args } = await answer.json();
      if (!code) throw new Error(`HTTP ${answer.status}`);
      this.#message({ t: 'error', re: this.hello.id, code, message: detail, retry_ms, text_id, text_args });
      return;
    }
    let type = '';
    const onPart = (start) => {
      this.isPartial = start.startsWith('d'); // data, not a heartbeat
      if (this.isPartial) this.onprogress?.();
    };
    for await (const line of lines(answer.body, onPart)) {
      if (line === '') type = '';
      else if (line.startsWith('event: ')) type = line.slice(7);
      else if (line.startsWith('data: ') && type === 'close') this.#end(JSON.parse(line.slice(6)));
      else if (line.startsWith('data: ')) this.#data(line.slice(6));
    }
    this.#end({ code: LOST, reason: '' });
  }

  #data(text) {
    if (this.frames) {
      this.onmessage?.({ data: text });
      return;
    }
    const frame = JSON.parse(text);
    if (frame.t === 'welcome') this.frames = `${this.url}/${frame.node}/${frame.session}`;
    this.#message(frame.t === 'progress' ? frame : { ...frame, re: this.hello.id });
  }

  #message(frame) {
    this.onmessage?.({ data: JSON.stringify(frame) });
  }

  #end(close) {
    const { onclose } = this;
    this.close();
    onclose?.(close);
  }
}

// lines yields the lines of a body, without their ends. After each chunk, it calls onPart with the start of the line
// that has not ended.
async function* lines(body, onPart) {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let parts = []; // of a line that has not ended
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const [first, ...more] = decoder.decode(value, { stream: true }).split('\n');
    parts.push(first);
    for (const next of more) {
      yield parts.join('');
      parts = [next];
    }
    onPart(parts.find(Boolean) ?? '');
  }
}
