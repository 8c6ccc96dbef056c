// A long list does not draw its items again while they are far from the screen. It does so when the user scrolls near them.
import { redraw } from './drawing.js';

/** In heights of the screen. The observer's margin is smaller, so an item that it reports is drawn. */
const FarScreens = 2;

const observer = new IntersectionObserver(entries => {
  if (!entries.some(entry => entry.isIntersecting)) return;
  observer.disconnect();
  redraw();
}, { rootMargin: '100% 0px' });

addEventListener('hashchange', () => observer.disconnect());

/**
 * The shown elements of a list that are far from the screen, by their keys.
 * @param {string} listId
 */
export function farElements(listId) {
  const shown = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(`[data-list="${CSS.escape(listId)}"]:not([data-unchanged])`));
  return new Map([...shown].filter(isFar).map(element => [element.dataset.key, element]));
}

/**
 * Stands for a shown element in a drawing, which then leaves that element as it is.
 * @param {HTMLElement} element
 */
export function unchanged(element) {
  observer.observe(element);
  const copy = /** @type {HTMLElement} */ (element.cloneNode());
  for (const name of ['data-unchanged', 'data-unstored']) copy.setAttribute(name, '');
  return copy;
}

/** @param {HTMLElement} element */
function isFar(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom < -FarScreens * innerHeight || top > (1 + FarScreens) * innerHeight;
}
