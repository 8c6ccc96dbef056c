// Keeps the entries of unsent forms over a change of the screen or a reload. They end with the browser's tab.

/** @typedef {Record<string, string | boolean>} Draft */

const Prefix = 'draft ';

/** @type {WeakSet<HTMLFormElement>} */
const restored = new WeakSet();

/** @param {HTMLFormElement} form */
export function saveDraft(form) {
  const id = draftIdOf(form);
  if (id) withStorage(storage => storage.setItem(id, draftOf(form)));
}

/** Fills the forms that have just appeared. */
export function restoreDrafts() {
  for (const form of [...document.forms].filter(one => !restored.has(one))) {
    restored.add(form);
    const id = draftIdOf(form);
    const draft = savedDraft(id);
    if (draft && formsWith(id).length === 1) fill(form, JSON.parse(draft));
  }
}

/**
 * Empties a form once its work has succeeded. If the user has typed more meanwhile, the entries stay.
 * @param {HTMLFormElement} form
 * @param {() => unknown} work
 * @returns {Promise<boolean>} Whether the form was emptied.
 */
export async function sendDraft(form, work) {
  const id = draftIdOf(form);
  const sent = savedDraft(id);
  await work();
  if (savedDraft(id) !== sent) return false;
  withStorage(storage => storage.removeItem(id));
  const shown = form.isConnected ? form : formsWith(id)[0];   // the user may have left the screen, and come back
  shown?.reset();
  return true;
}

export function deleteDrafts() {
  withStorage(storage => {
    for (const id of Object.keys(storage).filter(key => key.startsWith(Prefix))) storage.removeItem(id);
  });
}

/**
 * The form's place in the page. It is empty outside the app's own screens, so a phrase or a link is never stored.
 * @param {HTMLFormElement} form
 */
function draftIdOf(form) {
  const groupId = form.closest('[data-drafts]')?.getAttribute('data-drafts');
  if (!groupId) return '';
  const keys = [];
  for (let at = /** @type {HTMLElement | null} */ (form); at; at = at.parentElement) keys.push(at.dataset.key);
  return Prefix + JSON.stringify([groupId, ...keys]);
}

/** @param {string} id */
const savedDraft = id => withStorage(storage => storage.getItem(id));

/** @param {string} id */
const formsWith = id => id ? [...document.forms].filter(form => draftIdOf(form) === id) : [];

/** @type {(form: HTMLFormElement) => NodeListOf<HTMLInputElement>} */
const inputsOf = form => form.querySelectorAll('[name]:not([type=file], [type=password], [type=hidden])');

/** @param {HTMLInputElement} input */
const isChoice = input => input.type === 'checkbox' || input.type === 'radio';

/** @param {HTMLInputElement} input */
const keyOf = input => isChoice(input) ? `${input.name} ${input.value}` : input.name;

/** @param {HTMLFormElement} form */
function draftOf(form) {
  const entries = [...inputsOf(form)].map(input => [keyOf(input), isChoice(input) ? input.checked : input.value]);
  return JSON.stringify(Object.fromEntries(entries));
}

/**
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 */
function fill(form, draft) {
  for (const input of inputsOf(form)) {
    const value = draft[keyOf(input)];
    if (typeof value === 'boolean') input.checked = value;
    if (typeof value === 'string') input.value = value;
  }
}

/**
 * The storage throws if it is blocked or full. Forms still work then.
 * @template T
 * @param {(storage: Storage) => T} work
 */
function withStorage(work) {
  try {
    return work(sessionStorage);
  } catch {
    return null;
  }
}
