// Applies a query to a few items that were read by their keys. The library's queries cannot select keys.

/** @import { Query } from '../hhs.js' */
/** @import { Entry } from './news.js' */

/** The library sorts all capitals before the small letters, and accents last. */
export const compareNames = new Intl.Collator(undefined, { numeric: true }).compare;

/** @type {Record<string, (value: any, operand: any) => boolean>} */
const Comparisons = {
  $contains: (value, operand) => String(value).toLowerCase().includes(operand.toLowerCase()),
  $gt: (value, operand) => value !== null && value > operand,
  $gte: (value, operand) => value !== null && value >= operand,
  $in: (value, operand) => operand.includes(value),
  $lt: (value, operand) => value !== null && value < operand,
  $lte: (value, operand) => value !== null && value <= operand,
  $ne: (value, operand) => value !== operand,
  $startsWith: (value, operand) => String(value).startsWith(operand),
};

/**
 * @param {object} item
 * @param {Query<any>['where']} where
 */
export function matches(item, where = {}) {
  const conditions = JSON.parse(JSON.stringify(where));   // a Date becomes its stored text
  return Object.entries(conditions).every(([path, condition]) => {
    const value = valueAt(item, path);
    if (!(condition instanceof Object)) return value === condition;
    return Object.entries(condition).every(([name, operand]) => Comparisons[name](value, operand));
  });
}

/**
 * Sorts by the first property of the query's order.
 * @param {Entry[]} entries
 * @param {Query<any>} query
 */
export function sorted(entries, query) {
  const [path, direction] = firstOrderOf(query);
  if (!path) return entries;
  const sign = direction === 'desc' ? -1 : 1, isByName = isSortedByName(query);
  return [...entries].sort((...pair) => {
    const [one, other] = pair.map(([, item]) => valueAt(item, path));
    return sign * (isByName ? compareNames(one ?? '', other ?? '') : Number(one > other) - Number(one < other));
  });
}

/** @param {Query<any>} query */
export const isSortedByName = query => /(name|title)$/i.test(firstOrderOf(query)[0]);

/** @param {Query<any>} query */
function firstOrderOf({ orderBy }) {
  const [order = ''] = [orderBy].flat();
  return typeof order === 'string' ? [order, 'asc'] : Object.entries(order)[0];
}

/** @type {(item: any, path: string) => any} */
const valueAt = (item, path) => path.split('.').reduce((part, name) => part?.[name], item) ?? null;
