// Deletes the store of a user who signs out. A mark in localStorage outlasts a crash, so that the next open() finishes the work.
import { editsPrefix } from './last-edits.js';
import { HhsError } from './link.js';
import { stopAllPushes } from './push.js';
import { deleteStoredData, OpfsUnavailableError } from './stored-data.js';

export const ToErase = 'hhs erase ';
const EraseMs = 10_000;

/**
 * Deletes under the store's lock, so that no tab has its files open. A suspended tab keeps them, and the next open() tries again.
 * @param {string} store
 */
export async function erase(store) {
  await stopAllPushes(store);
  const removeAll = () => deleteStoredData(store, wasInOpfs(store));
  const mayHaveData = await navigator.locks?.query().then(() => true, ({ name }) => name !== 'SecurityError');
  for (let left = mayHaveData ? 50 : 0; left > 0; left--) {
    const signal = AbortSignal.timeout(EraseMs);
    const trouble = await navigator.locks.request(`hhs ${store}`, { signal }, removeAll).then(() => null, failure => failure);
    if (!trouble) break;
    if (trouble instanceof OpfsUnavailableError) {
      throw new HhsError('NotStored', `you are signed out, but your data is not deleted, because ${trouble.message}: reload the page to try again`);
    }
    const isLate = signal.aborted || trouble.name === 'TimeoutError';   // Chrome before 124 reports the signal's timeout as an AbortError.
    if (left === 1 || isLate) throw new HhsError('NotStored', 'you are signed out, but another tab still has your data: close it');
    await new Promise(next => setTimeout(next, EraseMs / 50));
  }
  for (const key of remembered.keys().filter(key => key.startsWith(editsPrefix(store)))) remembered.set(key, null);
  remembered.set(opfsKey(store), null);
  remembered.set(ToErase + store, null);
}

export const storesToErase = () => remembered.keys().filter(key => key.startsWith(ToErase)).map(key => key.slice(ToErase.length));

/** @param {string} store */
export const opfsKey = store => `hhs opfs ${encodeURIComponent(store)}`;

/** @param {string} store */
export const wasInOpfs = store => remembered.get(opfsKey(store)) !== null;

/**
 * @template T
 * @param {() => T} use
 * @param {T} otherwise The result if `use` throws.
 */
export const guarded = (use, otherwise) => { try { return use(); } catch { return otherwise; } };

// A browser can refuse localStorage. Then nobody is remembered offline.
export const remembered = {
  get isKept() { return guarded(() => !!localStorage, false); },
  keys: () => guarded(() => Object.keys(localStorage), []),
  /** @param {string} key */
  get: key => guarded(() => localStorage.getItem(key), null),
  /**
   * @param {string} key
   * @param {string | null} value
   */
  set: (key, value) => guarded(() => value === null ? localStorage.removeItem(key) : localStorage.setItem(key, value), undefined),
};
