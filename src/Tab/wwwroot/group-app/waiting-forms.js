// The forms of a stored screen. They have no handlers yet, so a submitted one is stored, emptied, and shown as unsent.
import { fold, valuesOf } from './controls.js';
import { h } from './dom.js';
import { fileFieldsOf } from './draft-files.js';
import { draftIdOf } from './draft-storage.js';
import { formsWith, saveDraft } from './drafts.js';
import { redraw } from './drawing.js';
import { hideError, showError } from './errors.js';
import { fieldsOf } from './fields.js';
import { submit, unsentOf } from './submissions.js';

/** @import { Submission } from './submissions.js' */

/** @type {Set<string>} The ids of the submissions that a crash could still lose. */
const storing = new Set();

/**
 * @param {HTMLElement} root
 * @param {string} groupId
 * @param {AbortSignal} signal Ends with the stored screen.
 */
export function acceptForms(root, groupId, signal) {
  root.addEventListener('input', ({ target }) => saveDraft(/** @type {HTMLInputElement} */ (target)), { signal });
  root.addEventListener('submit', event => {
    event.preventDefault();
    hideError();
    accept(groupId, /** @type {HTMLFormElement} */ (event.target)).catch(showError);
  }, { signal });
}

/**
 * Puts each unsent submission below its form, or else at the top. Call it after each patch of the page, which removes them.
 * @param {string} groupId
 */
export async function showUnsent(groupId) {
  const submissions = unsentOf(groupId), cards = await Promise.all(submissions.map(card));
  for (const old of document.querySelectorAll('.unsent')) old.remove();
  for (const [index, { formId }] of submissions.entries()) {
    const [form] = formsWith(formId);
    if (form) (form.closest('details') ?? form).after(cards[index]);
    else document.querySelector('main')?.prepend(cards[index]);
  }
}

/**
 * @param {string} groupId
 * @param {HTMLFormElement} form
 */
async function accept(groupId, form) {
  const names = Object.keys(valuesOf(form));   // it refuses a blank text
  const hasSecret = names.some(name => !fieldsOf(form).has(name) && !fileFieldsOf(form).some(field => field.name === name));
  const hasTwin = formsWith(draftIdOf(form)).length !== 1;   // it could get the handler of the wrong item
  if (hasSecret || hasTwin) throw new Error('The page is still starting. Send this again in a moment.');
  const { id, whenStored } = submit(groupId, form);
  fold(form.closest('details'));
  storing.add(id);
  redraw();
  await Promise.all([showUnsent(groupId), whenStored]);
  storing.delete(id);
  await showUnsent(groupId);
}

/** @param {Submission} submission */
function card({ id, text, files = {} }) {
  return h('div.unsent', { 'aria-busy': storing.has(id) && 'true' },
    h('span.badge.pending', {}, 'not sent yet'),
    h('p.quote', { dir: 'auto' }, text),
    Object.keys(files).length > 0 && h('small', {}, 'With the file that you chose'));
}
