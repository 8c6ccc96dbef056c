// Finds and deletes the data of a store from the page: its files in OPFS, or its database in IndexedDB.

const DatabasePrefix = 'hhs store ';   // as in store.js, which a bundled page cannot import
const BlockedMs = 10_000;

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

/** @param {string} store */
export async function hasStoredData(store) {
  const { files } = await findFiles(store);
  return files.length > 0 || hasDatabase(store);
}

/**
 * Fails if a tab has the store open. The caller holds the store's lock.
 * @param {string} store
 */
export async function deleteStoredData(store) {
  const { folder, files } = await findFiles(store);
  for (const file of files) await folder?.removeEntry(file);
  if (!await hasDatabase(store)) return;
  await new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase(DatabasePrefix + store);
    request.onsuccess = resolve;
    request.onerror = () => reject(request.error);
    setTimeout(reject, BlockedMs, new DOMException('another tab has the database open', 'TimeoutError'));
  });
}

/** @param {string} store */
async function findFiles(store) {
  const folder = await navigator.storage?.getDirectory?.().catch(() => null);
  const files = [];
  for await (const file of folder?.keys() ?? []) {
    if (file.startsWith(`${encodeURIComponent(store)}.`)) files.push(file);
  }
  return { folder, files };
}
