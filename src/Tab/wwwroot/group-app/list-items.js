// Chooses the items of a list: a page of its query or its search, and the further items that the user must not miss.
import { listItemsAround } from './dom.js';
import { draftIdsOf, loadDraft } from './draft-storage.js';
import { writtenItems } from './edits.js';
import { isNew, newItems } from './news.js';
import { isSortedByName, matches, sorted } from './queries.js';

/** @import { Query } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @import { Entry } from './news.js' */
/** @typedef {Query<any> & { search?: string[], replies?: string }} ListQuery */
/** @typedef {{ above: Entry[], page: Entry[], below: Entry[], hasMore: boolean, length: number }} Choice The item of a removed thread is null. */

/** Only the page can sort names, so it reads this many. In a longer list, further ones come into their places as the user pages on. */
const NamesMax = 2000;
/** A page doubles while new items follow it, until it has this length. So many more can stand below it. */
const NewMax = 40;

/** @type {Map<string, Entry[]>} The results of each map's search. A thread's own list shows the replies among them. */
const results = new Map();

/**
 * @param {Group} group
 * @param {string} map
 * @param {ListQuery} listQuery
 * @param {number} length
 * @param {string} words The text to search for, if any.
 * @returns {Promise<Choice>}
 */
export async function chooseItems(group, map, listQuery, length, words) {
  const { search, replies, ...query } = listQuery;
  const where = replies && !words ? { ...query.where, [replies]: null } : query.where;
  if (group.onlyItems) {
    const page = (await read(group, map, keysIn(map, group.onlyItems))).filter(([, item]) => item && matches(item, where));
    return { above: [], page, below: [], hasMore: false, length };
  }
  const filters = search && words ? search.map(property => ({ ...where, [property]: { $contains: words } })) : [where];
  const isByName = isSortedByName(query), take = length + (isByName ? NamesMax : 1);
  const lists = await Promise.all(filters.map(filter => group.map(map).find({ ...query, where: filter, take })));
  const found = lists.length === 1 && !isByName ? [...lists[0]] : sorted([...new Map(lists.flatMap(items => [...items]))], query);
  const first = found.slice(0, length), hasMore = found.length > length;
  if (search) results.set(map, words ? first : []);
  if (words) return { above: [], page: replies ? await threadsOf(group, map, replies, first) : first, below: [], hasMore, length };

  const isNextNew = isNew(group, map, found[length]?.[1]);
  if (isNextNew && length < NewMax) return chooseItems(group, map, listQuery, 2 * length, words);
  const page = replies ? await withRemovedThreads(group, map, replies, first, hasMore) : first;
  if (!hasMore) return { above: [], page, below: [], hasMore, length };

  const offPage = (/** @type {Entry[]} */ entries) => without(entries, page).filter(([, item]) => item === null || matches(item, where));
  const news = isNextNew ? [] : offPage([...newItems(map)]).slice(0, NewMax);   // "Show more" leads to those that follow the page
  const below = sorted([...new Map([...offPage(await wantedItems(group, map)), ...news])], query);
  const answered = replies ? await threadsOf(group, map, replies, [...newItems(map)].filter(([, item]) => item[replies])) : [];
  const above = offPage(answered).filter(([, item]) => !isNew(group, map, item));
  return { above, page, below: without(below, above), hasMore, length };
}

/**
 * The keys of the items in which the user has a draft, or her caret.
 * @param {Group} group
 * @param {string} map
 */
export function keysInUse(group, map) {
  const focused = listItemsAround(document.querySelector(':is(input, textarea, select):focus') ?? null);
  return keysIn(map, [...focused, ...draftIdsOf(group.space.id).flatMap(id => loadDraft(id)?.items ?? [])]);
}

/**
 * The items that are found, in use, or just written by the user.
 * @param {Group} group
 * @param {string} map
 */
async function wantedItems(group, map) {
  const own = await read(group, map, [...keysInUse(group, map), ...keysIn(map, writtenItems())]);
  return [...results.get(map) ?? [], ...own.filter(([, item]) => item)];
}

/**
 * Replies outlast their post. A removed post stands at the time of its first reply.
 * @param {Group} group
 * @param {string} map
 * @param {string} replies
 * @param {Entry[]} threads The newest first.
 * @param {boolean} hasMore
 * @returns {Promise<Entry[]>}
 */
async function withRemovedThreads(group, map, replies, threads, hasMore) {
  const since = hasMore ? threads.at(-1)?.[1].at : -Number.MAX_SAFE_INTEGER;
  const answers = await group.map(map).find({ where: { at: { $gte: since }, [replies]: { $ne: null } }, orderBy: { at: 'desc' } });
  const times = new Map([...answers.values()].map(answer => [answer[replies], answer.at]));
  for (const [key] of threads) times.delete(key);
  const removed = (await read(group, map, [...times.keys()])).filter(([, item]) => item === null);
  const timeOf = (/** @type {Entry} */ [key, item]) => item?.at ?? times.get(key);
  return [...threads, ...removed].sort((one, other) => timeOf(other) - timeOf(one));
}

/** @type {(group: Group, map: string, replies: string, entries: Entry[]) => Promise<Entry[]>} */
const threadsOf = (group, map, replies, entries) => read(group, map, entries.map(([key, item]) => item[replies] ?? key));

/**
 * Another member may have written a text that is no valid key.
 * @type {(group: Group, map: string, keys: string[]) => Promise<Entry[]>}
 */
const read = (group, map, keys) => Promise.all([...new Set(keys)].map(async key => [key, await group.map(map).get(key).catch(() => null) ?? null]));

/** @type {(map: string, items: [map: string, key: string][]) => string[]} */
const keysIn = (map, items) => items.filter(([name]) => name === map).map(([, key]) => key);

/** @type {(entries: Entry[], others: Entry[]) => Entry[]} */
const without = (entries, others) => entries.filter(([key]) => !others.some(([other]) => other === key));
