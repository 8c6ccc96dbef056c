// Finds the items that others have added since the user last had their screen open.
// A note has the times of a map's newest items that she has seen, and all older ones count as seen.
// One time would not do, because an item that was written offline arrives late.
import { readNote, writeNote } from './notes.js';

/** @import { Group } from './group.js' */
/** @typedef {[key: string, item: any]} Entry */

const NotedTimes = 50;
const CountMax = 99;
/** A list seeks out so many new items. It marks further ones when the user pages to them. */
const SoughtMax = 1000;
export const ClockToleranceMs = 10 * 60_000;

/** @type {{ screen: string, maps: Map<string, { seen: number[], items: Map<string, any> }> }} The marks stay until the user opens another screen. */
let marked = { screen: '', maps: new Map() };

/**
 * The new items of a map on the open screen.
 * @param {string} map
 * @returns {Map<string, any>}
 */
export const newItems = map => marked.maps.get(map)?.items ?? new Map();

/**
 * @param {Group} group
 * @param {string} map
 * @param {any} item
 */
export function isNew(group, map, item) {
  const seen = marked.maps.get(map)?.seen;
  return Boolean(seen && item && isUnseen(group, seen, item));
}

/**
 * Call it before each drawing. The page also works without news.
 * @param {Group} group
 * @param {Record<string, string>} maps By the titles of their screens.
 * @param {string} openScreen
 * @returns {Promise<Record<string, number | string>>} The number of new items of each other screen.
 */
export async function readNews(group, maps, openScreen) {
  if (marked.screen !== openScreen) marked = { screen: openScreen, maps: new Map() };
  const counts = Object.entries(maps).map(async ([screen, map]) => [screen, await readMap(group, map, screen === openScreen).catch(console.error)]);
  return Object.fromEntries(await Promise.all(counts));
}

/**
 * Nothing is new at the first visit.
 * @param {Group} group
 * @param {string} map
 * @param {boolean} isOpen
 */
async function readMap(group, map, isOpen) {
  /** @type {(where: object, take: number) => Promise<Entry[]>} */
  const newest = async (where, take) => [...await group.map(map).find({ where, orderBy: { at: 'desc' }, take })];

  const recent = await newest({ at: { $lte: Date.now() + ClockToleranceMs } }, NotedTimes);
  const times = recent.map(([, { at }]) => at), noted = readNote(group, `seen ${map}`);
  if (!noted || (isOpen && !document.hidden && noted.join() !== times.join())) writeNote(group, `seen ${map}`, times);

  const seen = marked.maps.get(map)?.seen ?? noted ?? times;
  const gap = { $gt: oldestOf(seen), $lte: oldestOf(times) };
  const older = gap.$gt < gap.$lte ? await newest({ at: gap, by: { $ne: group.me } }, NotedTimes + (isOpen ? SoughtMax : CountMax + 1)) : [];
  const items = new Map([...recent, ...older].filter(([, item]) => isUnseen(group, seen, item)));
  if (!isOpen) return items.size > CountMax ? `${CountMax}+` : items.size;
  marked.maps.set(map, { seen, items });
  return 0;
}

/** @param {number[]} times */
const oldestOf = times => times[NotedTimes - 1] ?? Number.MIN_SAFE_INTEGER;

/** @type {(group: Group, seen: number[], item: { by: string, at: number }) => boolean} */
const isUnseen = ({ me }, seen, { by, at }) => by !== me && at > oldestOf(seen) && at <= Date.now() + ClockToleranceMs && !seen.includes(at);
