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

/** @type {(form: HTMLFormElement) => Files} Without the empty fields. */
export const filesOf = form => Object.fromEntries(fileFieldsOf(form).filter(({ value }) => value).map(({ name, files }) => [name, [...files ?? []]]));

/** @param {HTMLFormElement} form */
export const signaturesOf = form => Object.fromEntries(Object.entries(filesOf(form)).map(([name, files]) => [name, signatureOf(files)]));

/**
 * @param {HTMLInputElement} field
 * @param {File[]} files
 */
export function setFiles(field, files) {
  const choice = new DataTransfer();
  for (const file of files) choice.items.add(file);
  field.files = choice.files;
}

/**
 * @param {string} id
 * @param {Files} files
 */
export async function storeFiles(id, files) {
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
