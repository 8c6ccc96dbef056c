// Reads, writes and merges the fields of a form. A field is all controls with one name.
import { mergeLines } from './merge-lines.js';

/** @import { Choice } from './merge-lines.js' */
/** @typedef {string[]} Value The values of the chosen boxes or options, or one text. */
/** @typedef {HTMLInputElement[]} Field */

/** A secret stays one while the user has it shown as text. */
const Secrets = '[type=password], [autocomplete$=-password]';

/**
 * Leaves out files, secrets, and the controls that the user cannot change.
 * @param {HTMLFormElement} form
 * @returns {Map<string, Field>}
 */
export function fieldsOf(form) {
  const fields = new Map();
  for (const control of form.querySelectorAll(`:is(input, textarea, select)[name]:not([type=file], [type=hidden], ${Secrets})`)) {
    const name = control.getAttribute('name');
    fields.set(name, [...fields.get(name) ?? [], control]);
  }
  return fields;
}

/**
 * The values that the screen has drawn. A reset copy gives them as the browser would show them, such as a list's first option.
 * @param {HTMLFormElement} form
 */
export function drawnValues(form) {
  const copy = /** @type {HTMLFormElement} */ (form.cloneNode(true));
  HTMLFormElement.prototype.reset.call(copy);   // a field named "reset" hides the method
  return Object.fromEntries([...fieldsOf(copy)].map(([name, field]) => [name, read(field)]));
}

/**
 * @param {Field} field
 * @returns {Value}
 */
export function read(field) {
  return field.flatMap(control => {
    if (control instanceof HTMLSelectElement) return [...control.selectedOptions].map(option => option.value);
    return isBox(control) && !control.checked ? [] : [control.value];
  });
}

/**
 * @param {Field} field
 * @param {Value} value
 */
export function write(field, value) {
  if (isSame(field, read(field), value)) return;   // a write would move the caret
  for (const [index, control] of field.entries()) {
    if (control instanceof HTMLSelectElement) for (const option of control.options) option.selected = value.includes(option.value);
    else if (isBox(control)) control.checked = value.includes(control.value);
    else control.value = value[index] ?? '';
  }
}

/**
 * @param {Field} field
 * @param {Value} one
 * @param {Value} other
 */
export function isSame(field, one, other) {
  return one.length === other.length && one.every((part, index) => isSet(field) ? other.includes(part) : other[index] === part);
}

/**
 * Combines two edits of one value. Returns null if they conflict, and there is no choice.
 * @param {Field} field
 * @param {{ base: Value, value: Value }} edit
 * @param {Value} theirs
 * @param {Choice} [choice]
 * @returns {Value | null}
 */
export function merge(field, { base, value }, theirs, choice) {
  if (isSet(field)) {
    const isChosen = (/** @type {string} */ part) => (value.includes(part) === base.includes(part) ? theirs : value).includes(part);
    return [...new Set([...value, ...theirs])].filter(isChosen);
  }
  if (hasLines(field)) {
    const text = mergeLines(base[0] ?? '', value[0] ?? '', theirs[0], choice);
    return text === null ? null : [text];
  }
  if (!choice) return null;
  return choice === 'theirs' ? theirs : value;
}

/**
 * The part of a text that was typed after it was sent. A text that was changed in another way stays whole.
 * @param {string} sent
 * @param {string} text
 */
export function typedSince(sent, text) {
  if (text.startsWith(sent)) return text.slice(sent.length);
  let start = 0;
  while (start < sent.length && sent[start] === text[start]) start++;
  const isInsertion = text.length > sent.length && text.endsWith(sent.slice(start));
  return isInsertion ? text.slice(start, start + text.length - sent.length) : text;
}

/** @param {Field} field */
export const isTyped = ([control]) => !isBox(control) && !(control instanceof HTMLSelectElement);

/** @param {Field} field */
export const hasLines = field => field.length === 1 && field[0] instanceof HTMLTextAreaElement;

/** @param {Field} field */
export function labelOf([control]) {
  const caption = isBox(control) ? control.closest('fieldset')?.querySelector('legend') : control.closest('label')?.firstChild;
  return control.getAttribute('aria-label') || caption?.textContent?.trim() || control.name;
}

/**
 * A value as the user knows it. An option's own value may be a member's id.
 * @param {Field} field
 * @param {Value} value
 */
export function textOf(field, value) {
  const [control] = field;
  if (control instanceof HTMLSelectElement) return [...control.options].find(option => value.includes(option.value))?.text ?? '';
  if (isBox(control)) return field.find(box => value.includes(box.value))?.labels?.[0]?.textContent?.trim() ?? value.join();
  return control.type === 'datetime-local' ? value[0].replace('T', ' ') : value.join('\n');
}

/** @param {HTMLInputElement} control */
const isBox = control => control.type === 'checkbox' || control.type === 'radio';

/** @param {Field} field */
const isSet = ([control]) => control.type === 'checkbox' || control.type === 'select-multiple';
