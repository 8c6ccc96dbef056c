// Notices about the store and the connection. The library's own texts go to the console.
import { button, notice } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { isRefusal } from './operator.js';
import { reloadNewest } from './release.js';
import { warningText } from './sentences.js';
import { relay } from './site.js';

/** @import { Hhs } from '../hhs.js' */

/** @type {Set<string>} It is bounded, because all sentences come from one table. */
const warnings = new Set();
let isSlow = false;
/** @type {Map<string, string>} */
const logged = new Map();

/** @param {string} message A warning of the library. */
export function addWarning(message) {
  console.warn(message);
  const sentence = warningText(message);
  if (sentence) warnings.add(sentence);
  if (message.startsWith('still waiting for')) isSlow = true;
  redraw();
}

/** Ends the notice about a call that waits for the server. */
export function clearWaitWarnings() {
  isSlow = false;
}

/**
 * Writes a lasting trouble to the console, but not at each drawing.
 * @param {string} subject
 * @param {string} text
 */
export function logTrouble(subject, text) {
  if (logged.get(subject) !== text) console.warn(text);
  logged.set(subject, text);
}

/**
 * The troubles that the first screen shows too.
 * @param {Hhs} hhs
 */
export async function deviceTroubles(hhs) {
  if (!document.querySelector('[aria-busy]')) clearWaitWarnings();   // no control waits any more
  return [
    await connectionTrouble(hhs),
    isSlow && notice('The server is slow to answer', h('p', {}, 'The app keeps trying. Check your connection.')),
    warnings.size > 0 && notice('Please note', [...warnings].map(sentence => h('p', {}, sentence)), button('Understood', () => warnings.clear())),
  ];
}

/**
 * The store also remembers the relay's earlier addresses, whose failures do not matter.
 * @param {Hhs} hhs
 */
async function connectionTrouble(hhs) {
  const peers = await hhs.peers();
  const peer = peers.find(one => one.isConnected) ?? peers.find(one => one.address.startsWith(relay)) ?? peers[0];
  if (!peer?.trouble) return null;
  if (isRefusal(peer.trouble)) return null;   // each guest meets one, and refusalNotice has those that last
  logTrouble('connection', peer.trouble);
  if (/runs an older release/.test(peer.trouble)) {
    return notice('The server needs an update', h('p', {}, 'Your changes wait until then. Tell the person who runs the site.'));
  }
  if (/runs a newer release/.test(peer.trouble)) {
    return notice('This app needs an update', h('p', {}, 'Reload the page. Your changes wait, and are not lost.'), button('Reload', reloadNewest));
  }
  if (/the store refused/.test(peer.trouble)) return notice('New changes cannot arrive', h('p', {}, 'This device has no room for them. Free some space.'));
  if (peer.isConnected) {
    const cause = /no room/.test(peer.trouble) ? 'The server has no room left.' : 'The server does not take them.';
    return notice('Changes are not getting through', h('p', {}, `${cause} Yours stay on this device for now. Tell the person who runs the site.`));
  }
  return notice('The server cannot be reached',
    h('small', {}, 'Your changes are sent later. If your network works, reload the page.'),
    button('Reload', reloadNewest));
}
