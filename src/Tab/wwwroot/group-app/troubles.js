// Notices about the store, the connection and the member's access.
import relay from '../relay.js';
import { button, folded, notice } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';

/** @import { Hhs } from '../hhs.js' */
/** @import { Group } from './group.js' */

const WarningsMax = 20;

/** A removed sealer and waiting guests have their own notices, which stay for as long as they are true. */
const ShownElsewhere = /was the sealer of the space|Add or remove each of/;

/** @type {string[]} */
let warnings = [];

/** @param {string} message */
export function addWarning(message) {
  if (ShownElsewhere.test(message)) return;
  warnings = [...new Set([...warnings, message])].slice(-WarningsMax);
  redraw();
}

/** Removes the warnings by which a slow call has said what it waits for. */
export function clearWaitWarnings() {
  warnings = warnings.filter(message => !message.includes('waiting for'));
}

/**
 * The troubles that the first screen shows too.
 * @param {Hhs} hhs
 */
export async function deviceTroubles(hhs) {
  return [
    hhs.notKept && notice('This browser does not keep your data', h('p', {}, `Closing the page deletes it: ${hhs.notKept}.`)),
    await connectionTrouble(hhs),
    warnings.length > 0 && notice('Warning', warnings.map(message => h('p', {}, message)), button('Understood', () => { warnings = []; })),
  ];
}

/** @param {Group} group */
export function groupTroubles(group) {
  return [
    group.access === 'ended' && removalNotice(group),
    group.access === 'none' && notice('A manager must admit you', admissionHint(group)),
    group.access === 'read' && notice('You can only read in this group'),
    group.missing > 0 && notice('This browser’s copy is damaged', h('p', {}, 'Some changes are missing until the relay sends them again.')),
  ];
}

/** @param {Group} group */
function removalNotice(group) {
  const isStillMember = group.allMembers.some(member => member.person === group.me);
  return notice(isStillMember ? 'This device was revoked' : 'You were removed from this group',
    !isStillMember && h('p', {}, 'A manager has removed you, or has revoked your link before you joined.'),
    h('p', {}, 'You still see the group as it was then. The others may not see your last changes.'),
    isStillMember ? h('a', { href: '#welcome' }, 'Add it again with your phrase') : admissionHint(group));
}

/**
 * A manager sees no name of a guest who came by a revoked link.
 * @param {Group} group
 */
const admissionHint = group => h('small', {}, `Only a manager can admit you. Tell them that your id begins with ${group.me.slice(0, 6)}.`);

/**
 * The store also remembers the relay's earlier addresses, whose failures do not matter.
 * @param {Hhs} hhs
 */
async function connectionTrouble(hhs) {
  const peers = await hhs.peers();
  const peer = peers.find(one => one.isConnected) ?? peers.find(one => one.address.startsWith(relay)) ?? peers[0];
  if (!peer?.trouble) return null;
  if (peer.isConnected) {
    return notice('Changes are not getting through',
      h('p', {}, 'Yours stay on this device for now. Pass this on to the person who runs the site:'),
      h('small', {}, peer.trouble));
  }
  return notice('The relay cannot be reached',
    h('small', {}, 'Your changes are sent later. If your network works, reload the page.'),
    h('div.actions', {}, button('Reload', () => location.reload()), folded('Details', h('small', {}, peer.trouble))));
}
