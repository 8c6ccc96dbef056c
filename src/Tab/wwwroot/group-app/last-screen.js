// Stores each drawing of the app's own screens, and shows it at the next visit until the group is open.
import { storedScreen } from '../hhs.js';
import { patch } from './dom.js';
import { eraseOldDrafts } from './draft-erasure.js';
import { recoverTexts } from './draft-texts.js';
import { restoreDrafts } from './drafts.js';
import { afterDrawing } from './drawing.js';
import { outlineOf } from './outline.js';
import { hashOf, keyOf, readPage, rememberPlace } from './stored-page.js';
import { acceptForms, showUnsent } from './waiting-forms.js';

/** @import { Group } from './group.js' */
/** @import { App } from './start.js' */
/** @import { Screen } from './stored-page.js' */

const root = /** @type {HTMLElement} */ (document.getElementById('page'));

/** The user can change the tab during a drawing. Any result would then replace the first tab's stored screen, but an error leaves it. */
const otherTab = new Error('the drawing shows another tab');

/**
 * Draws the page, and stores it if it has a screen of the app.
 * @param {Group} group
 * @param {App} app
 * @param {() => Promise<HTMLElement>} draw
 * @returns {Promise<HTMLElement>}
 */
export async function drawAndStore(group, app, draw) {
  if (group.isOldFormat) return draw();
  const { id } = group.space, place = placeOf(app, id), key = keyOf(place);
  rememberPlace(place);
  let page = root;
  try {
    await group.space.storeScreen(key, async generation => {
      page = await draw();
      if (group.access === 'ended') eraseOldDrafts(id, 'ended');
      else if (generation !== null) eraseOldDrafts(id, generation);
      if (page.querySelector('main')?.dataset.key !== key) throw otherTab;
      return screenOf(page, id, key);
    });
  } catch (failure) {
    if (failure !== otherTab) throw failure;
  }
  return page;
}

/**
 * Shows the stored screen of the address, and follows the address until the first drawing.
 * @param {App} app
 * @param {string | null} groupId
 * @returns {Promise<{ whenReplaced: Promise<void> } | undefined>} The promise resolves when the live page shows.
 */
export async function showLastScreen(app, groupId) {
  const read = async () => groupId === null ? null : readPage(storedScreen, placeOf(app, groupId));
  const [first] = await Promise.all([read(), recoverTexts()]);
  if (!first && root.hasAttribute('inert')) root.querySelector('main')?.replaceChildren();   // the loader's screen has just been erased
  root.removeAttribute('inert');
  if (!first || groupId === null) return undefined;
  const live = new AbortController();

  const followAddress = async () => {
    const address = location.href, page = await read();
    if (live.signal.aborted || address !== location.href) return;
    if (page) display(page, groupId);
    else root.querySelector('main')?.replaceChildren();
  };

  acceptForms(root, groupId, live.signal);
  display(first, groupId);
  addEventListener('hashchange', followAddress, { signal: live.signal });
  /** @type {Promise<void>} */
  const whenReplaced = new Promise(resolve => afterDrawing(() => resolve(live.abort())));
  return { whenReplaced };
}

/**
 * @param {App} app
 * @param {string} group
 */
const placeOf = (app, group) => ({ store: app.name, group, firstTab: hashOf(Object.keys(app.screens)[0] ?? '') });

/**
 * @param {HTMLElement} page
 * @param {string} groupId
 */
function display(page, groupId) {
  patch(root, page);
  restoreDrafts();
  showUnsent(groupId);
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
  if (!screen) return undefined;
  const frame = [...page.children].filter(part => part.matches('header, nav')).map(part => /** @type {Element} */ (part.cloneNode(true)));
  for (const state of frame.flatMap(part => [...part.querySelectorAll('[role=status] > *, small')])) state.remove();
  const main = { tag: 'main', attributes: { 'data-key': key }, children: outlineOf(screen) };
  return { group, page: { tag: 'div', attributes: {}, children: [...frame.flatMap(outlineOf), main] } };
}
