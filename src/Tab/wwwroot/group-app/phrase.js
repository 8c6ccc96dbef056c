// The recovery phrase. It stays in the browser, where a thief could find it, until the member has saved it elsewhere.
import { button, field, folded, form, notice } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';

/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */

let isShown = false;
let isCopied = false;

/** Password managers fill only a field of the type `password`. A spell checker may send the shown text to its maker. */
export function phraseField() {
  const type = isShown ? 'text' : 'password';
  return [
    field('input', 'words', 'Your recovery phrase', { type, autocomplete: 'current-password', spellcheck: 'false', autocapitalize: 'none', onpaste }),
    h('label.wide', { 'data-key': 'show' }, h('input', { type: 'checkbox', checked: isShown && '', onchange: toggleShown }), ' Show the words'),
  ];
}

/** @param {Event} event */
function toggleShown(event) {
  isShown = /** @type {HTMLInputElement} */ (event.target).checked;
  redraw();
}

/**
 * A field of one line may drop the line breaks of a pasted list, which would join its words.
 * @param {ClipboardEvent} event
 */
function onpaste(event) {
  const input = /** @type {HTMLInputElement} */ (event.target);
  const text = event.clipboardData?.getData('text') ?? '';
  if (!/[\r\n]/.test(text)) return;
  event.preventDefault();
  input.setRangeText(text.replace(/\s+/g, ' '), input.selectionStart ?? 0, input.selectionEnd ?? 0, 'end');
}

/** @param {Group} group */
export async function phraseNotice(group) {
  const { hhs, access } = group;
  const words = await hhs.words();
  if (!words || access === 'ended') return null;
  const forget = () => confirm('Have you saved all 24 words? They cannot be shown again.') && hhs.forgetWords();
  const copy = async () => {
    await navigator.clipboard.writeText(words);
    isCopied = true;
  };
  return notice('Save your recovery phrase',
    folded('Show the phrase',
      h('p', {}, 'Only the phrase adds a second device, or replaces a lost one. Keep it in a password manager, or on paper.'),
      h('ol.phrase', { translate: 'no' }, words.split(/\s+/).map(word => h('li', {}, word))),
      h('div.actions', {},
        navigator.clipboard && button(isCopied ? 'Copied' : 'Copy the phrase', copy),
        'PasswordCredential' in window && button('Save as a password', () => offerAsPassword(group.nameOf(group.me), words))),
      h('p.hint', {}, 'Keep it secret. Anybody who has it can act as you.'),
      button('I have saved it', forget, 'button')));
}

/**
 * The browser asks the user, and does not report her answer. So the phrase stays until she says that it is saved.
 * @param {string} name
 * @param {string} words
 */
function offerAsPassword(name, words) {
  const { PasswordCredential } = /** @type {any} */ (window);
  return navigator.credentials.store(new PasswordCredential({ id: `${name}, ${document.title}`, password: words }));
}

/**
 * A form for work that needs the phrase. It asks only if the phrase is no longer stored.
 * @param {Group} group
 * @param {string} label
 * @param {(words: string, values: Record<string, any>) => unknown} work
 * @param {...Child} fields
 */
export async function phraseForm({ hhs }, label, work, ...fields) {
  const stored = await hhs.words();
  return form(label, values => work(stored ?? values.words, values), ...fields, !stored && phraseField());
}
