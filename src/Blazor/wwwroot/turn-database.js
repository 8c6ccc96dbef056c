// The database of a store during one turn. Beside the object stores of StoreDatabase it has a third:
//   holder   the id of the turn that may write -> { role: 'holder' }, with a unique index on the role
import { putChanges, resultOf, StoreDatabase, unlessBlocked } from './indexeddb-database.js';

const Version = 1;
const AllStores = ['chunks', 'meta', 'holder'];
const Holder = { role: 'holder' };

/** @type {boolean | undefined} Whether `commit()` aborts after a failed request. Firefox stores the other requests, so there it must not be called. */
let isExplicitCommitSafe;

/**
 * Each commit stores its turn as the holder again, which the unique index refuses after another turn has claimed the store.
 * So a browser with a safe `commit()` finishes without calling back.
 * A check in JavaScript would block all tabs if this tab froze before the check.
 */
export class TurnDatabase extends StoreDatabase {
  #connection;
  #turn = crypto.randomUUID();
  /** @type {IDBValidKey | undefined} This turn, unless the store was too full for its claim. */
  #holderAtLoad;

  /** @param {IDBDatabase} connection */
  constructor(connection) {
    super(connection);
    this.#connection = connection;
  }

  /** @param {string} name */
  static async open(name) {
    if (!globalThis.indexedDB) throw new DOMException('this browser has no IndexedDB', 'NotSupportedError');
    const request = indexedDB.open(name, Version);
    request.onupgradeneeded = () => {
      const [, , holder] = AllStores.map(store => request.result.createObjectStore(store));
      holder.createIndex('role', 'role', { unique: true });
    };
    const opening = resultOf(request).then(connection => new TurnDatabase(connection));
    return unlessBlocked(opening).catch(error => {
      opening.then(late => late.close(), () => {});
      throw error;
    });
  }

  /**
   * Locks out all earlier turns, and then reads the files.
   * @param {number} fileCount
   */
  async load(fileCount) {
    try {
      await unlessBlocked(this.#claim(['holder'], 'relaxed'));
      this.#holderAtLoad = this.#turn;
    } catch (error) {
      if (!isNamed(error, 'QuotaExceededError')) throw error;
      this.#holderAtLoad = await this.#readHolder();   // a full store still opens for reading
    }
    if (this.#holderAtLoad === this.#turn) isExplicitCommitSafe ??= await unlessBlocked(this.#tryExplicitCommit());
    return super.load(fileCount);
  }

  /** @param {import('./indexeddb-file.js').FileChunks[]} files */
  commit(files) {
    return this.#writeAtOnce('strict', transaction => {
      transaction.objectStore('holder').put(Holder, this.#turn);
      putChanges(transaction.objectStore('meta'), transaction.objectStore('chunks'), files, this.#turn);
    });
  }

  /** Deletes all data, and locks out all earlier turns. */
  clear() { return unlessBlocked(this.#claim(AllStores, 'strict')); }

  async isUnchanged() { return await this.check() === 'unchanged'; }

  /** @returns {Promise<'unchanged' | 'takenOver' | 'unreadable'>} A connection that still reads has survived, so its failed commits are not stored. */
  check() {
    return this.#readHolder().then(holder => holder === this.#holderAtLoad || holder === this.#turn ? 'unchanged' : 'takenOver', () => 'unreadable');
  }

  /** @returns {Promise<boolean>} Whether a refused request aborts a transaction. The trial stores nothing in either case. */
  #tryExplicitCommit() {
    return new Promise(resolve => {
      const transaction = this.#connection.transaction('holder', 'readwrite', { durability: 'relaxed' });
      transaction.oncomplete = () => resolve(false);
      transaction.onabort = () => resolve(isNamed(transaction.error, 'ConstraintError'));
      transaction.objectStore('holder').put(Holder, 'trial');
      transaction.objectStore('holder').delete('trial');
      transaction.commit();
    });
  }

  async #readHolder() {
    const [holder] = await unlessBlocked(resultOf(this.#connection.transaction('holder').objectStore('holder').getAllKeys()));
    return holder;
  }

  /**
   * @param {string[]} cleared
   * @param {IDBTransactionDurability} durability
   */
  #claim(cleared, durability) {
    return this.#writeAtOnce(durability, transaction => {
      for (const store of cleared) transaction.objectStore(store).clear();
      transaction.objectStore('holder').put(Holder, this.#turn);
    });
  }

  /**
   * @param {IDBTransactionDurability} durability
   * @param {(transaction: IDBTransaction) => void} addRequests If it throws, nothing is stored.
   * @returns {Promise<void>}
   */
  #writeAtOnce(durability, addRequests) {
    return new Promise((resolve, reject) => {
      const transaction = this.#connection.transaction(AllStores, 'readwrite', { durability });
      transaction.oncomplete = () => resolve();
      transaction.onabort = () => reject(transaction.error ?? new DOMException('the transaction was aborted', 'AbortError'));
      try {
        addRequests(transaction);
        if (isExplicitCommitSafe) transaction.commit();
      } catch (error) {
        reject(error);
        transaction.abort();
      }
    });
  }
}

/**
 * @param {unknown} error
 * @param {string} name
 */
export const isNamed = (error, name) => error instanceof DOMException && error.name === name;
