// The IndexedDB database of one store. It has two object stores:
//   chunks   [file number, chunk index] -> bytes
//   meta     'head' -> { revision, sizes }, and 'reserve' -> random bytes that hold some of the quota

/** @typedef {import('./indexeddb-file.js').FileChunks} FileChunks */

const Version = 1;
const ChunksPerRead = 1024;   // browsers limit the size of one result
const BlockedMs = 15_000;

/**
 * Each commit checks the revision in the head, and replaces it (optimistic concurrency).
 * So a suspended tab that wakes up cannot overwrite the data of the tab that has taken over.
 */
export class StoreDatabase {
  #connection;
  /** @type {string | undefined} */
  #revision;

  /** @param {IDBDatabase} connection */
  constructor(connection) {
    this.#connection = connection;
    connection.onversionchange = () => connection.close();   // an open connection would block a sign-out
  }

  /** @param {string} name */
  static async open(name) {
    const request = indexedDB.open(name, Version);
    request.onupgradeneeded = () => {
      request.result.createObjectStore('chunks');
      request.result.createObjectStore('meta');
    };
    return new StoreDatabase(await unlessBlocked(resultOf(request)));
  }

  /**
   * Reads all files in one transaction.
   * @param {number} fileCount
   * @returns {Promise<FileChunks[]>}
   */
  async load(fileCount) {
    const transaction = this.#connection.transaction(['chunks', 'meta']);
    const head = await unlessBlocked(resultOf(transaction.objectStore('meta').get('head')));
    this.#revision = head?.revision;
    const files = [];
    for (let file = 0; file < fileCount; file++) {
      const chunks = await readChunks(transaction.objectStore('chunks'), file);
      if (!head && chunks.size > 0) throw new DOMException('its database is damaged: the lengths of its files are missing', 'DataError');
      files.push({ size: head?.sizes[file] ?? 0, chunks });
    }
    return files;
  }

  /**
   * Stores the changes of all files, or none. Resolves when they are on the disk.
   * @param {FileChunks[]} files
   */
  async commit(files) {
    const revision = crypto.randomUUID();
    await this.#write(async (meta, stored) => {
      const head = await resultOf(meta.get('head'));
      if (head?.revision !== this.#revision) throw new Error('another tab has taken over the store');
      putChanges(meta, stored, files, revision);
    });
    this.#revision = revision;
  }

  /** Whether the database is still as the last successful commit has left it. False if it cannot be read. */
  async isUnchanged() {
    try {
      const head = await resultOf(this.#connection.transaction('meta').objectStore('meta').get('head'));
      return head?.revision === this.#revision;
    } catch {
      return false;
    }
  }

  /**
   * Occupies some of the quota until `releaseReserve`, unless there is a reserve already.
   * @param {number} length
   * @returns {Promise<boolean>} False if the browser refuses.
   */
  tryReserve(length) {
    return this.#write(async meta => {
      if (await resultOf(meta.count('reserve')) === 0) meta.put(incompressibleBytes(length), 'reserve');
    }).then(() => true, () => false);
  }

  /** Chromium allows a transaction that only deletes, even beyond the quota. If a browser refuses it, the store stays read-only. */
  releaseReserve() {
    return this.#write(meta => ['reserve', 'trial'].forEach(key => meta.delete(key)));
  }

  /**
   * Writes bytes and deletes them. Both transactions are queued at once, so no commit runs while the bytes occupy the quota.
   * @param {number} length
   * @returns {Promise<boolean>} False if the browser refuses.
   */
  fits(length) {
    const written = this.#write(meta => meta.put(incompressibleBytes(length), 'trial'));
    const deleted = this.#write(meta => meta.delete('trial'));
    return Promise.all([written, deleted]).then(() => true, () => false);
  }

  close() { this.#connection.close(); }

  /**
   * @param {(meta: IDBObjectStore, chunks: IDBObjectStore) => unknown} addRequests If it throws, nothing is stored.
   * @returns {Promise<void>}
   */
  #write(addRequests) {
    return new Promise((resolve, reject) => {
      const transaction = this.#connection.transaction(['chunks', 'meta'], 'readwrite', { durability: 'strict' });
      transaction.oncomplete = () => resolve();
      transaction.onabort = () => reject(transaction.error ?? new DOMException('the transaction was aborted', 'AbortError'));
      const run = async () => {
        try {
          await addRequests(transaction.objectStore('meta'), transaction.objectStore('chunks'));
        } catch (error) {
          reject(error);
          transaction.abort();
        }
      };
      run().catch(reject);   // abort() throws if the browser has aborted first
    });
  }
}

/**
 * @param {IDBObjectStore} meta
 * @param {IDBObjectStore} stored
 * @param {FileChunks[]} files
 * @param {string} revision
 */
export function putChanges(meta, stored, files, revision) {
  for (const [file, { chunks }] of files.entries()) {
    for (const [index, bytes] of chunks) {
      if (bytes) stored.put(bytes, [file, index]);
      else stored.delete([file, index]);
    }
  }
  meta.put({ revision, sizes: files.map(({ size }) => size) }, 'head');
}

/**
 * @param {IDBObjectStore} stored
 * @param {number} file
 */
async function readChunks(stored, file) {
  /** @type {FileChunks['chunks']} */
  const chunks = new Map();
  for (let next = 0; ;) {
    const range = IDBKeyRange.bound([file, next], [file, Infinity]);
    const [keys, values] = await Promise.all([resultOf(stored.getAllKeys(range, ChunksPerRead)), resultOf(stored.getAll(range, ChunksPerRead))]);
    for (const [i, [, index]] of /** @type {number[][]} */ (keys).entries()) {
      chunks.set(index, values[i]);
      next = index + 1;
    }
    if (keys.length < ChunksPerRead) return chunks;
  }
}

/**
 * @template T
 * @param {IDBRequest<T>} request
 * @returns {Promise<T>}
 */
export function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/**
 * A tab that was suspended during a transaction can block the database, and IndexedDB has no timeout.
 * @template T
 * @param {Promise<T>} result
 * @returns {Promise<T>}
 */
export function unlessBlocked(result) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(reject, BlockedMs, new DOMException('IndexedDB does not answer: close the other tabs of this site', 'TimeoutError'));
    result.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/**
 * Browsers compress values, so zeros would take no quota.
 * @param {number} length
 */
function incompressibleBytes(length) {
  const bytes = new Uint8Array(length);
  const step = 65_536;   // the most that getRandomValues fills
  for (let at = 0; at < length; at += step) crypto.getRandomValues(bytes.subarray(at, at + step));
  return bytes;
}
