// Turns a drawn page into JSON, and back. Only listed tags and attributes pass in either direction, and a string always becomes text.

/** @typedef {{ tag: string, attributes: Record<string, string>, children: Outline[] }} ElementOutline */
/** @typedef {string | ElementOutline} Outline */

const Tags = new Set(('a abbr article aside b blockquote br button caption code col colgroup dd del details div dl dt em fieldset figcaption figure footer form '
  + 'h1 h2 h3 h4 h5 h6 header hr i input ins label legend li main mark meter nav ol optgroup option p pre progress s section select small span strong sub '
  + 'summary sup table tbody td textarea tfoot th thead time tr u ul').split(' '));
const Attributes = new Set(('accept autocomplete checked class colspan data-drafts data-key data-list dir disabled hidden href inputmode label lang '
  + 'max maxlength min minlength multiple name pattern placeholder rel required role rows rowspan selected step style target title type value').split(' '));

/** Passing states, secrets, and buttons that do not send a form. */
const Unstored = '[data-unstored], .final, .notice, .phrase, [readonly], [type=password], [type=hidden], [type=button], button:not(form button)';
const Invitation = /hhs(:|%3A)[\w-]{20}|#(join|found)=/i;

/**
 * @param {Node} node
 * @returns {Outline[]} Empty if the node is left out.
 */
export function outlineOf(node) {
  if (node instanceof Text) return Invitation.test(node.data) ? [] : [node.data];
  if (!(node instanceof HTMLElement) || !Tags.has(node.localName) || node.matches(Unstored)) return [];
  if (node instanceof HTMLFormElement && !canWait(node)) return [];
  const attributes = [...node.attributes].filter(({ name, value }) => isAllowed(name, value) && !Invitation.test(value));
  const children = [...node.childNodes].flatMap(outlineOf);
  const isEmptyFold = node instanceof HTMLDetailsElement && children.length < 2;
  return isEmptyFold ? [] : [{ tag: node.localName, attributes: Object.fromEntries(attributes.map(({ name, value }) => [name, value])), children }];
}

/**
 * @param {Outline} outline
 * @returns {Node}
 */
export function nodeOf(outline) {
  if (typeof outline === 'string') return new Text(outline);
  const { tag, attributes, children } = outline;
  const element = document.createElement(Tags.has(tag) ? tag : 'div');
  for (const [name, value] of Object.entries(attributes)) if (isAllowed(name, value)) element.setAttribute(name, value);
  element.append(...children.map(nodeOf));
  return element;
}

/**
 * @param {string} name
 * @param {string} value
 */
function isAllowed(name, value) {
  if (name === 'href') return /^(https?:\/\/|#)/.test(value);
  return Attributes.has(name) || /^aria-[a-z]+$/.test(name);
}

/**
 * A form without an empty required field edits an item. Its stored text may be outdated, and would overwrite a newer one.
 * Only a form from `form`, which has a place for conflicts, tells when its work is done.
 * @param {HTMLFormElement} form
 */
function canWait(form) {
  const fields = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll('input[required], textarea[required]'));
  return [...fields].some(field => field.defaultValue === '') && form.querySelector('.conflicts') !== null;
}
