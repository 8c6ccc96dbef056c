// Finds and deletes the data of a store from the page: its files in OPFS, or its database in IndexedDB.

const DatabasePrefix = 'hhs store ';   // as in store.js, which a bundled page cannot import
const OpfsMarkPrefix = 'hhs opfs ';
const FileKinds = /^(hhs|key|made|pieces|results)($|[.@])/;   // the store 'app' must not take the files of the store 'app.v2'
const BlockedMs = 10_000, RetryMs = 100, OpfsAttempts = 5;

/** OPFS cannot be opened now, and it may have files of the store. */
export class OpfsUnavailableError extends Error {}

/**
 * @param {string} store
 * @returns {Promise<boolean>} Whether the store is in IndexedDB.
 */
export async function hasDatabase(store) {
  try {
    const databases = await globalThis.indexedDB?.databases?.() ?? [];
    return databases.some(({ name }) => name === DatabasePrefix + store);
  } catch (error) {
    if (error instanceof DOMException && error.name === 'SecurityError') return false;   // site data is blocked
    throw error;
  }
}

/**
 * Marks a store as being in OPFS, by an empty cache. Unlike the mark in localStorage, it survives the `localStorage.clear()` of an app's logout.
 * @param {string} store
 */
export async function markAsInOpfs(store) { await withCaches(caches => caches.open(OpfsMarkPrefix + store)); }

/**
 * @param {string} store
 * @param {boolean} [wasInOpfs] Whether the store is known to have been opened in OPFS.
 * @returns {Promise<boolean>} Also true if files may exist, but cannot be listed now.
 */
export async function hasStoredData(store, wasInOpfs = false) {
  try {
    const { files } = await findFiles(store, wasInOpfs);
    return files.length > 0 || await hasDatabase(store);
  } catch (error) {
    if (error instanceof OpfsUnavailableError) return true;
    throw error;
  }
}

/**
 * Fails if a tab has the store open, or with an `OpfsUnavailableError`. The caller holds the store's lock.
 * @param {string} store
 * @param {boolean} [wasInOpfs] Whether the store is known to have been opened in OPFS.
 */
export async function deleteStoredData(store, wasInOpfs = false) {
  try {
    const { folder, files } = await findFiles(store, wasInOpfs);
    for (const file of files) await folder?.removeEntry(file);
    await withCaches(caches => caches.delete(OpfsMarkPrefix + store));
  } finally {
    await deleteDatabase(store);
  }
}

/** @param {string} store */
async function deleteDatabase(store) {
  if (!await hasDatabase(store)) return;
  await new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase(DatabasePrefix + store);
    request.onsuccess = resolve;
    request.onerror = () => reject(request.error);
    setTimeout(reject, BlockedMs, new DOMException('another tab has the database open', 'TimeoutError'));
  });
}

/**
 * @param {string} store
 * @param {boolean} wasInOpfs
 */
async function findFiles(store, wasInOpfs) {
  const folder = await openOpfs(wasInOpfs || !!await withCaches(caches => caches.has(OpfsMarkPrefix + store)));
  const files = [], prefix = `${encodeURIComponent(store)}.`;
  for await (const file of folder?.keys() ?? []) {
    if (file.startsWith(prefix) && FileKinds.test(file.slice(prefix.length))) files.push(file);
  }
  return { folder, files };
}

/**
 * A private window refuses OPFS with the same error as a temporary fault. So the error counts only if OPFS is known to have worked here.
 * @param {boolean} wasInOpfs
 * @returns {Promise<FileSystemDirectoryHandle | undefined>} The root folder, or undefined in a browser without a working OPFS.
 */
async function openOpfs(wasInOpfs) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await navigator.storage?.getDirectory?.();
    } catch (error) {
      if (!wasInOpfs && !await reportsOpfsUsage()) return undefined;
      if (attempt === OpfsAttempts) throw new OpfsUnavailableError(`the browser cannot open its files (${error})`, { cause: error });
    }
    await new Promise(resolve => setTimeout(resolve, RetryMs));
  }
}

/**
 * A private window may lack the Cache API, or refuse it.
 * @param {(caches: CacheStorage) => Promise<unknown>} use
 */
async function withCaches(use) {
  try {
    return await use(globalThis.caches);
  } catch {
    return undefined;
  }
}

/** Only Chromium reports the usage of OPFS separately. The total proves nothing, because it includes caches and IndexedDB. */
async function reportsOpfsUsage() {
  /** @type {StorageEstimate & { usageDetails?: { fileSystem?: number } } | undefined} */
  const estimate = await navigator.storage.estimate?.().catch(() => undefined);
  return !!estimate?.usageDetails?.fileSystem;
}
