// A map's items in pages. Other members wrote them, so one item's failure must not hide the rest.
import { button, folded } from './controls.js';
import { h } from './dom.js';
import { withoutIds } from './sentences.js';

/** @import { Query } from '../hhs.js' */
/** @import { Group } from './group.js' */

const PageSize = 10;
const ClockToleranceMs = 10 * 60_000;

/** @type {Map<string, number>} The number of items to show, for each list that the user has extended. */
const lengths = new Map();

/**
 * @param {Group} group
 * @param {string} map
 * @param {Query<any>} query
 * @param {(item: any, key: string) => Promise<HTMLElement>} draw
 * @param {string} [emptyText]
 * @param {string} [id] Identifies the list from one drawing to the next.
 */
export async function list(group, map, query, draw, emptyText, id = JSON.stringify([map, query])) {
  const pageSize = query.take ?? PageSize;
  const length = lengths.get(id) ?? pageSize;
  const items = [...await group.map(map).find({ ...query, take: length + 1 })];
  if (items.length === 0) return emptyText ? [await h('p.empty', {}, emptyText)] : [];

  /** @param {[string, unknown]} entry */
  async function drawItem([key, item]) {
    try {
      const element = await draw(item, key);
      element.dataset.key = key;
      return element;
    } catch (failure) {
      console.error(failure);
      const removal = group.action('Remove', [[map, 'delete', key]]).catch(() => null);   // the key itself may be the fault
      return h('article', { 'data-key': key },
        h('small', {}, 'This item cannot be shown.'),
        folded('Its contents', h('pre', {}, withoutIds(JSON.stringify(item))), removal));
    }
  }

  const elements = await Promise.all(items.slice(0, length).map(drawItem));
  if (items.length > length) elements.push(await button('Show more', () => lengths.set(id, length + pageSize)));
  return elements;
}

/**
 * Rules cannot check a time. So items that are dated in the future are folded, or they would stay on top.
 * @param {Group} group
 * @param {string} map
 * @param {Query<any>} query
 * @param {(item: any, key: string) => Promise<HTMLElement>} draw
 * @param {string} [emptyText]
 */
export async function latest(group, map, query, draw, emptyText) {
  const limit = Date.now() + ClockToleranceMs;

  /**
   * @param {'$gt' | '$lte'} comparison
   * @param {string} [text]
   */
  function part(comparison, text) {
    const where = { ...query.where, at: { [comparison]: limit } };
    return list(group, map, { ...query, where, orderBy: { at: 'desc' } }, draw, text, JSON.stringify([map, query, comparison]));
  }

  const [future, past] = await Promise.all([part('$gt'), part('$lte', emptyText)]);
  if (future.length === 0) return past;
  const hint = h('p.hint', {}, 'The author’s clock is wrong, or yours.');
  return [await folded('Dated in the future', h('section', {}, hint, future)), ...past];
}
