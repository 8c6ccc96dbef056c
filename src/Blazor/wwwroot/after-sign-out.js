// A sign-out in one tab reloads the others, which clears their memory. The app ends the user's login only afterwards.
// So a reloaded tab that opened its store at once could download that user's data again. It waits for the user instead.
import { watchUse } from './use.js';

const Key = 'hhs signed out';

export function reloadAfterSignOut() {
  try {
    sessionStorage.setItem(Key, document.visibilityState);
  } finally {
    location.reload();
  }
}

/**
 * Resolves at once, unless this page follows `reloadAfterSignOut` and the user has not returned to it.
 * @param {AbortSignal} signal Ends the wait.
 * @returns {Promise<void>}
 */
export function untilUserReturns(signal) {
  return Promise.race([returned, new Promise(resolve => signal.addEventListener('abort', () => resolve(undefined)))]);
}

// The watch begins when the page loads, because the click that brings the user back may also be the peer's first use.
const returned = watchReturn();

async function watchReturn() {
  const before = readVisibilityBeforeReload();
  if (before === null) return;
  const hasBecomeVisible = before === 'hidden' && !document.hidden;
  const ending = new AbortController();
  if (!hasBecomeVisible) await new Promise(resolve => watchUse(() => resolve(undefined), ending.signal));
  ending.abort();
  sessionStorage.removeItem(Key);
}

function readVisibilityBeforeReload() {
  try {
    return sessionStorage.getItem(Key);
  } catch {
    return null;   // the browser blocks this site's data, which opening the store reports
  }
}
