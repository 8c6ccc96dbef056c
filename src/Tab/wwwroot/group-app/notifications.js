// The switch for notifications, and the group that a click on one opens.
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { hideError, showError } from './errors.js';
import { title } from './site.js';
import { lastGroupId } from './stored-groups.js';

/** @import { NotificationState } from '../group.js' */
/** @import { Group } from './group.js' */

/** @type {Record<NotificationState, string>} */
const Hints = {
  on: 'This device tells you when somebody else has written. The notification does not say who or what.',
  off: 'Get a notification on this device when somebody else has written. It does not say who or what.',
  offline: 'You can turn this on when you are online.',
  denied: 'Notifications are blocked for this app. Allow them in the settings of your browser or phone, and come back here.',
  needsHomeScreen: 'On an iPhone or iPad, only the app on the Home Screen gets notifications. Tap Share, and then Add to Home Screen. '
    + 'Open the app there, and enter your recovery phrase.',
  unsupported: 'This browser cannot show notifications. A private window usually cannot either.',
  notOffered: 'This group’s server sends no notifications.',
  unlisted: 'This group’s server cannot send notifications to this browser. Try another browser.',
};
const AddressStart = '#group=';

/** @type {NotificationState | undefined} The last known state. Drawing does not wait for the server. */
let state;
let requestedReads = 0;
/** @type {boolean | undefined} The position of the switch while a change is under way. */
let wanted;

/** @param {Group} group */
export function notificationsCard(group) {
  if (group.isOldFormat || group.access === 'ended') return false;
  readState(group);
  const isOn = wanted ?? state === 'on';
  const onclick = () => { if (wanted === undefined) change(group, !isOn); };
  const isUsable = state === 'on' || state === 'off';
  return h('article', { 'data-key': 'notifications' },
    h('h2', {}, 'Notifications'),
    h('button.switch', { type: 'button', role: 'switch', 'aria-checked': String(isOn), disabled: !isUsable && '', onclick }, 'Notify me of news'),
    h('p.hint', { role: 'status' }, wanted === undefined && state ? Hints[state] : 'One moment…'));
}

/**
 * Makes the group of a clicked notification the one that this tab opens. Call it before the start reads the address.
 * @param {string} appName
 */
export function followNotifications(appName) {
  /**
   * Returns true if that is another group than the present one.
   * @param {string} hash
   */
  function choose(hash) {
    const id = new URLSearchParams(hash.slice(1)).get('group');
    const last = lastGroupId(appName);
    if (!id || !last || id === last) return false;
    sessionStorage.setItem(appName, id);
    return true;
  }

  if (location.hash.startsWith(AddressStart)) {
    choose(location.hash);
    history.replaceState(null, '', location.pathname);
  }
  navigator.serviceWorker?.addEventListener('message', ({ data }) => {
    if (data?.notificationClicked && choose(new URL(data.notificationClicked).hash)) location.reload();
  });
}

/** @param {Group} group */
async function readState(group) {
  if (++requestedReads > 1) return;
  const before = state;
  state = await group.space.notifications().catch(() => /** @type {const} */ ('off'));
  const mayBeOutdated = requestedReads > 1;
  requestedReads = 0;
  if (state !== before) redraw();
  else if (mayBeOutdated) await readState(group);
}

/**
 * @param {Group} group
 * @param {boolean} isOn
 */
async function change({ space }, isOn) {
  wanted = isOn;
  hideError();
  redraw();
  try {
    if (isOn) state = await space.notify({ title, url: `${location.pathname}${AddressStart}${encodeURIComponent(space.id)}` });
    else state = await space.stopNotifying().then(() => 'off');
  } catch (failure) {
    console.warn(failure);
    showError(new Error('This browser has not reached its notification service. Check that its settings allow push messages, and try again.'));
  }
  wanted = undefined;
  redraw();
}
