// A form's draft: the fields that the user has changed, each with the value from which she began.
// After each drawing, the other fields follow the item. If the item's value of a changed field has changed too, the two edits are merged.
// If they conflict, the form saves nothing until she has chosen. A draft outlasts a change of the screen and a reload.
import { showConflicts } from './conflicts.js';
import { patch } from './dom.js';
import { draftIdOf, loadDraft, storeDraft, storeSentDraft } from './draft-storage.js';
import { endDrawing, JustChanged, runForm } from './edits.js';
import { fieldsOf, isSame, merge, read, write } from './fields.js';
import { catchUp, forgetOrigin, itemValues, noteOrigin } from './item-values.js';

export { deleteDrafts, draftIdOf } from './draft-storage.js';

/** @import { Conflict } from './conflicts.js' */
/** @import { SentDraft } from './draft-storage.js' */
/** @import { Field, Value } from './fields.js' */
/** @typedef {{ base: Value, value: Value, sent?: Value }} Edit `sent` tells the user's own save from another member's. */

/**
 * @typedef {object} Draft
 * @property {Record<string, Edit>} edits By the names of the fields.
 * @property {number} inputs Counts the user's inputs.
 * @property {boolean} [isEditor] Whether the form is known to edit an item. In another form, a new initial value, such as the time, is no conflict.
 * @property {string} [lostEntry] The transaction of the review that this draft replaces.
 */

/** @type {WeakMap<HTMLFormElement, Draft>} */
const drafts = new WeakMap();
/** The id of the form to unfold as soon as it appears. */
let reopenedId = '';
/** @type {Set<string>} The transactions of the review whose drafts have been sent again. */
export const replacedEntries = new Set();

/**
 * Call it after each input.
 * @param {HTMLFormElement} form
 */
export function saveDraft(form) {
  const draft = noteEdits(form);
  draft.inputs++;
  storeDraft(draftIdOf(form), draft);
}

/**
 * Patches the page, and keeps the user's entries.
 * @param {HTMLElement} root
 * @param {HTMLElement} wanted
 */
export function patchPage(root, wanted) {
  for (const form of document.forms) noteEdits(form);
  patch(root, wanted);
  endDrawing();
  restoreDrafts();
}

/** Fills the forms that have just appeared, and brings all forms up to date with their items. */
export function restoreDrafts() {
  for (const form of document.forms) {
    const id = draftIdOf(form);
    if (!drafts.has(form)) drafts.set(form, (formsWith(id).length === 1 && loadDraft(id)) || emptyDraft());
    noteOrigin(form);
    reconcile(form, document.activeElement);
    if (id && id === reopenedId) reveal(form);
  }
}

/**
 * Empties a form once its work has succeeded. If the user has typed more meanwhile, the entries stay.
 * @template T
 * @param {HTMLFormElement} form
 * @param {() => T} readValues
 * @param {(values: T) => unknown} work
 * @returns {Promise<boolean>} Whether the form was emptied.
 */
export async function sendDraft(form, readValues, work) {
  const id = draftIdOf(form);
  const draft = noteEdits(form);
  const hasConflicts = reconcile(form, null).length > 0;
  const values = readValues();
  const sent = { id, hash: location.hash, draft: structuredClone(draft) };
  for (const edit of Object.values(draft.edits)) edit.sent = edit.value.map(part => part.trim());

  /** @param {string} itemId */
  function beforeEdit(itemId) {
    noteEdits(form);
    const wasBehind = catchUp(form, itemId);
    if (!hasConflicts && !wasBehind) return;
    draft.isEditor = true;
    throw new Error(reconcile(form, null).length > 0 ? 'Choose what to keep, and save again.' : JustChanged);
  }

  await runForm({ isInTurn: id !== '', beforeEdit, onWritten: entry => storeSentDraft(entry, sent) }, () => work(values));
  forgetOrigin(form);
  if (draft.lostEntry) replacedEntries.add(draft.lostEntry);
  const shown = form.isConnected ? form : formsWith(id)[0];   // the user may have left the screen, and come back
  const latest = shown ? drafts.get(shown) : loadDraft(id);
  if (latest && latest.inputs !== sent.draft.inputs) return false;
  storeDraft(id, null);
  if (shown) drafts.set(shown, emptyDraft());
  shown?.reset();
  return true;
}

