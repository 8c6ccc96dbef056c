// A browser may delete a site's data, unless it has granted persistent storage. Safari does so after a week, except for an app on the home screen.
import { h } from './dom.js';
import { redraw } from './drawing.js';

let isPersistent = false;

/** Firefox asks the user. Other browsers decide by how much the site is used, so each start asks again. */
export async function askForPersistence() {
  isPersistent = await navigator.storage?.persist?.().catch(() => false);
  redraw();
}

export function storageHint() {
  if (isIosBrowser()) {
    return [
      h('p.hint', {}, 'This browser may delete your data after a week without a visit. To prevent that, tap Share, and then Add to Home Screen.'),
      h('p.hint', {}, 'The app there starts empty, and counts as another device. Add it with your recovery phrase, and do not join again.'),
    ];
  }
  if (isPersistent) return h('p.hint', {}, 'This browser has agreed to keep your data.');
  return h('p.hint', {}, 'This browser may delete your data, and you then need your recovery phrase. Installing the app makes that less likely.');
}

/** An iPad calls itself a Mac, but no Mac has a touch screen. */
function isIosBrowser() {
  const { userAgent, maxTouchPoints } = navigator;
  const isIos = /iPhone|iPad/.test(userAgent) || (userAgent.includes('Macintosh') && maxTouchPoints > 1);
  // In an installed app, the media query can be false.
  const isInstalled = matchMedia('(display-mode: standalone)').matches || ('standalone' in navigator && navigator.standalone === true);
  return isIos && !isInstalled;
}
