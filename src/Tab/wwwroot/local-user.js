// Signing out of a store that has no server. The peer's side is LocalSignOut.cs.
import { erase, opfsKey, remembered, storesToErase, ToErase } from './erasing.js';
import { HhsError } from './link.js';
import { hasDatabase, hasStoredData } from './stored-data.js';

export class LocalUser {
  #link;
  #store;
  /** @type {Set<() => void>} */
  #onSignedOut = new Set();

  /**
   * Finishes an interrupted sign-out. It fails rather than show that user's data to the next one.
   * @param {string} store
   */
  static async finishSignOut(store) {
    if (storesToErase().includes(store)) await erase(store);
  }

  /**
   * @param {import('./listen.js').Link} link
   * @param {string | undefined} store Undefined for a peer of this page alone.
   */
  constructor(link, store) {
    this.#link = link;
    this.#store = store;
    if (store === undefined) return;
    addEventListener('storage', ({ key, newValue }) => {
      if (key === ToErase + store && newValue !== null && !link.isSignedOut) this.#close().finally(() => this.#notify());
    }, { signal: link.ending });
  }

  /** @param {() => void} told */
  onSignedOut(told) {
    this.#onSignedOut.add(told);
    return () => this.#onSignedOut.delete(told);
  }

  /**
   * @param {boolean} lose
   * @param {string | null} notKept The reason why the peer has its data in memory only.
   */
  async signOut(lose, notKept) {
    const store = this.#store;
    const isStored = store !== undefined;
    if (!lose && notKept && isStored && await hasStoredData(store)) {
      throw new HhsError('Declined', `your stored data cannot be checked (${notKept}): reload the page, or sign out with 'lose'`);
    }
    const isInOpfs = isStored && !notKept && !await hasDatabase(store);
    await this.#link.call('peer.signOut', { lose });
    if (isInOpfs) remembered.set(opfsKey(store), 'yes');
    if (isStored) remembered.set(ToErase + store, '');   // the other tabs close when they see this
    try {
      await this.#close();
      if (isStored) await erase(store);
    } finally {
      this.#notify();
    }
  }

  #close() {
    this.#link.isSignedOut = true;
    this.#link.isErased = true;
    return this.#link.close();
  }

  // The callbacks come after the caller of signOut has gone on, because one of them may leave the page.
  #notify() { this.#onSignedOut.forEach(told => setTimeout(told)); }
}
