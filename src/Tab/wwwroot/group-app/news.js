// Finds the items that others have added since the user last had their screen open.
// A note has the times of a map's newest items that she has seen. One time would not do, because an item that was written offline arrives late.
import { readNote, writeNote } from './notes.js';

/** @import { Group } from './group.js' */
/** @typedef {[key: string, item: any]} Entry */

/** Only so many of a map's newest items can be new. */
const RecentMax = 50;
export const ClockToleranceMs = 10 * 60_000;

/** @type {{ screen: string, maps: Map<string, Map<string, any>> }} The items that stay marked until the user opens another screen. */
let marked = { screen: '', maps: new Map() };

/**
 * The new items of a map on the open screen.
 * @param {string} map
 * @returns {Map<string, any>}
 */
export const newItems = map => marked.maps.get(map) ?? new Map();

/**
 * Call it before each drawing.
 * @param {Group} group
 * @param {Record<string, string>} maps By the titles of their screens.
 * @param {string} openScreen
 * @returns {Promise<Record<string, number>>} The number of new items of each other screen.
 */
export async function readNews(group, maps, openScreen) {
  if (marked.screen !== openScreen) marked = { screen: openScreen, maps: new Map() };
  const counts = Object.entries(maps).map(async ([screen, map]) => {
    const recent = await recentItems(group, map);
    if (!recent) return [screen, 0];
    const unseen = unseenAmong(group, map, recent, screen === openScreen && !document.hidden);
    if (screen !== openScreen) return [screen, unseen.length];
    marked.maps.set(map, new Map(recent.filter(entry => unseen.includes(entry) || newItems(map).has(entry[0]))));
    return [screen, 0];
  });
  return Object.fromEntries(await Promise.all(counts));
}

/**
 * @param {Group} group
 * @param {string} map
 * @returns {Promise<Entry[] | null>} Null if the map cannot be read. The page also works without news.
 */
async function recentItems(group, map) {
  try {
    return [...await group.map(map).find({ where: { at: { $lte: Date.now() + ClockToleranceMs } }, orderBy: { at: 'desc' }, take: RecentMax })];
  } catch (failure) {
    console.error(failure);
    return null;
  }
}

/**
 * Nothing is new at the first visit.
 * @param {Group} group
 * @param {string} map
 * @param {Entry[]} recent
 * @param {boolean} isSeenNow
 */
function unseenAmong(group, map, recent, isSeenNow) {
  /** @type {number[] | null} */
  const seen = readNote(group, `seen ${map}`);
  const times = recent.map(([, { at }]) => at);
  if (seen === null || (isSeenNow && seen.join() !== times.join())) writeNote(group, `seen ${map}`, times);
  if (seen === null) return [];
  const oldest = seen[RecentMax - 1] ?? -Infinity;
  return recent.filter(([, { by, at }]) => by !== group.me && at > oldest && !seen.includes(at));
}
