// Buttons and forms that show their failures, such as a rule's reason for a refusal.
import { h } from './dom.js';

/** @import { Child } from './dom.js' */

const error = /** @type {HTMLElement} */ (document.getElementById('error'));
error.onclick = () => { error.hidden = true; };

/** Asks for the page to be drawn again. */
export const redraw = () => dispatchEvent(new Event('redraw'));

/** @param {unknown} failure */
export function showError(failure) {
  error.textContent = failure instanceof Error ? failure.message : String(failure);
  error.hidden = false;
}

/**
 * @param {Child} label
 * @param {() => unknown} work
 * @param {string} [tag]
 */
export const button = (label, work, tag = 'button.quiet') =>
  h(tag, { type: 'button', onclick: (/** @type {Event} */ event) => run(/** @type {HTMLElement} */ (event.currentTarget), work) }, label);

/**
 * A form that is emptied once its work has succeeded.
 * @param {string} label The text of its button.
 * @param {(values: Record<string, any>) => unknown} work Gets the values of the fields by their names.
 * @param {...Child} fields
 */
export function form(label, work, ...fields) {
  /** @param {Event} event */
  function onsubmit(event) {
    event.preventDefault();
    const element = /** @type {HTMLFormElement} */ (event.currentTarget);
    return run(element, async () => {
      await work(Object.fromEntries(new FormData(element)));
      element.reset();
      element.closest('details')?.removeAttribute('open');
    });
  }
  return h('form', { onsubmit, 'data-key': label }, ...fields, h('button', {}, label));
}

/**
 * A required field.
 * @param {'input' | 'textarea'} tag
 * @param {string} name
 * @param {string} label
 * @param {Record<string, unknown>} [attributes]
 */
export const field = (tag, name, label, attributes) =>
  h(tag, { name, placeholder: label, 'aria-label': label, required: '', autocomplete: 'off', ...attributes });

/**
 * Contents that a click unfolds.
 * @param {string} label
 * @param {...Child} children
 */
export const folded = (label, ...children) => h('details', { 'data-key': label }, h('summary', {}, label), ...children);

/**
 * @param {HTMLElement} control It is ignored while it works, so a double click does not pay twice.
 * @param {() => unknown} work
 */
async function run(control, work) {
  if (control.ariaBusy) return;
  control.ariaBusy = 'true';
  error.hidden = true;
  try {
    await work();
  } catch (failure) {
    showError(failure);
  }
  control.ariaBusy = null;
  redraw();
}
