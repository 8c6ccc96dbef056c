// The operator's link, by which the server takes a new group. Source: docs/operations/relays.md#only-your-groups.
import { notice } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { showError } from './errors.js';

/** @import { Hhs } from '../hhs.js' */
/** @import { Group } from './group.js' */

const LinkStart = '#found=';

/** The secret survives a reload of its tab, until a group is founded or moved, or the user signs out. */
const StorageKey = 'hhs-operator-secret';

const NeedsLink = 'That needs the setup link of this site. Ask the person who runs it, and open the link in this browser.';
const WrongLink = 'This setup link does not work. Ask the person who runs this site for the present one.';
const NoConnection = 'That needs a connection to the site. Check your network, and try again.';

let secret = withStorage(storage => storage.getItem(StorageKey)) ?? '';
/** @type {Promise<boolean> | undefined} */
let isAllowed;
/** @type {Hhs | undefined} */
let opened;

takeSecretFromAddress();
addEventListener('hashchange', () => {
  if (!takeSecretFromAddress()) return;
  if (opened) useOperatorLink(opened);
  redraw();
});

/** Whether this page may found a group. Without a connection it may not, and the next call asks again. */
export function mayFound() {
  return isAllowed ??= post('').catch(() => {
    isAllowed = undefined;
    return false;
  });
}

/** The text for a visitor who may not found a group. */
export function askOperator() {
  const text = secret && isAllowed ? WrongLink : 'To start a new group, ask the person who runs this site for its setup link.';
  return h('p.hint', { 'data-key': 'ask-operator' }, text);
}

/**
 * Lets this device bring groups to the server for an hour. Call it before you found, copy or move a group.
 * @param {Hhs} hhs
 */
export async function admitThisDevice(hhs) {
  await requireAdmission(hhs);
  forgetStoredSecret();
}

/**
 * If the page came by the operator's link, lets the groups of this browser onto the server. A new or emptied server needs that.
 * @param {Hhs} hhs
 */
export async function useOperatorLink(hhs) {
  if (!opened) hhs.onSignedOut(forgetStoredSecret);
  opened = hhs;
  if (!secret || (await hhs.objects().catch(() => [])).length === 0) return;
  await requireAdmission(hhs).catch(showError);
}

/**
 * Whether a peer's trouble is the server's refusal of a stranger. A guest meets it too, until she has joined.
 * @param {string | null} trouble
 */
export function isRefusal(trouble) {
  return trouble?.includes('hhs.relay.members-only') ?? false;
}

/** @param {Hhs} hhs */
export const isRefused = async hhs => (await hhs.peers()).some(peer => peer.isConnected && isRefusal(peer.trouble));

/**
 * The notice for a group that the server does not carry.
 * @param {Group} group
 */
export async function refusalNotice(group) {
  const isWaiting = group.status.troubles.some(trouble => trouble.kind === 'sealerAway');
  if (group.access === 'ended' || !isWaiting) return null;
  if (!await isRefused(group.hhs)) return null;
  return notice('The server does not carry this group',
    h('p', {}, 'Your changes wait on this device. Ask the person who runs this site for its setup link, and open it in this browser.'),
    h('small', {}, 'It is enough that one member does this.'));
}

/** @param {Hhs} hhs */
async function requireAdmission(hhs) {
  if (!await post(hhs.keyId)) throw new Error(secret ? WrongLink : NeedsLink);
}

function forgetStoredSecret() {
  withStorage(storage => storage.removeItem(StorageKey));
}

function takeSecretFromAddress() {
  if (!location.hash.startsWith(LinkStart)) return false;
  secret = location.hash.slice(LinkStart.length);
  isAllowed = undefined;
  withStorage(storage => storage.setItem(StorageKey, secret));
  history.replaceState(null, '', location.pathname + location.search);
  return true;
}

/**
 * Returns whether the server accepts the secret.
 * @param {string} device The key id to admit, or an empty string for none.
 */
async function post(device) {
  const headers = { Authorization: `Bearer ${encodeURIComponent(secret)}` };
  const response = await fetch('operator/admit', { method: 'POST', headers, body: device }).catch(() => null);
  if (!response || response.status >= 500) throw new Error(NoConnection);
  // A site without this route has a relay that anybody may use.
  const isAccepted = response.ok || response.status === 404 || response.status === 405;
  if (!isAccepted) forgetStoredSecret();
  return isAccepted;
}

/**
 * A browser that blocks site data throws at each use of the storage.
 * @template T
 * @param {(storage: Storage) => T} use
 */
function withStorage(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null;
  }
}
