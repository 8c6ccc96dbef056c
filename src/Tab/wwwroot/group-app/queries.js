// Applies a query to a few items that were read by their keys. The library's queries cannot select keys.

/** @import { Query } from '../hhs.js' */
/** @import { Entry } from './news.js' */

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
export function sorted(entries, { orderBy }) {
  const [order] = [orderBy].flat();
  if (!order) return entries;
  const [path, direction] = typeof order === 'string' ? [order, 'asc'] : Object.entries(order)[0];
  const sign = direction === 'desc' ? -1 : 1;
  return [...entries].sort((...pair) => {
    const [one, other] = pair.map(([, item]) => valueAt(item, path));
    return sign * (Number(one > other) - Number(one < other));
  });
}

/** @type {(item: any, path: string) => any} */
const valueAt = (item, path) => path.split('.').reduce((part, name) => part?.[name], item) ?? null;
