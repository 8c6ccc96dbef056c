// The forms of a stored screen. They take text at once, and a submitted one waits until the live page has given it its handler.
import { draftIdOf, saveDraft } from './drafts.js';
import { showError } from './errors.js';

const Changed = 'Not sent, because the page has changed. Check your entries, and send them again.';

const WorkMs = 1000;

export class WaitingForms {
  /** @type {Map<HTMLFormElement, string | null>} Each submitted form, with its entries at that moment. */
  #submitted = new Map();

  /**
   * @param {HTMLElement} root
   * @param {AbortSignal} signal Ends with the stored screen.
   */
  constructor(root, signal) {
    root.addEventListener('input', ({ target }) => saveDraft(/** @type {HTMLInputElement} */ (target)), { signal });
    root.addEventListener('submit', event => this.#wait(event), { signal });
    addEventListener('beforeunload', event => this.hasAny && event.preventDefault(), { signal });
  }

  get hasAny() { return this.#submitted.size > 0; }

  /**
   * Call it once, after the first live drawing.
   * @returns {boolean} Whether each write has reached its form.
   */
  send() {
    const failures = [];
    for (const [form, entries] of this.#submitted) {
      form.removeAttribute('aria-busy');
      if (!form.isConnected) failures.push(`Not sent, because that form is gone. You wrote: ${textOf(form)}`);
      else if (entries === null || entriesOf(form) !== entries) failures.push(Changed);
      else form.requestSubmit();
    }
    if (failures.length > 0) showError(failures.join('\n'));   // last, because sending a form hides the error
    return failures.length === 0;
  }

  /**
   * Resolves when the sent forms have done their work, or that takes long. A drawing meanwhile would only slow it.
   * @returns {Promise<void>}
   */
  whenDone() {
    const forms = [...this.#submitted.keys()];
    return new Promise(resolve => {
      const observer = new MutationObserver(() => forms.some(form => form.hasAttribute('aria-busy')) || end());
      const end = () => resolve(observer.disconnect());
      for (const form of forms) observer.observe(form, { attributeFilter: ['aria-busy'] });
      setTimeout(end, WorkMs);
    });
  }

  /**
   * The live drawing restores the fields and the button.
   * @param {Event} event
   */
  #wait(event) {
    event.preventDefault();
    const form = /** @type {HTMLFormElement} */ (event.target);
    this.#submitted.set(form, entriesOf(form));
    form.setAttribute('aria-busy', 'true');
    for (const field of form.querySelectorAll('input, textarea')) field.setAttribute('readonly', '');
    form.querySelector('button')?.replaceChildren('Waiting…');
  }
}

/**
 * The live form may lack a choice that the user has made, such as a member who has left.
 * @param {HTMLFormElement} form
 * @returns {string | null} Null if no key tells the form from another, so that it may get the handler of the wrong item.
 */
function entriesOf(form) {
  const id = draftIdOf(form);   // it also names the group
  if ([...document.forms].some(other => other !== form && draftIdOf(other) === id)) return null;
  return JSON.stringify([id, ...[...new FormData(form)].filter(([, value]) => typeof value === 'string' && value !== '')]);
}

/** @param {HTMLFormElement} form */
function textOf(form) {
  const fields = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll('textarea, input:not([type=checkbox], [type=radio], [type=file])'));
  return [...fields].map(field => field.value).filter(Boolean).join(', ');
}
