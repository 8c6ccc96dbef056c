// A store in IndexedDB, for browsers without OPFS. The worker uses it in place of store.js.
import { ChunkedFile } from './indexeddb-file.js';
import { Quota } from './indexeddb-quota.js';

const Records = 0, Pieces = 1, Key = 2, FileCount = 3;
const KeyBytes = 32;
const FileMiBMax = 256;

/**
 * @typedef {import('./indexeddb-database.js').StoreDatabase} StoreDatabase
 * @typedef {{ byteLength: number, slice(): Uint8Array, set(bytes: Uint8Array): void }} MemoryView A span of .NET's memory.
 *
 * @typedef {object} CommitFailure
 * @property {string} reason
 * @property {unknown} error
 * @property {number} firstLost The first commit number of which certainly nothing is stored.
 * @property {boolean} isRepeated Whether no commit has succeeded since the last failure.
 */

/**
 * Holds the files of a store in memory, and commits their changes in the background.
 *
 * .NET takes a write as durable when it returns, which is too early here. So the worker passes all output through `afterCommit`.
 * Neither a page nor a peer then learns of an entry that a crash could still lose.
 *
 * One commit runs at a time, and the writes that arrive meanwhile share the next one. Each commit has all files as they were at one moment.
 * After a failed commit, the memory is ahead of the database. Then no output is released any more, and the worker must end.
 */
export class IndexedDbStore {
  #database;
  #files;
  #quota;
  #onFailure;
  #hasFailedBefore = false;
  // Commits are numbered from 1. These are the last one that has changes, that has started, and that is on the disk.
  #needed = 0;
  #started = 0;
  #committed = 0;
  /** @type {Map<number, (() => void)[]>} The held output, by the commit that it waits for. */
  #held = new Map();

  /**
   * @param {StoreDatabase} database
   * @param {ChunkedFile[]} files
   * @param {(failure: CommitFailure) => void} onFailure
   */
  constructor(database, files, onFailure) {
    this.#database = database;
    this.#files = files;
    this.#quota = new Quota(database, files[Records].size);
    this.#onFailure = onFailure;
  }

  /**
   * @param {StoreDatabase} database
   * @param {boolean} hasCommitFailed Whether an earlier worker of this page has ended with a failed commit.
   * @param {(failure: CommitFailure) => void} onFailure
   */
  static async load(database, hasCommitFailed, onFailure) {
    const files = (await database.load(FileCount)).map(stored => new ChunkedFile(stored));
    const store = new IndexedDbStore(database, files, onFailure);
    store.#hasFailedBefore = hasCommitFailed;
    if (hasCommitFailed) await store.#quota.measure();
    try {
      await database.commit(files.map(file => file.takeChanges()));   // the new revision locks out the previous tab
    } catch (error) {
      if (!await database.isUnchanged()) throw error;
      await store.#quota.measure();   // a full store still opens for reading
    }
    return store;
  }

  /** The number of the commit that will have the next write. */
  get nextCommit() { return this.#started + 1; }

  /** Whether all writes up to now are on the disk. */
  get isCommitted() { return this.#committed === this.#needed; }

  get freeBytes() { return this.#quota.freeBytes; }

  /**
   * Runs `send` when all writes up to now are on the disk. Output keeps its order.
   * @param {() => void} send
   */
  afterCommit(send) {
    const held = this.#held.get(this.#needed);
    if (held) held.push(send);
    else send();
  }

  /** @returns {Promise<boolean>} Resolves when all writes up to now are committed, which proves that this tab still had the store. */
  isOurs() { return new Promise(resolve => this.afterCommit(() => resolve(true))); }

  /** False once the browser has deleted or closed the database. A running commit finds that out by itself. */
  async isThere() { return this.#held.size > 0 || this.#database.isUnchanged(); }

  /** The first commit marks the store as made. */
  async markAsMade() { await this.isOurs(); }

  /**
   * Creates the key file, which has half of the recovery phrase, if it is needed and missing.
   * @param {string} _store
   * @param {boolean} isNeeded
   * @returns {boolean} Whether the key file can be used.
   */
  openKey(_store, isNeeded) {
    if (!isNeeded || this.#files[Key].size === KeyBytes) return true;
    return errorOf(() => this.#write(Key, 0, crypto.getRandomValues(new Uint8Array(KeyBytes)))) === '';
  }

  /** The imports of WorkerFile.cs and WorkerKey.cs. */
  calls = {
    /** @type {(file: number) => number} */
    size: file => this.#files[file].size,
    /** @type {(file: number, view: MemoryView, position: number) => string} */
    read: (file, view, position) => errorOf(() => view.set(this.#files[file].read(position, view.byteLength))),
    /** @type {(file: number, view: MemoryView, position: number) => string} */
    write: (file, view, position) => errorOf(() => this.#write(file, position, view.slice())),
    /** @type {(file: number, size: number) => string} */
    cut: (file, size) => errorOf(() => {
      this.#quota.take(size - this.#files[file].size);
      this.#truncate(file, size);
    }),
    /** @type {(file: number, bytes: number) => boolean} */
    canGrow: (file, bytes) => this.#files[file].size + bytes <= FileMiBMax << 20 && this.#quota.isKnownToFit(bytes),
    close: () => {},   // the connection ends with the worker
    key: () => this.#files[Key].read(0, this.#files[Key].size),
    eraseKey: () => this.#truncate(Key, 0),
  };

  /**
   * @param {number} file
   * @param {number} position
   * @param {Uint8Array} bytes
   */
  #write(file, position, bytes) {
    const end = position + bytes.length;
    if (end > FileMiBMax << 20) {
      throw new RangeError(`a store in IndexedDB holds at most ${FileMiBMax} MiB of ${file === Pieces ? 'attachments' : 'data'}`);
    }
    this.#quota.take(Math.max(0, end - this.#files[file].size));
    if (file === Pieces) this.#quota.reserve();
    this.#files[file].write(position, bytes);
    this.#scheduleCommit();
  }

  /**
   * @param {number} file
   * @param {number} size
   */
  #truncate(file, size) {
    if (size === this.#files[file].size) return;
    this.#files[file].truncate(size);
    this.#scheduleCommit();
  }

  #scheduleCommit() {
    if (this.#needed === this.nextCommit) return;
    if (this.#needed === this.#committed) queueMicrotask(() => this.#commitAll());
    this.#needed = this.nextCommit;
    this.#held.set(this.#needed, []);
  }

  async #commitAll() {
    while (this.#committed < this.#needed) {
      this.#started++;
      try {
        await this.#database.commit(this.#files.map(file => file.takeChanges()));
      } catch (error) {
        return this.#fail(error);
      }
      for (const send of this.#held.get(this.#started) ?? []) queueMicrotask(send);   // one that throws stops no other
      this.#held.delete(this.#started);
      this.#committed = this.#started;
    }
  }

  /** @param {unknown} error */
  async #fail(error) {
    // If the browser's storage process has crashed, a commit that reports an error may be stored all the same.
    const isRolledBack = await this.#database.isUnchanged();
    this.#onFailure({
      reason: `the browser cannot write to IndexedDB (${error})`,
      error,
      firstLost: isRolledBack ? this.#started : this.nextCommit,
      isRepeated: this.#hasFailedBefore && this.#committed === 0,
    });
  }
}

/**
 * @param {() => void} action
 * @returns {string} The error that the action throws, or the empty string.
 */
function errorOf(action) {
  try {
    action();
    return '';
  } catch (error) {
    return `${error}`;
  }
}
