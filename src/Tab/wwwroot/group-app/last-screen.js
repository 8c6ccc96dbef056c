// Stores each drawing of the app's own screens, and shows it at the next visit until the group is open.
import { storedScreen } from '../hhs.js';
import { patch } from './dom.js';
import { eraseOldDrafts } from './draft-erasure.js';
import { restoreDrafts } from './drafts.js';
import { afterDrawing } from './drawing.js';
import { nodeOf, outlineOf } from './outline.js';
import { WaitingForms } from './waiting-forms.js';

/** @import { Group } from './group.js' */
/** @import { Outline } from './outline.js' */
/** @import { App } from './start.js' */
/** @typedef {{ group: string, page: Outline }} Screen */

const Updating = 'Updating…';
const root = /** @type {HTMLElement} */ (document.getElementById('page'));

/**
 * Draws the page, and stores it if it has a screen of the app.
 * @param {Group} group
 * @param {App} app
 * @param {() => Promise<HTMLElement>} draw
 * @returns {Promise<HTMLElement>}
 */
export async function drawAndStore(group, app, draw) {
  if (group.isOldFormat) return draw();
  const key = keyOf(app), { id } = group.space;
  let page = root;
  await group.space.storeScreen(key, async generation => {
    page = await draw();
    if (group.access === 'ended') eraseOldDrafts(id, 'ended');
    else if (generation !== null) eraseOldDrafts(id, generation);
    return screenOf(page, id, key);
  });
  return page;
}

/**
 * Shows the stored screen of the address, and follows the address until the first drawing.
 * @param {App} app
 * @param {string} groupId
 */
export async function showLastScreen(app, groupId) {
  const first = await read(app, groupId);
  if (!first) return;
  const live = new AbortController(), waiting = new WaitingForms(root, live.signal);
  let shownAddress = location.href, nextAddress = '';

  async function followAddress() {
    if (waiting.hasAny) {
      // The waiting form needs its own screen.
      nextAddress = location.href;
      return history.replaceState(null, '', shownAddress);
    }
    const address = location.href, page = await read(app, groupId);
    if (live.signal.aborted || address !== location.href) return;
    if (waiting.hasAny) return followAddress();
    shownAddress = address;
    if (page) display(page);
    else root.querySelector('main')?.replaceChildren();
  }

  display(first);
  addEventListener('hashchange', followAddress, { signal: live.signal });
  afterDrawing(() => {
    live.abort();
    const isSent = waiting.send();
    if (isSent && nextAddress) location.replace(nextAddress);   // another screen would hide the error
  });
}

/** @param {App} app */
const keyOf = app => location.hash || `#${encodeURIComponent(Object.keys(app.screens)[0]?.toLowerCase())}`;

/**
 * A screen that cannot be read is none.
 * @param {App} app
 * @param {string} groupId
 */
async function read(app, groupId) {
  try {
    const screen = /** @type {Screen | undefined} */ (await storedScreen(app.name, keyOf(app)));
    return screen?.group === groupId ? /** @type {HTMLElement} */ (nodeOf(screen.page)) : null;
  } catch (failure) {
    console.warn(failure);
    return null;
  }
}

/** @param {HTMLElement} page */
function display(page) {
  const status = page.querySelector('header [role=status]');
  status?.replaceChildren(Updating);
  status?.setAttribute('id', 'starting');   // it then reports a failure of the start
  patch(root, page);
  restoreDrafts();
}

/**
 * Takes the frame and the app's own screen. Notices, Members and Settings can have the recovery phrase or an invitation.
 * @param {HTMLElement} page
 * @param {string} group
 * @param {string} key
 * @returns {Screen | undefined}
 */
function screenOf(page, group, key) {
  const screen = page.querySelector('main > [data-drafts]');
  if (screen?.parentElement?.dataset.key !== key) return undefined;
  const frame = [...page.children].filter(part => part.matches('header, nav')).map(part => /** @type {Element} */ (part.cloneNode(true)));
  for (const state of frame.flatMap(part => [...part.querySelectorAll('[role=status] > *, small')])) state.remove();
  return { group, page: ['div', {}, [...frame.flatMap(outlineOf), ['main', { 'data-key': key }, outlineOf(screen)]]] };
}
