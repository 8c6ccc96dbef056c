// Buttons and forms that show their failures, such as a rule's reason for a refusal.
import { h, isFirstClick } from './dom.js';
import { saveDraft, sendDraft } from './drafts.js';
import { redraw } from './drawing.js';
import { runButton } from './edits.js';
import { hideError, showError } from './errors.js';
import { withRulesHint } from './rules-match.js';

/** @import { Child } from './dom.js' */

/** The browser draws these inputs in a width of its own, and would cut off their ends. */
const FittedTypes = ['date', 'datetime-local', 'file', 'month', 'time', 'week'];

/** About as many characters fit into a row on a phone. */
const RowLength = 32;
const RowsMax = 14;

/** The tag of a button whose work cannot be undone. */
export const Danger = 'button.quiet.danger';

/** @type {WeakMap<Element, (values: Record<string, any>) => unknown>} The work of each form, as it was drawn. */
const works = new WeakMap();
let copied = '';

/**
 * @param {string} label
 * @param {() => unknown} work
 * @param {string} [tag]
 */
export function button(label, work, tag = 'button.quiet') {
  /** @param {MouseEvent} event */
  function onclick(event) {
    if (isFirstClick(event)) run(/** @type {HTMLElement} */ (event.currentTarget), () => runButton(work));
  }
  return h(tag, { type: 'button', 'data-key': label, onclick }, label);
}

/**
 * A button for work that cannot be undone. It asks first.
 * @param {string} label
 * @param {() => unknown} work
 * @param {string} [question]
 */
export const dangerButton = (label, work, question = `${label}? This cannot be undone.`) => button(label, () => confirm(question) && work(), Danger);

/** @param {Child} shown A form whose work cannot be undone. */
export const irreversible = shown => h('div.irreversible', {}, shown);

/**
 * A form that is emptied once its work has succeeded. It never overwrites another member's edit: see drafts.js and edits.js.
 * @param {string} label The text of its button.
 * @param {(values: Record<string, any>) => unknown} work Gets the values of the fields by their names.
 *   Texts are trimmed, and the type `number` gives a number. A checkbox gives a boolean, but those with values give an array.
 * @param {...Child} fields
 */
export async function form(label, work, ...fields) {
  /** @param {Event} event */
  function onsubmit(event) {
    event.preventDefault();
    const element = /** @type {HTMLFormElement} */ (event.currentTarget);
    return run(element, async () => {
      if (await sendDraft(element, () => valuesOf(element), work)) fold(element.closest('details'));
    });
  }
  const oninput = (/** @type {Event} */ event) => saveDraft(/** @type {HTMLInputElement} */ (event.target));
  const submit = h('button', { onclick: isFirstClick }, label);   // a handler that returns false cancels the click
  const conflicts = h('div.conflicts', { 'data-kept': '', 'data-unstored': '' });
  const drawn = await h('form', { onsubmit, oninput, 'data-key': label }, ...fields, conflicts, submit);
  works.set(drawn, work);
  return drawn;
}

/**
 * Does the work of a form that is not in the page.
 * @param {HTMLFormElement} element
 */
export function runWork(element) {
  const work = works.get(element);
  if (!work) throw new Error('This form can be sent only from its screen.');
  return work(valuesOf(element));
}

/**
 * A field. It is required, unless it is a checkbox or has `required: false`.
 * @param {'input' | 'textarea' | 'select'} tag
 * @param {string} name
 * @param {string} label
 * @param {Record<string, unknown>} [attributes]
 */
export function field(tag, name, label, attributes = {}) {
  if (attributes.type === 'checkbox') {
    const state = typeof attributes.value === 'boolean' && { value: null, checked: attributes.value };
    return h('label', {}, h(tag, { name, ...attributes, ...state }), ' ', label);
  }
  const all = { name, 'aria-label': label, required: '', autocomplete: 'off', ...attributes };
  if (attributes.type === 'datetime-local') Object.assign(all, { value: localTime(attributes.value) });
  const labelled = (/** @type {string} */ outer, /** @type {Child} */ control) => h(outer, { 'data-key': name }, h('small', {}, label), control);
  if (tag === 'textarea') return labelled('label.field.wide', h(tag, { rows: rowsFor(String(attributes.value ?? '')), ...all }));
  if (tag === 'select') return labelled('label.field.fitted', select(all));
  return labelled(FittedTypes.includes(String(attributes.type)) ? 'label.field.fitted' : 'label.field', h(tag, all));
}

