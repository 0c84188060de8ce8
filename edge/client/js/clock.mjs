// ServerClock estimates the node's clock from pings, as NTP does: of the last few samples
// the one with the shortest round trip is the most exact. Where heartbeats replace the pings, they follow the
// drift of the clocks: of the last few, the one that was delayed least is the most exact.

const SAMPLES = 8;
const HEARTBEATS = 4;

export class ServerClock {
  constructor() {
    this.samples = [];
    this.heartbeats = []; // the node's time in each, minus the local time at which it arrived
    this.rtt = null; // of the last ping, in ms
  }

  // add notes a ping sent and its pong received, both in local ms, and the node's time
  // in between, where the pong told it.
  add(sentAt, receivedAt, serverNow) {
    this.rtt = Math.max(0, receivedAt - sentAt);
    if (typeof serverNow !== 'number') return;
    this.samples.push({ rtt: this.rtt, offset: serverNow - (sentAt + receivedAt) / 2 });
    if (this.samples.length > SAMPLES) this.samples.shift();
  }

  /**
   * @param {number} receivedAt local ms
   * @param {number} serverNow
   */
  addHeartbeat(receivedAt, serverNow) {
    this.heartbeats.push(serverNow - receivedAt);
    if (this.heartbeats.length > HEARTBEATS) this.heartbeats.shift();
  }

  // offset is what to add to the local clock, or null while nothing is known.
  get offset() {
    if (this.samples.length === 0) return null;
    const { rtt, offset } = this.samples.reduce((best, s) => (s.rtt < best.rtt ? s : best));
    return this.heartbeats.length < HEARTBEATS ? offset : Math.max(...this.heartbeats) + rtt / 2;
  }
}
