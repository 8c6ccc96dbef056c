// The sync state that `onSync` of a collection reports before the runtime has started.
//
// An old state must not say "saved" for a later write. So the worker removes all stored states before each write, and a page then stores its state anew.

import { markOutdated, stateKeyOf } from './stored-results.js';
import { SaveMs, Saver, Tickets } from './stored-saving.js';

/**
 * @typedef {import('./hhs.js').SyncState} SyncState
 * @typedef {Pick<SyncState, 'access' | 'unsaved'>} State
 */

/** Serves one subscriber: it reports the stored state until the runtime has a state, and then keeps the stored state current. */
export class StoredState {
  #link;
  #results;
  #name;
  #report;
  /** @type {State | undefined} */
  #stored;
  #isEarly = true;
  #ending = new AbortController();

  /**
   * @param {import('./link.js').Link} link
   * @param {import('./stored-results.js').StoredResults} results
   * @param {string} name
   * @param {(state: SyncState) => void} report
   */
  constructor(link, results, name, report) {
    this.#link = link;
    this.#results = results;
    this.#name = name;
    this.#report = report;
    results.onWaitingWrite.add(this.#show);
    results.findState(name).then(stored => {
      this.#stored = stored;
      this.#show(name);
    });
  }

  /**
   * Call it for each state of the runtime.
   * @param {(signal: AbortSignal) => AsyncIterable<SyncState>} read
   */
  onCurrent(read) {
    if (this.#isEarly) this.#keep(read).catch(() => {});   // the subscriber's own reading reports the failure
    this.#endEarly();
  }

  close() {
    this.#endEarly();
    this.#ending.abort();
  }

  #endEarly() {
    this.#isEarly = false;
    this.#results.onWaitingWrite.delete(this.#show);
  }

  /** @param {string} name */
  #show = name => {
    if (name !== this.#name || !this.#stored || !this.#isEarly) return;
    const unsaved = this.#stored.unsaved + this.#results.countWaitingWrites(name);
    try {
      this.#report(markOutdated({ access: this.#stored.access, status: 'offline', trouble: null, unsaved, rejected: [] }));
    } catch (failure) {
      reportError(failure);   // the runtime's states still follow
    }
  };

  /**
   * Each ticket gets a reading of its own, because only a new reading is sure to include all earlier writes.
   * @param {(signal: AbortSignal) => AsyncIterable<SyncState>} read
   */
  async #keep(read) {
    const tickets = new Tickets(this.#link, { name: this.#name, isState: true }, this.#ending.signal);
    for (let ticket; (ticket = await tickets.next());) {
      await new Promise(next => setTimeout(next, SaveMs));   // so that a series of writes causes no readings
      if (!ticket.id || ticket.expired.aborted) continue;
      const saver = new Saver(this.#link, ticket.id, stateKeyOf(this.#name), toStored);
      try {
        for await (const state of read(ticket.expired)) saver.save(state);
      } finally {
        saver.close();
      }
    }
  }
}

/**
 * A state with rejected writes is not stored. An app that dismisses an old list would also dismiss later writes, which the user has not seen.
 * @param {SyncState} state
 * @returns {State | null}
 */
function toStored({ access, unsaved, rejected }) { return rejected.length > 0 ? null : { access, unsaved }; }
