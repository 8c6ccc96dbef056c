// Opens the store and the group, and draws the page again after each change.
import { open } from '../hhs.js';
import { deleteDrafts } from './draft-texts.js';
import { afterDrawing, redraw, show } from './drawing.js';
import { showError, showStartStatus } from './errors.js';
import { Group } from './group.js';
import { drawAndStore, showLastScreen } from './last-screen.js';
import { deleteNotes } from './notes.js';
import { followNotifications } from './notifications.js';
import { page } from './page.js';
import { keepRelease } from './release.js';
import { deliverSubmissions, sendSubmissions } from './sending.js';
import { relay, title } from './site.js';
import { askForPersistence } from './storage.js';
import { StoredGroups } from './stored-groups.js';
import { addWarning } from './troubles.js';
import { showUnsent } from './waiting-forms.js';
import { enter, expectedGroupId, isWelcomeAddress } from './welcome.js';

/** @import { Child } from './dom.js' */
/** @import { Operation } from './group.js' */
/** @import { Description } from './review.js' */

/**
 * @typedef {object} App
 * @property {string} name The name of the browser's store. Do not change it later, because a new name starts empty.
 * @property {string} title
 * @property {string} [about] A text for the first screen.
 * @property {Record<string, (group: Group) => Child>} screens The tabs, by their titles. Each is called again after each change.
 * @property {Record<string, string>} [news] The map whose new items a screen counts and marks, by the screen's title.
 * @property {(group: Group, person: string) => Child} [memberActions] More contents for a member's card.
 * @property {(group: Group, first: Operation) => Promise<Description>} [describe] Describes a rolled-back transaction.
 * @property {(group: Group, map: string, key: string, item: any) => Operation[] | undefined | Promise<Operation[] | undefined>} [deleteItem]
 * @property {(group: Group) => Promise<unknown>} [upkeep] Runs before each drawing, and may write.
 */

/** Some states have no event, such as the expiry of a link. */
const RefreshMs = 30_000;

/**
 * Runs the app. It needs `rules.json` beside the page, with the map `People`.
 * @param {Omit<App, 'title'>} app
 */
export function start(app) {
  run({ ...app, title }).catch(failure => {
    showStartStatus('The app cannot start.');
    showError(failure);
  });
}

/** @param {App} app */
async function run(app) {
  followNotifications(app.name);
  const stored = await showLastScreen(app, expectedGroupId(app.name));   // first, because the runtime's start would delay it
  addEventListener('hashchange', redraw);
  addEventListener('focus', redraw);   // another tab may have joined, or deleted the phrase
  document.addEventListener('visibilitychange', () => document.hidden || redraw());
  setInterval(() => document.hidden || redraw(), RefreshMs);

  // The runtime has one thread, so the sync would delay the first live screen. Only an unsent submission comes before that.
  let startSync = () => {};
  const opening = openStore(app.name, stored && new Promise(resolve => stored.whenReplaced.then(startSync = resolve)));
  const space = await enter(opening, app);
  const hhs = await opening;
  const group = new Group(new StoredGroups(hhs, app.name), space);
  const view = () => draw(group, app);
  addEventListener('hashchange', () => {
    if (isWelcomeAddress()) return location.reload();
    scrollTo(0, 0);
    show(view);
  });
  if (stored) await deliverSubmissions(group, app, startSync);
  show(view);
  askForPersistence();
  await group.follow(redraw);
}

/**
 * @param {Group} group
 * @param {App} app
 */
async function draw(group, app) {
  await sendSubmissions(group, app);
  afterDrawing(() => showUnsent(group.space.id));
  return drawAndStore(group, app, () => group.refresh().then(() => page(group, app)));
}

/**
 * @param {string} store
 * @param {Promise<void>} [syncAfter]
 */
async function openStore(store, syncAfter) {
  const hhs = await open({
    store,
    peers: [relay],
    syncAfter,
    fetchMax: 0,   // until keepFiles knows the member's right
    onLoading: part => showStartStatus(`Starting… ${Math.round(100 * part)}%`),
  });
  keepRelease().catch(failure => addWarning(`This page may not open offline: ${failure}`));
  hhs.onCleared(() => location.reload());
  hhs.onSignedOut(() => {
    deleteDrafts();
    deleteNotes();
    location.replace(location.pathname);
  });
  hhs.objects().then(objects => objects.length > 0 || deleteDrafts(), console.warn);   // the page may have ended during a sign-out
  hhs.onWarning(addWarning);
  hhs.onPeers(redraw);
  return hhs;
}
