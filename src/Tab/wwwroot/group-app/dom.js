// Builds elements, and updates the page with them. A string always becomes text, never HTML.
import { keepingFocus } from './focus.js';
import { messageOf } from './sentences.js';

/** @typedef {import('../group-app.js').Child} Child */

/** The user or a running action sets these attributes, so a redraw keeps them. */
const StateAttributes = ['open', 'aria-busy', 'tabindex'];

/** @type {WeakMap<Node, Record<string, unknown>>} */
const handlersOf = new WeakMap();

/**
 * An element. Its children may be promises, so a screen can ask the store while it draws.
 * Children and attributes that are `false`, `null` or `undefined` are left out. In a `section`, a child that fails leaves the others in place.
 * @param {string} tag A name with classes, such as `p.hint`.
 * @param {Record<string, unknown>} attributes Also handlers, such as `onclick`. `data-key` identifies the element among its siblings.
 * @param {...Child} children
 * @returns {Promise<HTMLElement>}
 */
export async function h(tag, attributes, ...children) {
  if (attributes?.constructor !== Object) throw new TypeError(`The attributes come before the children: write h('${tag}', {}, …).`);
  const [name, ...classes] = tag.split('.');
  const element = document.createElement(name);
  /** @type {Record<string, unknown>} */
  const handlers = {};
  for (const [attribute, value] of Object.entries(attributes)) {
    if (typeof value === 'function') handlers[attribute] = value;
    else if (isPresent(value)) element.setAttribute(attribute, String(value));
  }
  element.classList.add(...classes);
  setHandlers(element, handlers);
  const parts = name === 'section' ? children.map(guardedEach) : children;
  element.append(...await resolve(parts));
  if (isPresent(attributes.value)) showValue(element, attributes.value);
  return element;
}

/**
 * Draws a part of the page, or a notice in its place if it fails.
 * @param {() => Child} draw
 */
export async function guarded(draw) {
  try {
    return await resolve(draw());
  } catch (failure) {
    console.error(failure);
    return h('article.notice', {}, h('b', { role: 'status' }, 'This part of the page has failed'), h('p', {}, messageOf(failure)));
  }
}

/**
 * A paragraph of a member's text, in which web addresses are links.
 * @param {string} written
 */
export function text(written) {
  const parts = written.replace(/\n\s*\n/g, '\n\n').split(/(https?:\/\/[^\s<>"]*[^\s<>"'.,;:!?)])/);
  const link = (/** @type {string} */ href) => h('a', { href, target: '_blank', rel: 'noreferrer' }, href);
  return h('p.text', { dir: 'auto' }, parts.map((part, index) => index % 2 === 0 ? part : link(part)));
}

/**
 * Makes the children of `shown` equal to those of `wanted`. Elements are reused, so a form keeps its text when others write.
 * The children of an element with `data-kept` stay as they are. A wanted element with `data-unchanged` only marks the shown one as `data-stale`.
 * @param {HTMLElement} shown
 * @param {HTMLElement} wanted
 */
export function patch(shown, wanted) {
  keepingFocus(shown, () => patchChildren(shown, wanted));
}

/**
 * The items of lists that contain an element. A list's id begins with its map.
 * @param {Element | null} element
 * @returns {[map: string, key: string][]}
 */
export function listItemsAround(element) {
  const item = element?.closest('[data-list]');
  if (!(item instanceof HTMLElement)) return [];
  return [[JSON.parse(String(item.dataset.list))[0], String(item.dataset.key)], ...listItemsAround(item.parentElement)];
}

/**
 * A write can be faster than a double click. The second click would repeat it, or hit the button that has moved there.
 * @param {MouseEvent} event
 */
export const isFirstClick = event => event.detail <= 1;

/**
 * Browsers ignore the attribute `value` of these two elements. A form would then save the first option, or an empty text.
 * @param {HTMLElement} element
 * @param {unknown} value
 */
function showValue(element, value) {
  if (element instanceof HTMLTextAreaElement) element.defaultValue = String(value);
  if (!(element instanceof HTMLSelectElement)) return;
  const chosen = [value].flat().map(String);
  for (const option of element.options) option.defaultSelected = chosen.includes(option.value);
}

/** @type {(child: Child) => Child} */
const guardedEach = child => Array.isArray(child) ? child.map(guardedEach) : guarded(() => child);

/** @param {unknown} value */
const isPresent = value => value !== false && value !== null && value !== undefined;

/** @param {Node} node */
const identityOf = node => node instanceof HTMLElement ? `${node.tagName} ${node.className} ${node.dataset.key}` : '';

/**
 * @param {unknown} child
 * @returns {Promise<(Node | string)[]>}
 */
async function resolve(child) {
  const value = await child;
  if (Array.isArray(value)) return (await Promise.all(value.map(resolve))).flat();
  if (value instanceof Node) return [value];
  return isPresent(value) ? [String(value)] : [];
}

/**
 * @param {HTMLElement} element
 * @param {Record<string, unknown>} handlers
 */
function setHandlers(element, handlers) {
  for (const name of Object.keys(handlersOf.get(element) ?? {})) Object.assign(element, { [name]: null });
  Object.assign(element, handlers);
  handlersOf.set(element, handlers);
}

/**
 * @param {Node} shown
 * @param {Node} wanted
 */
function patchChildren(shown, wanted) {
  const unused = [...shown.childNodes];
  const children = [...wanted.childNodes].map(child => {
    const index = unused.findIndex(old => identityOf(old) === identityOf(child));
    return index < 0 ? child : update(unused.splice(index, 1)[0], child);
  });
  for (const old of unused) old.remove();
  for (const [index, child] of children.entries()) {
    if (shown.childNodes[index] !== child) shown.insertBefore(child, shown.childNodes[index] ?? null);
  }
}

/**
 * @param {ChildNode} old
 * @param {ChildNode} node
 */
function update(old, node) {
  if (old instanceof HTMLElement && node instanceof HTMLElement && node.hasAttribute('data-unchanged')) {
    old.toggleAttribute('data-stale', true);
  } else if (old instanceof HTMLElement && node instanceof HTMLElement) {
    for (const name of old.getAttributeNames()) {
      if (!node.hasAttribute(name) && !StateAttributes.includes(name)) old.removeAttribute(name);
    }
    for (const { name, value } of node.attributes) {
      if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    }
    setHandlers(old, handlersOf.get(node) ?? {});
    if (!node.hasAttribute('data-kept')) patchChildren(old, node);
  } else if (old.nodeValue !== node.nodeValue) {
    old.nodeValue = node.nodeValue;
  }
  return old;
}
