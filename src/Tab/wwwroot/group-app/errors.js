// Shows failures. index.html loads this file by itself, so that it also reports a syntax error in the app.
import { messageOf } from './sentences.js';

const box = /** @type {HTMLElement} */ (document.getElementById('error'));
const [message, close] = box.children;

/** @type {HTMLElement | null} It gets the focus back when the box closes. */
let lastFocused = null;

box.addEventListener('focusin', ({ relatedTarget }) => { lastFocused = /** @type {HTMLElement | null} */ (relatedTarget); });
close.addEventListener('click', hideError);
addEventListener('hashchange', hideError);
addEventListener('keydown', event => {
  if (event.key === 'Escape') hideError();
});
addEventListener('error', onScriptError, { capture: true });   // a failed download does not bubble

/** @param {unknown} failure */
export function showError(failure) {
  box.hidden = false;
  message.textContent = messageOf(failure);
}

/**
 * @param {string} subject The part of a draft that the browser has refused to store.
 * @param {unknown} failure
 */
export function showNotKept(subject, failure) {
  const isFull = failure instanceof DOMException && failure.name === 'QuotaExceededError';
  showError(`This browser ${isFull ? 'has no room to' : 'cannot'} keep ${subject} for later. Send it before you close this page.`);
}

export function hideError() {
  if (box.contains(document.activeElement)) lastFocused?.focus();
  box.hidden = true;
}

/**
 * Replaces the text that the page shows until its first screen.
 * @param {string} text
 */
export function showStartStatus(text) {
  document.getElementById('starting')?.replaceChildren(text);
}

/** @param {ErrorEvent} event */
function onScriptError({ target, filename, lineno, message }) {
  if (target instanceof HTMLScriptElement) {
    showStartStatus(`The app cannot start, because ${target.src} or one of its imports did not load.`);
  } else if (filename) {
    showStartStatus(`The app cannot start. ${filename}, line ${lineno}: ${message}`);
  }
}
