// The IndexedDB database of the drafts. It has their files, and a copy of their texts.

const Database = 'hhs-draft-files';
const Store = 'files';

/**
 * Resolves with `undefined` if there is no such record, or the storage is blocked.
 * @param {string} id
 */
export const getRecord = id => ask(store => store.get(id), 'readonly').catch(() => undefined);

/**
 * Fails if the storage is blocked or full.
 * @param {string} id
 * @param {unknown} value
 */
export const putRecord = (id, value) => ask(store => store.put(value, id), 'readwrite');

/** @param {string} id */
export const deleteRecord = id => ask(store => store.delete(id), 'readwrite').catch(console.warn);

/** The browser finishes this also if the page is left at once. */
export function deleteAllRecords() { indexedDB.deleteDatabase(Database); }

/**
 * Only a write creates the database, so that a sign-out leaves none.
 * @param {(store: IDBObjectStore) => IDBRequest} makeRequest
 * @param {IDBTransactionMode} mode
 * @returns {Promise<any>}
 */
async function ask(makeRequest, mode) {
  const opening = indexedDB.open(Database);
  opening.onupgradeneeded = () => mode === 'readonly' ? opening.transaction?.abort() : opening.result.createObjectStore(Store);
  await new Promise((resolve, reject) => Object.assign(opening, { onsuccess: resolve, onerror: () => reject(opening.error) }));
  const transaction = opening.result.transaction(Store, mode);
  opening.result.close();   // it waits for the transaction
  const request = makeRequest(transaction.objectStore(Store));
  // A full storage fails only at the commit.
  await new Promise((resolve, reject) => Object.assign(transaction, { oncomplete: resolve, onabort: () => reject(transaction.error) }));
  return request.result;
}