/**
 * Puts a lost edit back into its form, where it merges with the winner's.
 * @param {string} entry
 * @param {SentDraft} sent
 */
export function reopenDraft(entry, { id, hash, draft }) {
  const hasEntries = Object.keys(loadDraft(id)?.edits ?? {}).length > 0;
  if (hasEntries && !confirm('The form has entries that you have not saved. Replace them?')) return;
  const edits = Object.fromEntries(Object.entries(draft.edits).map(([name, { base, value }]) => [name, { base, value }]));
  const reopened = { edits, inputs: 0, isEditor: true, lostEntry: entry };
  storeDraft(id, reopened);
  const forms = formsWith(id);
  if (forms.length === 1) {
    drafts.set(forms[0], reopened);
    reconcile(forms[0], null);
  }
  reopenedId = id;
  if (location.hash !== hash) location.hash = hash;
}

/** @returns {Draft} */
const emptyDraft = () => ({ edits: {}, inputs: 0 });

/** @param {string} id */
const formsWith = id => id ? [...document.forms].filter(form => draftIdOf(form) === id) : [];

/**
 * Reads the fields into the draft. A script can change a field without an event, so this also runs before each patch.
 * @param {HTMLFormElement} form
 */
function noteEdits(form) {
  const draft = drafts.get(form) ?? emptyDraft();
  drafts.set(form, draft);
  const before = JSON.stringify(draft);
  const drawn = itemValues(form);
  for (const [name, field] of fieldsOf(form)) {
    const value = read(field);
    if (Object.hasOwn(draft.edits, name)) draft.edits[name].value = value;
    else if (!isSame(field, value, drawn[name])) draft.edits[name] = { base: drawn[name], value };
  }
  if (JSON.stringify(draft) !== before) storeDraft(draftIdOf(form), draft);
  return draft;
}

/**
 * Writes the draft into the fields, on top of the values that the screen has drawn.
 * @param {HTMLFormElement} form
 * @param {Element | null} typedIn This control's text is merged later, because that would move the caret.
 */
function reconcile(form, typedIn) {
  const draft = drafts.get(form) ?? emptyDraft();
  const before = JSON.stringify(draft);
  const drawn = itemValues(form);
  /** @type {Conflict[]} */
  const conflicts = [];
  for (const [name, field] of fieldsOf(form)) {
    const theirs = drawn[name];
    const edit = Object.hasOwn(draft.edits, name) ? draft.edits[name] : null;
    if (!edit || isSame(field, edit.value, theirs) || isUnchanged(field, edit)) {
      delete draft.edits[name];
      write(field, theirs);
      continue;
    }
    if (edit.sent && isSame(field, edit.sent, theirs)) edit.base = theirs;
    const value = isSame(field, edit.base, theirs) ? edit.value : merge(field, edit, theirs);
    if (value === null) conflicts.push({ name, field, theirs, choose: choice => resolve(form, name, theirs, choice) });
    else if (field[0] !== typedIn) Object.assign(edit, { base: theirs, value });
    write(field, edit.value);
  }
  if (JSON.stringify(draft) !== before) storeDraft(draftIdOf(form), draft);
  showConflicts(form, draft.isEditor ? conflicts : []);
  return conflicts;
}

/**
 * @param {Field} field
 * @param {Edit} edit
 */
const isUnchanged = (field, { base, value }) => isSame(field, value, base);

/**
 * @param {HTMLFormElement} form
 * @param {string} name
 * @param {Value} theirs The value that the user has seen.
 * @param {import('./merge-lines.js').Choice} choice
 */
function resolve(form, name, theirs, choice) {
  const draft = noteEdits(form);
  const field = fieldsOf(form).get(name);
  if (!field || !draft.edits[name]) return;
  draft.edits[name] = { base: theirs, value: merge(field, draft.edits[name], theirs, choice) ?? theirs };
  reconcile(form, null);
  storeDraft(draftIdOf(form), draft);
}

/** @param {HTMLFormElement} form */
function reveal(form) {
  reopenedId = '';
  for (let at = form.closest('details'); at; at = at.parentElement?.closest('details') ?? null) at.open = true;
  form.scrollIntoView({ block: 'center' });
}
