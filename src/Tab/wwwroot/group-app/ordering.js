// Moves an item within a map that has a property of the type `order`.
import { button } from './controls.js';

/** @import { Group } from './group.js' */

/**
 * @param {Group} group
 * @param {string} map
 */
export function orderPropertyOf(group, map) {
  const { fields = {} } = JSON.parse(group.rules).maps[map] ?? {};
  return Object.keys(fields).find(name => fields[name].startsWith('order'));
}

/**
 * The buttons that move an item past its neighbours, as far as the rules allow that.
 * @param {Group} group
 * @param {string} map
 * @param {string} key
 * @param {any} item
 */
export async function moveButtons(group, map, key, item) {
  const order = orderPropertyOf(group, map);
  if (!order || !group.canWrite) return [];

  /** @param {'asc' | 'desc'} direction */
  const neighbours = async direction => [...(await group.map(map).find({ orderBy: { [order]: direction }, after: [key, item], take: 2 })).keys()];

  /**
   * @param {string} label
   * @param {string[]} before The key of the item that then follows, or none for the end.
   */
  async function move(label, before) {
    const transaction = { do: [/** @type {const} */ ([map, 'move', key, ...before])] };
    return await group.space.whyRefused(transaction) === null && button(label, () => group.space.transact(transaction));
  }

  const [above, below] = await Promise.all([neighbours('desc'), neighbours('asc')]);
  return [above.length > 0 && move('Move up', above.slice(0, 1)), below.length > 0 && move('Move down', below.slice(1))];
}
