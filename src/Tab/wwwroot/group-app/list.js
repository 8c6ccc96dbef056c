// A map's items in pages, with a search and marks for new ones. Other members wrote them, so one item's failure must not hide the rest.
import { button, folded } from './controls.js';
import { h } from './dom.js';
import { afterDrawing, redraw } from './drawing.js';
import { farElements, unchanged } from './far-items.js';
import { takesFocus } from './focus.js';
import { chooseItems, keysInUse } from './list-items.js';
import { ClockToleranceMs, isNew } from './news.js';
import { withoutIds } from './sentences.js';

/** @import { Group } from './group.js' */
/** @import { ListQuery } from './list-items.js' */
/** @import { Entry } from './news.js' */
/** @typedef {(item: any, key: string) => Promise<HTMLElement>} Draw */

const PageSize = 10;

/** @type {Map<string, number>} The number of items to show, for each list of this screen that the user has extended. */
const lengths = new Map();

addEventListener('hashchange', () => lengths.clear());

/**
 * @param {Group} group
 * @param {string} map
 * @param {ListQuery} query
 * @param {Draw} draw
 * @param {string} [emptyText]
 * @param {string} [id] Identifies the list from one drawing to the next.
 */
export async function list(group, map, query, draw, emptyText, id = JSON.stringify([map, query])) {
  const pageSize = query.take ?? PageSize;
  const words = query.search && !group.onlyItems ? searchedText(id) : '';
  const { above, page, below, hasMore, length } = await chooseItems(group, map, query, lengths.get(id) ?? pageSize, words);
  if (page.length === 0 && !words) return emptyText ? [await h('p.empty', {}, emptyText)] : [];

  const far = length > pageSize ? farElements(id) : new Map();
  if (far.size > 0) for (const key of keysInUse(group, map)) far.delete(key);

  /** @param {Entry} entry */
  async function drawEntry([key, item]) {
    if (far.has(key)) return unchanged(far.get(key));
    const element = await drawItem(group, map, key, item, draw);
    Object.assign(element.dataset, { key, list: id });
    element.toggleAttribute('data-new', isNew(group, map, item));
    return element;
  }

  const elements = [
    query.search && searchField(id),
    page.length === 0 && h('p.empty', { role: 'status' }, 'Nothing was found.'),
    ...[...above, ...page].map(drawEntry),
    hasMore && moreButton(() => lengths.set(id, length + pageSize)),
    ...below.map(drawEntry),
  ];
  return (await Promise.all(elements)).filter(element => element instanceof HTMLElement);
}

/**
 * Rules cannot check a time. So items that are dated in the future are folded, or they would stay on top.
 * @param {Group} group
 * @param {string} map
 * @param {ListQuery} query
 * @param {Draw} draw
 * @param {string} [emptyText]
 */
export async function latest(group, map, query, draw, emptyText) {
  const limit = Date.now() + ClockToleranceMs;
  const { where, replies, take } = query;

  /**
   * @param {'$gt' | '$lte'} comparison
   * @param {ListQuery} own
   * @param {string} [text]
   */
  function part(comparison, own, text) {
    const timed = { ...own, where: { ...own.where, at: { [comparison]: limit } }, orderBy: { at: /** @type {const} */ ('desc') } };
    return list(group, map, timed, draw, text, JSON.stringify([map, query, comparison]));
  }

  const threads = { take, where: replies ? { ...where, [replies]: null } : where };
  const [future, past] = await Promise.all([part('$gt', threads), part('$lte', query, emptyText)]);
  if (future.length === 0) return past;
  const hint = h('p.hint', {}, 'The author’s clock is wrong, or yours.');
  return [await folded('Dated in the future', h('section', {}, hint, future)), ...past];
}

/**
 * @param {Group} group
 * @param {string} map
 * @param {string} key
 * @param {unknown} item
 * @param {Draw} draw
 */
async function drawItem(group, map, key, item, draw) {
  try {
    return await draw(item, key);
  } catch (failure) {
    console.error(failure);
    const removal = group.action('Remove', [[map, 'delete', key]]).catch(() => null);   // the key itself may be the fault
    return h('article', {},
      h('small', {}, 'This item cannot be shown.'),
      folded('Its contents', h('pre', {}, withoutIds(JSON.stringify(item))), removal));
  }
}

/**
 * The keyboard goes on at the first further item, and not below the last.
 * @param {() => void} extend
 */
export const moreButton = extend => button('Show more', () => {
  extend();
  const more = document.querySelector(':focus-visible'), last = more?.previousElementSibling;

  function focusNext() {
    const next = last?.nextElementSibling;
    if (next instanceof HTMLElement && takesFocus(next)) next.scrollIntoView({ block: 'nearest' });
  }

  // The next drawing may have begun before the click.
  if (last) afterDrawing(() => last.nextElementSibling === more ? afterDrawing(focusNext) : focusNext());
});

/** @param {string} id */
export function searchField(id) {
  const oninput = () => {
    lengths.delete(id);
    redraw();
  };
  return h('input.search', { type: 'search', placeholder: 'Search', 'aria-label': 'Search', 'data-key': id, oninput });
}

/**
 * The field itself has the text, so the user can begin on the stored screen.
 * @param {string} id
 */
export function searchedText(id) {
  const field = document.querySelector(`.search[data-key="${CSS.escape(id)}"]`);
  return field instanceof HTMLInputElement ? field.value.trim() : '';
}
