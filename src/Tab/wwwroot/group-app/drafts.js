// A form's draft: the fields that the user has changed, each with the value from which she began.
// After each drawing, the other fields follow the item. If the item's value of a changed field has changed too, the two edits are merged.
// If they conflict, the form saves nothing until she has chosen. A draft outlasts its screen and its tab, and all tabs show the same.
import { showConflicts } from './conflicts.js';
import { listItemsAround, patch } from './dom.js';
import { fileFieldsOf, filesOf, loadFiles, setFiles, signatureOf, signaturesOf, storeFiles } from './draft-files.js';
import { draftIdOf, hasEntries, hasFiles, loadDraft, storeDraft, storeSentDraft } from './draft-storage.js';
import { endDrawing, JustChanged, runForm } from './edits.js';
import { showError } from './errors.js';
import { fieldsOf, isSame, isTyped, merge, read, typedSince, write } from './fields.js';
import { catchUp, forgetOrigin, itemValues, noteOrigin } from './item-values.js';

/** @import { Conflict } from './conflicts.js' */
/** @import { SentDraft } from './draft-storage.js' */
/** @import { Field, Value } from './fields.js' */
/** @typedef {{ base: Value, value: Value, sent?: Value }} Edit `sent` tells the user's own save from another member's. */

/**
 * @typedef {object} Draft
 * @property {Record<string, Edit>} edits By the names of the fields.
 * @property {Record<string, string>} [files] The signatures of the chosen files, by the names of their fields.
 * @property {string} [text] All that was typed, to be shown if the form is gone.
 * @property {[map: string, key: string][]} [items] The items of lists around the form, which those lists keep in the page.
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
/** @type {Set<string>} The ids of the drafts whose forms are at work. */
export const sendingIds = new Set();

const otherTabs = new BroadcastChannel('hhs-drafts');
otherTabs.addEventListener('message', ({ data }) => {
  for (const form of formsWith(data.id)) show(form, data.draft);
});

/**
 * Call it after each input.
 * @param {HTMLInputElement} control
 */
export async function saveDraft({ form, type }) {
  if (!form) return;
  const id = draftIdOf(form), draft = noteEdits(form);
  draft.inputs++;
  if (type === 'file') draft.files = signaturesOf(form);
  store(form, draft);
  if (id && type === 'file' && hasFiles(draft)) await storeFiles(id, filesOf(form));
  if (id) otherTabs.postMessage({ id, draft: drafts.get(form) });
}

/**
 * Patches the page, and keeps the user's entries.
 * @param {HTMLElement} root
 * @param {HTMLElement} wanted
 */
export function patchPage(root, wanted) {
  for (const form of drawnForms()) noteEdits(form);
  patch(root, wanted);
  endDrawing();
  restoreDrafts();
}

/** Fills the forms that have just appeared, and brings all forms up to date with their items. */
export function restoreDrafts() {
  for (const form of drawnForms()) {
    const id = draftIdOf(form);
    const stored = !drafts.has(form) && loadDraft(id);
    if (!drafts.has(form)) drafts.set(form, emptyDraft());
    noteOrigin(form);
    if (stored && formsWith(id).length === 1) show(form, stored);
    else reconcile(form, document.activeElement);
    if (id && id === reopenedId) reveal(form);
  }
}

/**
 * Empties a form once its work has succeeded. If the user has entered more meanwhile, that stays.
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
  let isEdit = false;

  /** @param {string} itemId */
  function beforeEdit(itemId) {
    isEdit = true;
    noteEdits(form);
    const wasBehind = catchUp(form, itemId);
    if (!hasConflicts && !wasBehind) return;
    draft.isEditor = true;
    throw new Error(reconcile(form, null).length > 0 ? 'Choose what to keep, and save again.' : JustChanged);
  }

  sendingIds.add(id);
  try {
    await runForm({ isInTurn: id !== '', beforeEdit, onWritten: entry => storeSentDraft(entry, sent) }, () => work(values));
  } finally {
    sendingIds.delete(id);
  }
  forgetOrigin(form);
  if (draft.lostEntry) replacedEntries.add(draft.lostEntry);
  const shown = form.isConnected ? form : formsWith(id)[0];   // the user may have left the screen, and come back
  const latest = shown ? drafts.get(shown) : loadDraft(id);
  const hasMore = latest && latest.inputs !== sent.draft.inputs;
  const rest = hasMore ? unsentPart(latest, sent.draft, isEdit) : emptyDraft();
  storeDraft(id, rest);
  if (id) otherTabs.postMessage({ id, draft: rest });
  if (!hasMore) shown?.reset();
  if (shown && hasMore) show(shown, rest);
  else if (shown) drafts.set(shown, rest);
  return !hasMore;
}

