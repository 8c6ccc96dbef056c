// A sign-out in one tab reloads the others, which clears their memory. The app ends the user's login only afterwards.
// So a reloaded tab that opened its store at once could download that user's data again. It waits for the user instead.
// A tab that finds its store deleted reloads too. It waits only while it is hidden, because a frozen tab may have missed a sign-out.
import { watchUse } from './use.js';

const Key = 'hhs signed out', Cleared = 'cleared';
const beforeReload = readStateBeforeReload();

export const wasCleared = beforeReload === Cleared;

/** @param {boolean} isCleared Whether the store is gone, although no tab has reported a sign-out. */
export function reload(isCleared) {
  try {
    sessionStorage.setItem(Key, isCleared ? Cleared : document.visibilityState);
  } finally {
    location.reload();
  }
}

/**
 * Resolves at once, unless this page follows `reload` and the user has not returned to it.
 * @param {AbortSignal} signal Ends the wait.
 * @returns {Promise<void>}
 */
export function untilUserReturns(signal) {
  return Promise.race([returned, new Promise(resolve => signal.addEventListener('abort', () => resolve(undefined)))]);
}

// The watch begins when the page loads, because the click that brings the user back may also be the peer's first use.
const returned = watchReturn();

async function watchReturn() {
  if (beforeReload === null) return;
  const mustWait = document.hidden || beforeReload === 'visible';
  const ending = new AbortController();
  if (mustWait) await new Promise(resolve => watchUse(() => resolve(undefined), ending.signal));
  ending.abort();
  sessionStorage.removeItem(Key);
}

function readStateBeforeReload() {
  try {
    return sessionStorage.getItem(Key);
  } catch {
    return null;   // the browser blocks this site's data, which opening the store reports
  }
}
