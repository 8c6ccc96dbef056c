// The files that a user has chosen in a form. They are too large for localStorage, so IndexedDB has them under the id of their draft.
import { deleteRecord, getRecord, putRecord } from './draft-database.js';
import { showNotKept } from './errors.js';

/** @typedef {Record<string, File[]>} Files By the names of the fields. */

/** @type {Map<string, Files>} The files that the browser has refused to store. They last as long as the page. */
const unstored = new Map();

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
export async function storeFiles(id, form) {
  const files = Object.fromEntries(fileFieldsOf(form).map(field => [field.name, [...field.files ?? []]]));
  try {
    await putRecord(id, files);
    unstored.delete(id);
  } catch (failure) {
    unstored.set(id, files);
    showNotKept('the file that you chose', failure);
  }
}

/**
 * @param {string} id
 * @returns {Promise<Files | undefined>}
 */
export const loadFiles = async id => unstored.get(id) ?? getRecord(id);

/** @param {string} id */
export function deleteFiles(id) {
  unstored.delete(id);
  return deleteRecord(id);
}