/**
 * Contents that a click unfolds.
 * @param {string} label
 * @param {...Child} children
 */
export const folded = (label, ...children) => h('details', { 'data-key': label }, h('summary', {}, label), ...children);

/**
 * A card that asks for the member's attention.
 * @param {string} title
 * @param {...Child} children
 */
export const notice = (title, ...children) => h('article.notice', { 'data-key': title }, h('b', { role: 'status' }, title), ...children);

/**
 * A text to pass on, with a button that copies it.
 * @param {string} label
 * @param {string} value
 */
export function copyable(label, value) {
  const onfocus = (/** @type {Event} */ event) => /** @type {HTMLInputElement} */ (event.target).select();

  async function copy() {
    await navigator.clipboard.writeText(value);
    copied = value;
  }

  return h('div.row', {},
    h('input', { readonly: '', value, 'aria-label': label, onfocus }),
    navigator.clipboard && button(copied === value ? 'Copied' : 'Copy', copy, 'button'));
}

/**
 * Saves a file in the browser's downloads.
 * @param {File} file
 */
export function download(file) {
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement('a'), { href, download: file.name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);   // no event reports the end of a download
}

/**
 * The user must make the first choice herself. A stored value stays a choice, or an edit would silently replace it.
 * @param {Record<string, unknown>} attributes
 */
function select({ options = [], ...attributes }) {
  const value = String(attributes.value ?? '');
  const canBeEmpty = value === '' || attributes.required === false;
  const choices = new Set([...canBeEmpty ? [''] : [], .../** @type {unknown[]} */ (options).map(String), value]);
  return h('select', attributes, [...choices].map(choice => h('option', { value: choice, 'data-key': choice }, choice)));
}

/**
 * A browser's field stays empty for a time with a zone, such as a stored `time`.
 * @param {unknown} value
 */
function localTime(value) {
  if (!(value instanceof Date) && !(typeof value === 'string' && value.endsWith('Z'))) return value;
  const time = new Date(value);
  return new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toJSON()?.replace(/:[\d.]+Z$/, '');
}

/**
 * Leaves a row for more text. Phones have no handle to enlarge a `textarea`, and most lack the style `field-sizing`.
 * @param {string} text
 */
function rowsFor(text) {
  const rows = text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / RowLength)), 0);
  return Math.min(rows + 1, RowsMax);
}

/** @param {HTMLFormElement} form */
export function valuesOf(form) {
  const data = new FormData(form);
  const inputs = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll('[name]'));
  return Object.fromEntries([...inputs].map(input => [input.name, valueOf(input, data)]));
}

/**
 * @param {HTMLInputElement} input
 * @param {FormData} data
 */
function valueOf(input, data) {
  if (input.type === 'checkbox' && !input.hasAttribute('value')) return input.checked;
  if (input.type === 'checkbox' || input.multiple) return data.getAll(input.name);
  if (input.type === 'file' || input.type === 'radio') return data.get(input.name);
  if (input.type === 'number') return input.value === '' ? null : input.valueAsNumber;
  const value = input.value.trim();
  if (input.required && value === '') {
    input.focus();
    throw new Error(`Fill in “${input.getAttribute('aria-label') ?? input.name}”.`);
  }
  return value;
}

/** @param {HTMLDetailsElement | null} details */
export function fold(details) {
  if (!details) return;
  if (details.contains(document.activeElement)) details.querySelector('summary')?.focus();
  details.open = false;
}

/**
 * @param {HTMLElement} control It is ignored while it works, so an impatient user does not pay twice.
 * @param {() => unknown} work
 */
async function run(control, work) {
  if (control.hasAttribute('aria-busy')) return;
  control.setAttribute('aria-busy', 'true');
  hideError();
  try {
    await work();
  } catch (failure) {
    showError(withRulesHint(failure));
  }
  control.removeAttribute('aria-busy');
  redraw();
}
