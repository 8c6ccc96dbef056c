// The recovery phrase. It stays in the browser, where a thief could find it, until the member has written it down.
import { button, field, folded, form, notice } from './controls.js';
import { h } from './dom.js';

/** @import { Group } from './group.js' */

/** A spell checker may send the text to its maker. */
export const phraseField = () => field('textarea', 'words', 'Your recovery phrase', { rows: 3, spellcheck: 'false', autocapitalize: 'none' });

/** @param {Group} group */
export async function phraseNotice({ hhs, access }) {
  const words = await hhs.words();
  if (!words || access === 'ended') return null;
  const forget = () => confirm('Are all 24 words on paper? They cannot be shown again.') && hhs.forgetWords();
  return notice('Write down your recovery phrase',
    folded('Show the phrase',
      h('p', {}, 'Only the phrase adds a second device, or replaces a lost one.'),
      h('ol.phrase', { translate: 'no' }, words.split(/\s+/).map(word => h('li', {}, word))),
      h('p.hint', {}, 'Keep it secret. Anybody who has it can act as you.'),
      button('I have written it down', forget, 'button')));
}

/**
 * A form for work that needs the phrase. It asks only if the phrase is no longer stored.
 * @param {Group} group
 * @param {string} label
 * @param {(words: string) => unknown} work
 */
export async function phraseForm({ hhs }, label, work) {
  const stored = await hhs.words();
  return form(label, ({ words }) => work(stored ?? words), !stored && phraseField());
}
