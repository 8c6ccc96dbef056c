// A site that is deployed anew has another relay, with another key. The group waits until an owner has made that relay its sealer.
import { notice } from './controls.js';
import { h } from './dom.js';
import { admitThisDevice, isRefused, mayFound, refusalNotice } from './operator.js';
import { phraseForm } from './phrase.js';
import { relay } from './site.js';

/** @import { Group } from './group.js' */

const CheckMs = 5000;

/** The address of the site's relay. It can change while the page is open. */
let siteRelay = relay;
let checkedAt = -Infinity;

/** @param {Group} group */
export async function moveNotice(group) {
  if (!await mustMove(group)) return refusalNotice(group);
  const title = 'The group has a new server';
  if (!group.isOwner) {
    const owners = group.members.filter(member => member.right === 'own').map(member => group.nameOf(member.person));
    return notice(title,
      h('p', {}, `An owner must move the group there: ask ${owners.join(' or ')} to open the app.`),
      h('p', {}, 'Your changes wait until then, and are not lost.'));
  }
  const needsLink = await isRefused(group.hhs) && !await mayFound();
  return notice(title,
    h('p', {}, 'All changes wait until an owner moves the group there. Do that on the device that you have used last.'),
    needsLink
      ? h('p', {}, 'First ask the person who runs the site for its setup link, and open that in this browser.')
      : [h('p.hint', {}, 'If you did not expect this, first ask the person who runs the site.'), moveForm(group)]);
}

/** @param {Group} group */
const moveForm = group => phraseForm(group, 'Move the group', words => move(group, words));

/**
 * Only a connected relay counts, because a page that the browser has kept may still name the former one.
 * @param {Group} group
 */
export async function mustMove({ hhs, status, access, isOldFormat, isOnline }) {
  if (isOldFormat || access === 'ended' || (isOnline && keyOf(siteRelay) === status.sealer)) return false;
  const peers = await hhs.peers();
  const isConnected = (/** @type {string} */ key) => peers.some(peer => peer.isConnected && keyOf(peer.address) === key);
  if (!isOnline && peers.some(peer => peer.trouble)) findNewRelay(hhs).catch(console.warn);
  return isConnected(keyOf(siteRelay)) && !isConnected(status.sealer);
}

/**
 * Makes the site's relay the sealer. That also ends a trouble of the present one.
 * @param {Group} group
 * @param {string} words
 */
export async function move(group, words) {
  const { hhs, space } = group;
  await group.requireServer();
  try {
    await admitThisDevice(hhs);
  } catch (failure) {
    // An owner needs no setup link if the server carries the group already.
    if (await isRefused(hhs)) throw failure;
  }
  await space.takeOver({ sealer: siteRelay, words });
}

/** @param {string} address */
const keyOf = address => address.split('@')[0];

/**
 * The query keeps the service worker from answering with its copy.
 * @param {import('../hhs.js').Hhs} hhs
 */
async function findNewRelay(hhs) {
  if (performance.now() - checkedAt < CheckMs) return;
  checkedAt = performance.now();
  const script = await fetch('relay.js?now', { cache: 'no-store' }).then(response => response.text(), () => '');
  const address = script.match(/[\w+/]{43}=@wss?:\/\/[^'"]+/)?.[0];
  if (!address || address === siteRelay) return;
  siteRelay = address;
  await hhs.connect(address);
}