/**
 * Empties a form.
 * @param {HTMLFormElement} form
 * @param {(draft: Draft) => void} keep Gets the entries before they are deleted.
 */
export function takeDraft(form, keep) {
  const id = draftIdOf(form), rest = emptyDraft();
  keep(noteEdits(form));
  form.reset();
  drafts.set(form, rest);
  store(form, rest);
  otherTabs.postMessage({ id, draft: rest });
}

/**
 * Puts a lost edit back into its form, where it merges with the winner's.
 * @param {string} entry
 * @param {SentDraft} sent
 */
export function reopenDraft(entry, { id, hash, draft }) {
  const edits = Object.fromEntries(Object.entries(draft.edits).map(([name, { base, value }]) => [name, { base, value }]));
  return putBack({ id, hash, draft: { edits, text: draft.text, items: draft.items, inputs: 0, isEditor: true, lostEntry: entry } });
}

/**
 * Shows a draft in its form, on its screen.
 * @param {SentDraft} sent
 * @param {import('./draft-files.js').Files} [files]
 * @returns {Promise<boolean>} False if the user keeps the form's present entries.
 */
export async function putBack({ id, hash, draft }, files = {}) {
  if (hasEntries(loadDraft(id)) && !confirm('The form has entries that you have not saved. Replace them?')) return false;
  if (hasFiles(draft)) await storeFiles(id, files);
  storeDraft(id, draft);
  const forms = formsWith(id);
  if (forms.length === 1) show(forms[0], draft);
  reopenedId = id;
  if (location.hash !== hash) location.hash = hash;
  return true;
}

/** @returns {Draft} */
const emptyDraft = () => ({ edits: {}, inputs: 0 });

/** @param {string} id */
export const formsWith = id => id ? [...document.forms].filter(form => draftIdOf(form) === id) : [];

/** The forms of a list's items far from the screen have not changed. */
const drawnForms = () => [...document.forms].filter(form => !form.closest('[data-stale]'));

/**
 * What the user has entered while her form was at work. An edit keeps its whole text, because that is now the item's.
 * @param {Draft} latest
 * @param {Draft} sent
 * @param {boolean} isEdit
 * @returns {Draft}
 */
function unsentPart(latest, sent, isEdit) {
  const files = Object.fromEntries(Object.entries(latest.files ?? {}).filter(([name, signature]) => signature !== sent.files?.[name]));
  if (isEdit) return { ...latest, files };
  const edits = Object.entries(latest.edits).map(([name, { base, value }]) => {
    const sentValue = sent.edits[name]?.value;
    const isNewText = sentValue?.length === 1 && base.length === 1 && base[0] === '';
    return [name, isNewText ? { base, value: [typedSince(sentValue[0], value[0])] } : latest.edits[name]];
  });
  return { ...latest, edits: Object.fromEntries(edits), files };
}

/**
 * Replaces a form's entries.
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 */
function show(form, draft) {
  drafts.set(form, draft);
  reconcile(form, null);
  for (const field of fileFieldsOf(form)) showFiles(form, field);
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLInputElement} field
 */
async function showFiles(form, field) {
  const wanted = () => drafts.get(form)?.files?.[field.name] ?? '';
  const signature = wanted();
  if (signatureOf(field.files) === signature) return;
  const files = signature ? (await loadFiles(draftIdOf(form)))?.[field.name] ?? [] : [];
  if (wanted() !== signature) return;
  setFiles(field, files);
  if (signatureOf(files) === signature) return;
  showError('This browser has not kept the file that you chose. Choose it again.');
  saveDraft(field);
}

/**
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 */
function store(form, draft) {
  const typed = [...fieldsOf(form)].filter(([name, field]) => Object.hasOwn(draft.edits, name) && isTyped(field));
  draft.text = typed.flatMap(([name]) => draft.edits[name].value).join('\n').trim();
  draft.items = listItemsAround(form);
  storeDraft(draftIdOf(form), draft);
  markFold(form, draft);
}

/** @type {(form: HTMLFormElement, draft: Draft) => unknown} A closed fold would hide the draft. */
const markFold = (form, draft) => form.closest('details')?.toggleAttribute('data-has-draft', hasEntries(draft));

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
  if (JSON.stringify(draft) !== before) store(form, draft);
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
  if (JSON.stringify(draft) !== before) store(form, draft);
  markFold(form, draft);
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
  store(form, draft);
}

/** @param {HTMLFormElement} form */
function reveal(form) {
  reopenedId = '';
  for (let at = form.closest('details'); at; at = at.parentElement?.closest('details') ?? null) at.open = true;
  form.scrollIntoView({ block: 'center' });
}
