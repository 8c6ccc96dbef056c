// The values that a form's item has now. Usually the screen draws them into the fields.
// But an app may draw its form from a copy that it took when the user pressed Edit. That shows when the form writes:
// a field still has the former value of the property with its name. The property's present value then counts instead.
import { shownItems } from './edits.js';
import { drawnValues, fieldsOf, isSame } from './fields.js';

/** @import { Items } from './edits.js' */
/** @import { Field, Value } from './fields.js' */

/** @type {WeakMap<HTMLFormElement, { drawn: string, items: Items, newer: Record<string, Value> }>} `items` is from when these values were first drawn. */
const origins = new WeakMap();

/** @param {HTMLFormElement} form */
export const itemValues = form => ({ ...drawnValues(form), ...origins.get(form)?.newer });

/**
 * Call it after each drawing.
 * @param {HTMLFormElement} form
 */
export function noteOrigin(form) {
  const drawn = JSON.stringify(drawnValues(form));
  if (origins.get(form)?.drawn !== drawn) origins.set(form, { drawn, items: shownItems(), newer: {} });
}

/**
 * Returns whether a field has missed a change of the item that the form is about to write.
 * @param {HTMLFormElement} form
 * @param {string} id
 */
export function catchUp(form, id) {
  const [origin, drawn] = [origins.get(form), drawnValues(form)];
  const [former, item] = [origin?.items.get(id), shownItems().get(id)];
  if (!origin || !former || !item) return false;
  const missed = [...fieldsOf(form)].filter(([name, field]) =>
    isSame(field, drawn[name], valueIn(field, former[name])) && !isSame(field, origin.newer[name] ?? drawn[name], valueIn(field, item[name])));
  for (const [name, field] of missed) origin.newer[name] = valueIn(field, item[name]);
  return missed.length > 0;
}

/**
 * Call it after a save, because the user's own change is not one that she has missed.
 * @param {HTMLFormElement} form
 */
export function forgetOrigin(form) { origins.delete(form); }

/**
 * @param {Field} field
 * @param {unknown} property
 * @returns {Value}
 */
function valueIn([control], property) {
  if (Array.isArray(property)) return property.map(String);
  if (control.type === 'checkbox') return property ? [control.value] : [];
  return [String(property ?? '')];
}
