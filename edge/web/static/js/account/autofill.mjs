// Passkeys among the browser's suggestions for the username field.

import { getPasskey } from './passkeys.mjs';

/** @import { Passkey } from './passkeys.mjs' */

const RENEW_AFTER = 9 * 60_000; // ms; a ceremony expires after 10 minutes

/** Autofill keeps one WebAuthn request pending. Browsers allow no other meanwhile, so stop it before you start one. */
export class Autofill {
  /** @type {AbortController | null} */
  #pending = null;
  #signal;
  #onChosen;

  /**
   * @param {AbortSignal} signal ends the offer for good
   * @param {(passkey: Passkey) => void} onChosen
   */
  constructor(signal, onChosen) {
    this.#signal = signal;
    this.#onChosen = onChosen;
    signal.addEventListener('abort', () => this.stop());
  }

  /** Offers the passkeys until the user chooses one. It does nothing if they are on offer already. */
  async start() {
    if (this.#pending || this.#signal.aborted) return;
    const pending = new AbortController();
    this.#pending = pending;
    const renewal = setTimeout(() => {
      if (this.#pending !== pending) return;
      this.stop();
      if (document.visibilityState === 'visible') this.start();
    }, RENEW_AFTER);
    try {
      if (!await PublicKeyCredential.isConditionalMediationAvailable?.()) return;
      this.#onChosen(await getPasskey({ mediation: 'conditional', signal: pending.signal }));
    } catch {
      // The user hasn't asked for anything, and the passkey button reports what is wrong.
    } finally {
      clearTimeout(renewal);
      if (this.#pending === pending) this.#pending = null;
    }
  }

  /** Withdraws the offer. */
  stop() {
    this.#pending?.abort();
    this.#pending = null;
  }
}
