// The files that a user has chosen in a form. They are too large for localStorage, so IndexedDB has them under the id of their draft.

/** @typedef {Record<string, File[]>} Files By the names of the fields. */

const Database = 'hhs-draft-files';
const Store = 'files';

/**
 * @param {HTMLFormElement} form
 * @returns {HTMLInputElement[]}
 */
export const fileFieldsOf = form => [.../** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll('input[name][type=file]'))];

/**
 * Tells one choice of files from another. Some phones give each photo the same name.
 * @param {Iterable<File> | null} files
 */
export const signatureOf = files => [...files ?? []].map(({ name, size }) => `${size} ${name}`).join();

/**
 * @param {string} id
 * @param {HTMLFormElement} form
 */
export function storeFiles(id, form) {
  const files = Object.fromEntries(fileFieldsOf(form).map(field => [field.name, [...field.files ?? []]]));
  return ask('readwrite', store => store.put(files, id));
}

/**
 * @param {string} id
 * @returns {Promise<Files | undefined>}
 */
export const loadFiles = id => ask('readonly', store => store.get(id));

/** @param {string} id */
export const deleteFiles = id => ask('readwrite', store => store.delete(id));

/** The browser finishes this also if the page is left at once. */
export function deleteAllFiles() { indexedDB.deleteDatabase(Database); }

/**
 * Resolves with `undefined` if the storage is blocked or full. Forms still work then.
 * @param {IDBTransactionMode} mode
 * @param {(store: IDBObjectStore) => IDBRequest} makeRequest
 */
async function ask(mode, makeRequest) {
  try {
    const opening = indexedDB.open(Database);
    opening.onupgradeneeded = () => opening.result.createObjectStore(Store);
    const database = await resultOf(opening);
    const request = makeRequest(database.transaction(Store, mode).objectStore(Store));
    database.close();   // it waits for the transaction
    return await resultOf(request);
  } catch (failure) {
    console.warn(failure);
    return undefined;
  }
}

/**
 * @param {IDBRequest} request
 * @returns {Promise<any>}
 */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
