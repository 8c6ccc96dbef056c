// The texts of all drafts, by their keys. Neither of the browser's storages is enough for them:
// localStorage outlasts a tab that is closed at once, but Chromium writes it to the disk up to a minute later, so a crash loses the last words.
// IndexedDB outlasts a crash, but a closed tab drops its pending writes. So it has a copy, and a counter of changes tells which one is newer.
import { deleteAllRecords, deleteRecord, getRecord, putRecord } from './draft-database.js';

/** @typedef {{ version: number, texts: Record<string, string | null> }} Copy */

const KeyPattern = /^(sent )?draft /;
const VersionKey = 'version of drafts';
const CopyId = 'texts';

/** @type {Map<string, string>} The texts that localStorage has refused. */
const unstored = new Map();
/** Resolves with whether the copy is up to date. */
let copying = Promise.resolve(false);
let isCopyDue = false;

export const draftKeys = () => [...new Set([...unstored.keys(), ...attempt(() => storedKeys(localStorage)) ?? []])];

/** @param {Storage} storage */
export const storedKeys = storage => Object.keys(storage).filter(key => KeyPattern.test(key));

/** @param {string} key */
export const loadText = key => unstored.get(key) ?? attempt(() => localStorage.getItem(key));

/**
 * @param {string} key It begins with `draft ` or `sent draft `.
 * @param {string | null} text Null deletes it.
 * @param {(failure: unknown) => void} [onRefused] Runs when the browser begins to refuse this key's texts.
 */
export function storeText(key, text, onRefused) {
  if (text === loadText(key)) return;
  write(key, text, onRefused);
  attempt(() => localStorage.setItem(VersionKey, String(storedVersion() + 1)));
  copySoon();
}

/**
 * Waits for the copy of all earlier changes.
 * @param {string} key
 * @returns {Promise<boolean>} Whether one of the two storages has the key's text.
 */
export const whenKept = async key => await copying || !unstored.has(key);

/** Call it before a form shows its draft. */
export async function recoverTexts() {
  /** @type {Copy | undefined} */
  const copy = await getRecord(CopyId);
  if (!copy || copy.version === storedVersion()) return;
  if (copy.version < storedVersion()) return copySoon();
  for (const key of new Set([...draftKeys(), ...Object.keys(copy.texts)])) write(key, copy.texts[key] ?? null);
  if (unstored.size === 0) attempt(() => localStorage.setItem(VersionKey, String(copy.version)));
}

/** It also deletes their files. */
export function deleteDrafts() {
  for (const key of [...draftKeys(), VersionKey]) write(key, null);
  isCopyDue = false;
  attempt(deleteAllRecords);
}

/**
 * The storage throws if it is blocked or full. Forms still work then.
 * @template T
 * @param {() => T} work
 */
export function attempt(work) {
  try {
    return work();
  } catch {
    return null;
  }
}

const storedVersion = () => Number(loadText(VersionKey));

/** @type {typeof storeText} */
function write(key, text, onRefused) {
  const wasRefused = unstored.delete(key);
  if (text === null) return void attempt(() => localStorage.removeItem(key));
  try {
    localStorage.setItem(key, text);
  } catch (failure) {
    unstored.set(key, text);
    if (!wasRefused) onRefused?.(failure);
  }
}

function copySoon() {
  isCopyDue = true;
  copying = copying.then(async isCopied => {
    if (!isCopyDue) return isCopied;
    isCopyDue = false;
    const version = storedVersion() + Math.sign(unstored.size);   // a refused text is only in the copy
    const texts = Object.fromEntries(draftKeys().map(key => [key, loadText(key)]));
    try {
      await putRecord(CopyId, { version, texts });
      return true;
    } catch {
      await deleteRecord(CopyId);   // an old copy may have erased words
      return false;
    }
  });
}
