// Shows another member's version of the fields that the user has changed too, and lets her choose.
import { h, isFirstClick, patch } from './dom.js';
import { hideError } from './errors.js';
import { hasLines, labelOf, textOf } from './fields.js';

/** @import { Field, Value } from './fields.js' */
/** @typedef {{ name: string, field: Field, theirs: Value, choose: (choice: import('./merge-lines.js').Choice) => void }} Conflict */

/**
 * @param {HTMLFormElement} form
 * @param {Conflict[]} conflicts
 */
export async function showConflicts(form, conflicts) {
  const place = form.querySelector('.conflicts');
  if (!(place instanceof HTMLElement)) return;
  const wasEmpty = !place.hasChildNodes();
  if (wasEmpty && conflicts.length === 0) return;
  patch(place, await h('div', {}, conflicts.map(card)));
  if (wasEmpty) place.scrollIntoView({ block: 'center' });   // the error's bar would cover the choices at the bottom
}

/** @param {Conflict} conflict */
function card({ name, field, theirs, choose }) {
  /** @type {(label: string, choice: Parameters<typeof choose>[0]) => Promise<HTMLElement>} */
  function button(label, choice) {
    /** @param {MouseEvent} event */
    function onclick(event) {
      if (!isFirstClick(event)) return;
      hideError();
      choose(choice);
    }
    return h('button.quiet', { type: 'button', onclick }, label);
  }

  return h('article.notice', { 'data-key': name },
    h('b', { role: 'status' }, `Another member or device has also changed “${labelOf(field)}”`),
    h('small', {}, 'Their version:'),
    h('p.text.quote', { dir: 'auto' }, textOf(field, theirs) || '(empty)'),
    hasLines(field) && h('small', {}, 'You choose only for the lines that you have both changed.'),
    h('div.actions', {},
      hasLines(field) && button('Keep both', 'both'),
      button('Keep mine', 'mine'),
      button('Keep theirs', 'theirs')));
}
