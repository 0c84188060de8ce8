// Waits collects how long messages have waited for their acknowledgment, for the server's SLO reports. It leaves out
// the time in which the device was offline, and messages that were only sent faster than the server allows.

const MIN_WAIT = 1000; // ms
const MAX_UNREPORTED = 500; // further waits are dropped
const MAX_PER_PING = 100;
const ASLEEP_AFTER = 45_000; // ms; a visible client gets a heartbeat, pings or reconnects more often

/** @typedef {{ms: number, node?: string}} Wait */

export class Waits {
  /** @type {string | undefined} the node of the latest welcome */
  node;

  #now;
  #troubleAt = -Infinity; // the latest reconnect, or refusal as unavailable
  #onlineAt = -Infinity; // when the device last got its network back
  #listeningAt = Infinity; // since when the page has been visible and running
  #activeAt = -Infinity; // the latest call of noteActive
  /** @type {{at: number, node?: string}} messages from before `at` were behind one whose wait began at `node` */
  #backlog = { at: -Infinity };
  /** @type {Wait[]} */
  #unreported = [];

  /** @param {() => number} now the local time in ms */
  constructor(now) {
    this.#now = now;
  }

  /**
   * Records the start of a session. A prompt first connection is no trouble.
   * @param {string} node
   */
  noteWelcome(node) {
    this.#troubleAt = this.#now() - (this.node === undefined ? MIN_WAIT : 0);
    this.node = node;
  }

  /**
   * Records that the client is running. A long pause between two calls means that the device has slept.
   * @param {boolean} isAway whether the page is hidden
   */
  noteActive(isAway) {
    const now = this.#now();
    if (isAway) this.#listeningAt = Infinity;
    else if (now - this.#activeAt > ASLEEP_AFTER || this.#listeningAt > now) this.#listeningAt = now;
    this.#activeAt = now;
  }

  /** @returns {number | undefined} `listening_ms` for a hello */
  listening() {
    const ms = Math.round(this.#now() - Math.max(this.#listeningAt, this.#onlineAt));
    return this.node !== undefined && ms > 0 ? ms : undefined;
  }

  /** Records that the server has refused a message as unavailable. */
  noteUnavailable() {
    this.#troubleAt = this.#now();
  }

  /** Records that the device has a network again. */
  noteOnline() {
    this.#onlineAt = this.#now();
  }

  /**
   * Records that a message has just been acknowledged.
   * @param {number} waited ms since the user sent it
   * @param {number} attempt ms since its latest attempt
   * @param {string} [node] the value of `node` when the user sent it
   */
  add(waited, attempt, node) {
    const now = this.#now();
    const ms = Math.round(Math.min(waited, now - this.#onlineAt));
    if (!(ms >= MIN_WAIT)) return;
    if (now - waited > this.#backlog.at) {
      if (now - waited > this.#troubleAt && attempt < MIN_WAIT) return;
      this.#backlog.node = node;
    }
    this.#backlog.at = now;
    if (this.#unreported.length < MAX_UNREPORTED) this.#unreported.push({ ms, node: this.#backlog.node });
  }

  /** @returns {Wait[]} the waits for one ping, which are not returned again */
  take() {
    return this.#unreported.splice(0, MAX_PER_PING);
  }
}
