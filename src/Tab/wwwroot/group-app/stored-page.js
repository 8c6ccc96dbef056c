// Finds the stored screen of the page's address. group-app-loader.js also runs this file, before the library and the app are loaded.
import { nodeOf } from './outline.js';

/** @typedef {{ group: string, page: import('./outline.js').Outline }} Screen */
/** @typedef {{ store: string, group: string, firstTab: string }} Place `firstTab` is the hash of the screen that an address without one shows. */

const PlaceKey = `last screen ${location.pathname}`;

/** @param {string} title The title of a tab. */
export const hashOf = title => `#${encodeURIComponent(title.toLowerCase())}`;

/** @param {Place} place */
export const keyOf = ({ firstTab }) => location.hash || firstTab;

/**
 * Returns an element whose children are the whole page. A screen that cannot be read is none.
 * @param {(store: string, key: string) => Promise<unknown>} storedScreen The library's function.
 * @param {Place} place
 */
export async function readPage(storedScreen, place) {
  try {
    const screen = /** @type {Screen | undefined} */ (await storedScreen(place.store, keyOf(place)));
    if (screen?.group !== place.group) return null;
    const page = /** @type {HTMLElement} */ (nodeOf(screen.page));
    const status = page.querySelector('header [role=status]');
    status?.replaceChildren('Updating…');
    status?.setAttribute('id', 'starting');   // it then reports a failure of the start
    return page;
  } catch (failure) {
    console.warn(failure);
    return null;
  }
}

/** @param {Place} place */
export function rememberPlace(place) {
  try {
    for (const storage of [sessionStorage, localStorage]) storage.setItem(PlaceKey, JSON.stringify(place));
  } catch {
    // The screen then shows a moment later.
  }
}

/** @returns {Place | null} That of this tab, or else of any tab. */
export function lastPlace() {
  try {
    return JSON.parse(sessionStorage.getItem(PlaceKey) ?? localStorage.getItem(PlaceKey) ?? 'null');
  } catch {
    return null;
  }
}
