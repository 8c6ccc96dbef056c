// The page's side of a group's stored screens. They are entries of the results file, which the worker erases before the group forgets.
import { storesToErase } from './erasing.js';
import { readResults } from './stored-results.js';

const ScreenBytesMax = 256 << 10;

/**
 * @param {string} store
 * @param {string} key
 */
export async function storedScreen(store, key) {
  const entry = (await readResults(store))?.entries.find(one => one.key === entryKeyOf(key));
  const isSigningOut = storesToErase().includes(store);
  return entry && !isSigningOut ? JSON.parse(entry.json) : undefined;
}

/**
 * The screen only saves time, so a failure to store it is none of the page.
 * @param {import('./link.js').Link} link
 * @param {string} group
 * @param {string} key
 * @param {(generation: number | null) => unknown} draw
 */
export async function storeScreen(link, group, key, draw) {
  const generation = await link.call('results.generation', { group }).catch(() => null);
  const json = JSON.stringify(await draw(generation));
  if (generation === null) return;
  const fits = new TextEncoder().encode(json).length <= ScreenBytesMax;
  link.call('results.saveScreen', { group, generation, key: entryKeyOf(key), json: fits ? json : undefined }).catch(() => {});
}

/** @param {string} key */
const entryKeyOf = key => `\tscreen ${key}`;
