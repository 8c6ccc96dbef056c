/** @import { Group, Operation } from './group.js' */

/**
 * Rules do not judge an unchanged item, so they allow such a transaction to every member.
 * @param {Group} group
 * @param {readonly Operation[]} operations
 */
export async function changesAnything(group, operations) {
  for (const operation of operations) {
    if (await changesItem(group, operation)) return true;
  }
  return false;
}

/**
 * @param {Group} group
 * @param {Operation} operation
 */
async function changesItem(group, [map, action, key, value]) {
  if (action === 'increment') return Object.values(value).some(amount => amount !== 0);
  const before = await group.map(map).get(key);
  if (action === 'delete') return Boolean(before);
  return !isEqual(before, action === 'update' ? { ...before, ...value } : value);
}

/**
 * The warning for the deletion of a map's items, if they have a shared text.
 * @param {Group} group
 * @param {string} map
 */
export function lossOfTyping({ rules }, map) {
  const types = Object.values(JSON.parse(rules).maps[map]?.fields ?? {});
  return types.some(type => type.startsWith('text')) ? ' All that members have typed there goes too.' : '';
}

/**
 * A property that is `null` equals a missing one, as in the store.
 * @param {any} one
 * @param {any} other
 * @returns {boolean}
 */
export function isEqual(one, other) {
  const areObjects = one instanceof Object && other instanceof Object;
  if (!areObjects) return (one ?? null) === (other ?? null);
  return Object.keys({ ...one, ...other }).every(name => isEqual(one[name], other[name]));
}
