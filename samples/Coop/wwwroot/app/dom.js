// Builds elements, and updates the page with them. A string always becomes text, never HTML.

/** @typedef {Node | string | number | false | null | undefined} Content */
/** @typedef {Content | Promise<Content> | (Content | Promise<Content>)[]} Child */

/**
 * An element. Its children may be promises, so a view can ask the store while it draws. Children that are `false` or `null` are left out.
 * @param {string} tag A name with classes, such as `p.hint`.
 * @param {Record<string, unknown>} attributes Also `onclick` and `onsubmit`. `data-key` identifies the element among its siblings.
 * @param {...Child} children
 * @returns {Promise<HTMLElement>}
 */
export async function h(tag, attributes, ...children) {
  const [name, ...classes] = tag.split('.');
  const element = document.createElement(name);
  if (classes.length > 0) element.classList.add(...classes);
  for (const [attribute, value] of Object.entries(attributes)) {
    if (typeof value === 'function') Object.assign(element, { [attribute]: value });
    else element.setAttribute(attribute, String(value));
  }
  for (const child of await Promise.all(children.flat())) {
    if (child || child === 0) element.append(child instanceof Node ? child : String(child));
  }
  return element;
}

/**
 * Makes the children of `shown` equal to those of `wanted`. Elements are reused, so a form keeps its text and focus when others write.
 * @param {Node} shown
 * @param {Node} wanted
 */
export function patch(shown, wanted) {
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

/** @param {Node} node */
const identityOf = node => node instanceof HTMLElement ? `${node.tagName} ${node.className} ${node.dataset.key}` : '';

/**
 * @param {ChildNode} old
 * @param {ChildNode} node
 */
function update(old, node) {
  if (old instanceof HTMLElement && node instanceof HTMLElement) {
    for (const { name, value } of node.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    Object.assign(old, { onclick: node.onclick, onsubmit: node.onsubmit });
    patch(old, node);
  } else if (old.nodeValue !== node.nodeValue) {
    old.nodeValue = node.nodeValue;
  }
  return old;
}
