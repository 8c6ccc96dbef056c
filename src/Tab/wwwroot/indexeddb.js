// Decides whether a store is in IndexedDB, and opens it there. The worker loads this module only if OPFS is not the plain choice.
//
// An empty store must never hide an existing one. So a store stays where it is, and an error never counts as "there is no store".
// A site with one store in IndexedDB creates its other stores there too.
import { StoreDatabase } from './indexeddb-database.js';
import { IndexedDbStore } from './indexeddb-store.js';
import { DatabasePrefix, hasFiles, hasSyncHandles, usesIndexedDb } from './store.js';

const RetryMs = 100, OpfsPatienceMs = 1000, GiveUpMs = 15_000;

/**
 * @param {string} store
 * @param {{ hasCommitFailed: boolean }} options
 * @param {(failure: import('./indexeddb-store.js').CommitFailure) => void} onFailure
 * @returns {Promise<IndexedDbStore | string | null>} The store, or the reason why nothing is kept. Null leaves the store to store.js.
 */
export async function open(store, { hasCommitFailed }, onFailure) {
  for (const began = performance.now(); ; await pause()) {
    let database;
    try {
      if (!await belongsInIndexedDb(store)) return null;
      database = await StoreDatabase.open(DatabasePrefix + store);
      return await IndexedDbStore.load(database, hasCommitFailed, onFailure);
    } catch (error) {
      database?.close();
      if (error instanceof DOMException && error.name === 'SecurityError') return null;   // site data is blocked
      if (performance.now() - began <= GiveUpMs) continue;
      // After its storage process has crashed, WebKitGTK 2.50 gives each new worker of the page the same dead connection.
      throw new Error(`the store '${store}' does not open, its data is not touched: ${error}. Reload the page`, { cause: error });
    }
  }
}

/** @param {string} store */
async function belongsInIndexedDb(store) {
  if (!globalThis.indexedDB?.databases) return false;
  const isOpfsEmpty = await isOpfsKnownEmpty();   // first, because any use of IndexedDB can add to the site's usage
  const folder = await openOpfs();
  if (folder && await hasFiles(folder, store)) return false;
  if (await usesIndexedDb()) return true;
  return folder ? !hasSyncHandles() : isOpfsEmpty;
}

/** The root folder of OPFS, or null if it is missing or keeps failing. */
async function openOpfs() {
  if (!navigator.storage?.getDirectory) return null;
  for (const end = performance.now() + OpfsPatienceMs; ; await pause()) {
    const folder = await navigator.storage.getDirectory().catch(() => null);
    if (folder || performance.now() > end || await usesIndexedDb()) return folder;
  }
}

/** A private window refuses OPFS with the same error as a temporary fault. Only the site's usage shows that there are no files. */
async function isOpfsKnownEmpty() {
  /** @type {StorageEstimate & { usageDetails?: { fileSystem?: number } } | undefined} */
  const estimate = await navigator.storage?.estimate?.().catch(() => undefined);
  if (estimate?.usageDetails) return !estimate.usageDetails.fileSystem;
  return !navigator.storage?.getDirectory || estimate?.usage === 0;
}

const pause = () => new Promise(resolve => setTimeout(resolve, RetryMs));
