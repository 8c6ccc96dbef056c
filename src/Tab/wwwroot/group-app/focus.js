// Keeps the keyboard's place while the page changes around it.

/**
 * If the change removes or hides the focused control, the nearest remaining part of the page gets the focus.
 * If it moves the focus ring out of the window, the page scrolls after it.
 * @param {HTMLElement} root
 * @param {() => void} change
 */
export function keepingFocus(root, change) {
  const places = placesOf(document.activeElement, root);
  const wasSeen = places[0]?.matches(':focus-visible') && isInWindow(places[0]);
  change();
  const focused = places.find(takesFocus);
  if (wasSeen && focused && !isInWindow(focused)) focused.scrollIntoView({ block: 'nearest' });
}

/**
 * Focuses a control or a container, and does not scroll.
 * @param {HTMLElement} element
 */
export function takesFocus(element) {
  if (element.closest('[hidden]')) return false;
  if (element === document.activeElement) return true;
  if (element.tabIndex < 0) element.tabIndex = -1;   // a container takes the focus only with this attribute
  const [left, top] = [scrollX, scrollY];
  element.focus();
  scrollTo({ left, top, behavior: 'instant' });   // Chrome for Android lacks the option `preventScroll`
  return element === document.activeElement;
}

/**
 * An element and its ancestors. The item of a list is followed by its neighbours, because the list itself begins far above.
 * @param {Element | null} element
 * @param {HTMLElement} root
 * @returns {HTMLElement[]}
 */
function placesOf(element, root) {
  if (!(element instanceof HTMLElement) || !root.contains(element)) return [];
  const { list } = element.dataset;
  const neighbours = [element.nextElementSibling, element.previousElementSibling].filter(one => one instanceof HTMLElement);
  return [element, ...neighbours.filter(one => list && one.dataset.list === list), ...placesOf(element.parentElement, root)];
}

/** @param {HTMLElement} element */
function isInWindow(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return top < innerHeight && bottom > (element.closest('main') && document.querySelector('nav')?.offsetHeight || 0);   // the tabs cover the top
}
