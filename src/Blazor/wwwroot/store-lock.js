/** @typedef {'Wait' | 'IfAvailable' | 'Steal'} LockMode As in IBrowserTab.cs. */

/** The Web Lock of a store. It has at most one request at a time. */
export class StoreLock {
  #name;
  #report;
  #current = new AbortController();
  #previous = Promise.resolve();

  /**
   * @param {string} name
   * @param {(event: 'LockGranted' | 'LockUnavailable' | 'LockLost') => void} report
   */
  constructor(name, report) {
    this.#name = name;
    this.#report = report;
  }

  /** @param {LockMode} mode */
  request(mode) {
    this.release();
    const { signal } = this.#current = new AbortController();
    // A release takes a moment. An earlier request would find the lock still held by this tab.
    this.#previous = this.#previous.then(() => signal.aborted ? undefined : this.#hold(mode, signal));
  }

  /** Releases the lock, or cancels the request. */
  release() { this.#current.abort(); }

  /**
   * @param {LockMode} mode
   * @param {AbortSignal} signal
   */
  async #hold(mode, signal) {
    const released = new Promise(resolve => signal.addEventListener('abort', resolve));
    const options = { Wait: { signal }, IfAvailable: { ifAvailable: true }, Steal: { steal: true } }[mode];
    let isGranted = false;
    await navigator.locks.request(this.#name, options, lock => {
      if (!lock || signal.aborted) return null;
      isGranted = true;
      this.#report('LockGranted');
      return released;
    }).catch(() => {});   // it was stolen, cancelled or refused
    if (!signal.aborted) this.#report(isGranted ? 'LockLost' : 'LockUnavailable');
  }
}
