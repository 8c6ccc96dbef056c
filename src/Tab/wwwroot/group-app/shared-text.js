// A textarea in which several members type one property at once. The library's binding owns the element, so drawings leave it alone.
import { bindText } from '../textarea.js';
import { h } from './dom.js';
import { afterDrawing } from './drawing.js';
import { showError } from './errors.js';
import { messageOf } from './sentences.js';

/** @import { Group } from './group.js' */

/** @type {Map<HTMLTextAreaElement, () => Promise<void>>} Each bound element, with the function that ends its binding. */
const editors = new Map();

const remover = new MutationObserver(() => {
  for (const [area, stop] of editors) {
    if (area.isConnected) continue;
    editors.delete(area);
    stop().catch(showError);
  }
  if (editors.size === 0) remover.disconnect();
});

/**
 * @param {Group} group
 * @param {string} map
 * @param {string} key
 * @param {string} property The rules declare it as `text`.
 * @param {string} label
 */
export function sharedText(group, map, key, property, label) {
  const id = JSON.stringify([group.space.id, map, key, property]);
  afterDrawing(() => {
    const areas = /** @type {NodeListOf<HTMLTextAreaElement>} */ (document.querySelectorAll(`[data-key="${CSS.escape(id)}"] textarea`));
    for (const area of areas) if (!editors.has(area)) bind(group, area, group.space.map(map).text(key, property));
  });
  return h('label.field', { 'data-key': id, 'data-kept': '', 'data-unstored': '' },
    h('small', {}, label), h('textarea', { 'aria-label': label, rows: 5, dir: 'auto' }));
}

/**
 * @param {Group} group
 * @param {HTMLTextAreaElement} area
 * @param {import('../hhs.js').ReplicatedText} text
 */
function bind(group, area, text) {
  /** @param {unknown} trouble */
  function onTrouble(trouble) {
    const rescue = area.isConnected ? 'Copy your text before you leave this screen.' : `The text was: ${area.value}`;
    showError(`Your last typing was not saved. ${messageOf(trouble)} ${rescue}`);
  }

  editors.set(area, bindText(text, area, { onTrouble }));
  text.presence.set({ name: group.nameOf(group.me) }).catch(console.warn);   // others see it at her cursor
  remover.observe(document.body, { childList: true, subtree: true });
}
