import { resultOf, unlessBlocked } from './indexeddb-database.js';
import { IndexedDbStore } from './indexeddb-store.js';
import { isNamed, TurnDatabase } from './turn-database.js';

/** @typedef {(reason: string, isTakenOver: boolean) => void} OnFailure As CommitFailure in ITabStore.cs. */

/** @type {Set<string>} The stores whose next turn measures the free space first, so that it refuses what does not fit before the commit. */
const crowded = new Set();

/** The errors of a connection that the browser has closed, as it does when it deletes the site's data. A new connection works. */
const InterruptionErrors = ['AbortError', 'InvalidStateError', 'TransactionInactiveError', 'UnknownError'];

/** The files of a store in memory, from the moment at which this tab gets the store until it lets go. */
export class TurnStore {
  #database;
  #files;
  #leave;
  /** @type {Set<(isCommitted: boolean) => void>} */
  #waiting = new Set();
  #hasFailed = false;

  /**
   * @param {TurnDatabase} database
   * @param {IndexedDbStore} files
   * @param {() => Promise<unknown>} leave
   */
  constructor(database, files, leave) {
    this.#database = database;
    this.#files = files;
    this.#leave = leave;
  }

  /**
   * @param {string} name
   * @param {OnFailure} onFailure
   */
  static open(name, onFailure) {
    return TurnStore.#openOnce(name, onFailure).catch(error => {
      if (!InterruptionErrors.some(each => isNamed(error, each))) throw error;
      return TurnStore.#openOnce(name, onFailure);
    });
  }

  /**
   * @param {string} name
   * @param {OnFailure} onFailure
   */
  static async #openOnce(name, onFailure) {
    const leave = await announceConnection(name);
    /** @type {TurnDatabase | undefined} */
    let database;
    try {
      database = await TurnDatabase.open(name);
      const files = await IndexedDbStore.load(database, crowded.has(name), ({ error }) => store.#fail(name, error, onFailure));
      if (files.freeBytes === Infinity) crowded.delete(name);
      const store = new TurnStore(database, files, leave);
      return store;
    } catch (error) {
      database?.close();
      await leave();
      throw error;
    }
  }

  /**
   * Deletes the database. A frozen tab's connection would delay that, and all later openings too. In that case the database is only emptied.
   * @param {string} name
   */
  static erase(name) {
    return navigator.locks.request(connectionLockOf(name), { ifAvailable: true }, async isUnused => {
      if (isUnused) return void await unlessBlocked(resultOf(indexedDB.deleteDatabase(name)));
      const database = await TurnDatabase.open(name);
      await database.clear().finally(() => database.close());
    });
  }

  get calls() { return this.#files.calls; }

  /** Null if no limit is known. */
  get freeBytes() { return this.#files.freeBytes === Infinity ? null : this.#files.freeBytes; }

  get isCommitted() { return this.#files.isCommitted; }

  /** @returns {Promise<boolean>} Whether all writes up to now are stored. It is false only after the failure has been reported. */
  committed() {
    return new Promise(resolve => {
      if (this.#hasFailed) return resolve(false);
      this.#waiting.add(resolve);
      this.#files.afterCommit(() => {
        this.#waiting.delete(resolve);
        resolve(true);
      });
    });
  }

  async close() {
    await this.committed();
    this.#database.close();
    await this.#leave();
  }

  /**
   * @param {string} name
   * @param {unknown} error
   * @param {OnFailure} onFailure
   */
  async #fail(name, error, onFailure) {
    // A browser may also abort the transaction of a frozen tab, with an error of its own.
    const state = isNamed(error, 'ConstraintError') ? 'takenOver' : await this.#database.check();
    if (state !== 'takenOver') crowded.add(name);
    this.#hasFailed = true;
    for (const resolve of this.#waiting) resolve(false);   // their continuations run after the report below
    onFailure({
      takenOver: 'another tab has taken over the store',
      unchanged: `the browser cannot write to IndexedDB (${error}): free some space, and try again`,
      unreadable: `the browser has closed IndexedDB (${error}). The last write may be stored: read before you write again`,
    }[state], state === 'takenOver');
  }
}

/** @param {string} name */
const connectionLockOf = name => `connected to ${name}`;

/**
 * Lets `erase` know that this tab may have the database open.
 * @param {string} name
 * @returns {Promise<() => Promise<unknown>>} Ends the announcement.
 */
function announceConnection(name) {
  return new Promise((resolve, reject) => {
    const held = navigator.locks.request(connectionLockOf(name), { mode: 'shared' }, () => new Promise(release => resolve(() => {
      release(undefined);
      return held;
    }))).catch(reject);
  });
}
