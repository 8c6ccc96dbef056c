// Shows failures. index.html loads this file by itself, so that it also reports a syntax error in the app.
import { messageOf } from './sentences.js';

const box = /** @type {HTMLElement} */ (document.getElementById('error'));
const [message, close] = box.children;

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

export function hideError() {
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
