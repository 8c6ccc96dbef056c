// Sends the results of views to the worker, whose results-file.js stores them.

export const SaveMs = 500;
const ItemsMax = 5000, ResultBytesMax = 512 << 10;

/** @typedef {import('./link.js').Link} Link */

/** The worker's tickets for one view. A ticket expires with an erasure or a takeover, and the view then reads everything again. */
export class Tickets {
  isOver = false;
  #stop;
  #signal;
  #abort = () => this.close();
  #expiry = new AbortController();
  /** @type {{ id: string | null, expired: AbortSignal } | undefined} */
  #latest;
  /** @type {unknown} */
  #failure;
  #wake = () => {};

  /**
   * @param {Link} link
   * @param {{ name: string, isState?: boolean }} view The ticket of a sync state also expires with each write.
   * @param {AbortSignal} [signal]
   */
  constructor(link, view, signal) {
    /** @param {unknown} failure */
    const onEnded = failure => {
      if (!link.ending.aborted) return this.#take(null);   // the view goes on, and is not stored
      this.#failure = failure;
      this.close();
    };
    this.#stop = link.listen({ as: 'resultTickets', ...view }, (/** @type {{ ticket: string | null }} */ { ticket }) => this.#take(ticket), onEnded);
    this.#signal = signal;
    signal?.addEventListener('abort', this.#abort);
    if (signal?.aborted) this.close();
  }

  /** Waits for a ticket that no earlier call has returned. Returns undefined at the end of the view or the store. */
  async next() {
    while (!this.isOver && !this.#latest) await new Promise(next => { this.#wake = () => next(undefined); });
    if (this.#failure) throw this.#failure;
    const ticket = this.isOver ? undefined : this.#latest;
    this.#latest = undefined;
    return ticket;
  }

  close() {
    this.isOver = true;
    this.#signal?.removeEventListener('abort', this.#abort);
    this.#expiry.abort();
    this.#wake();
    setTimeout(this.#stop);   // after the view's last result was sent
  }

  /** @param {string | null} id */
  #take(id) {
    if (this.isOver) return;
    this.#expiry.abort();
    this.#expiry = new AbortController();
    this.#latest = { id, expired: this.#expiry.signal };
    this.#wake();
  }
}

/** Sends a view's first result to the worker at once, and later ones at most twice a second. */
export class Saver {
  #link;
  #entry;
  #toStored;
  /** @type {unknown} */
  #unsent;
  #sent = '';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {Link} link
   * @param {string | null} ticket
   * @param {string} key
   * @param {(value: any) => unknown} toStored
   */
  constructor(link, ticket, key, toStored) {
    this.#link = link;
    this.#entry = { ticket, key };
    this.#toStored = toStored;
  }

  /** @param {unknown} value */
  save(value) {
    if (!this.#entry.ticket) return;
    // Converted now, because the app may change its map or array. Null removes the stored result.
    this.#unsent = countOf(value) > ItemsMax ? null : this.#toStored(value);
    if (this.#timer === undefined) this.#send();
  }

  close() {
    clearTimeout(this.#timer);
    this.#send();
    clearTimeout(this.#timer);
  }

  #send() {
    this.#timer = undefined;
    if (this.#unsent === undefined) return;
    const json = JSON.stringify(this.#unsent);
    const fits = this.#unsent !== null && new TextEncoder().encode(json).length <= ResultBytesMax;
    this.#unsent = undefined;
    if (json === this.#sent) return;
    this.#sent = json;
    this.#link.call('results.save', { ...this.#entry, json: fits ? json : undefined }).catch(() => {});
    this.#timer = setTimeout(() => this.#send(), SaveMs);
  }
}

/**
 * @param {unknown} value
 * @returns {number}
 */
function countOf(value) {
  if (!(value instanceof Map)) return Array.isArray(value) ? value.length : 1;
  const isFamily = value.values().next().value instanceof Map;
  return isFamily ? [...value.values()].reduce((sum, map) => sum + map.size, 0) : value.size;
}
