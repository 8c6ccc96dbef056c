// Who has changed an item, and when. The history is read only while its fold is open.
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { isEqual } from './operations.js';
import { orderPropertyOf } from './ordering.js';
import { propertyText, textsOf, timeText } from './summary.js';

/** @import { FinalWrite } from '../hhs.js' */
/** @import { Group } from './group.js' */

/** @type {Set<string>} */
const opened = new Set();

addEventListener('hashchange', () => opened.clear());

/**
 * @param {Group} group
 * @param {string} map
 * @param {string} key
 */
export async function itemHistory(group, map, key) {
  const id = `${map} ${key}`;

  /** @param {Event} event */
  function ontoggle({ target }) {
    if (/** @type {HTMLDetailsElement} */ (target).open) opened.add(id);
    else opened.delete(id);
    redraw();
  }

  const writes = opened.has(id) && /** @type {FinalWrite[]} */ (await group.space.map(map).history(key));
  return h('details', { 'data-key': 'History', ontoggle },
    h('summary', {}, 'History'),
    writes && h('section', {}, writes.map(write => row(group, map, key, write)), writes.length === 0 && h('small', {}, 'No change is saved yet.')));
}

/**
 * @param {Group} group
 * @param {string} map
 * @param {string} key
 * @param {FinalWrite} write
 */
function row(group, map, key, { author, time, changes }) {
  const { before, after } = changes.find(change => change.map === map && change.key === key) ?? {};
  const order = orderPropertyOf(group, map);
  const changed = Object.keys({ ...before, ...after }).filter(name => !isEqual(before?.[name], after?.[name]));

  /** @param {string} name */
  function textsAfter(name) {
    if (!after || name === order || name === 'by') return [];
    if (before) return [propertyText(group, map, after, name)];
    // A byline's time repeats that of the addition.
    const isFigure = name !== 'at' && ['number', 'boolean'].includes(typeof after[name]);
    return isFigure ? [propertyText(group, map, after, name)] : textsOf(group, { [name]: after[name] });
  }

  const when = time && timeText(time);
  const verb = changed.length > 0 && changed.every(name => name === order) ? 'moved' : verbOf(before, after);
  return h('div.message', {},
    author ? group.personRow(author, [verb, when].filter(Boolean).join(' · ')) : h('small', {}, 'Earlier changes are no longer known.'),
    changed.flatMap(textsAfter).map(text => h('p.text.quote', { dir: 'auto' }, text)));
}

/**
 * @param {unknown} before
 * @param {unknown} after
 */
function verbOf(before, after) {
  if (before) return after ? 'changed' : 'removed';
  return after ? 'added' : 'erased the history';
}
