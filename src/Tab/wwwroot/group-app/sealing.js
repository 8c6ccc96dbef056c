// One device, the sealer, makes changes final. An owner's recovery phrase moves that job to another device.
import { folded, notice } from './controls.js';
import { h } from './dom.js';
import { phraseForm } from './phrase.js';
import { appoint, isAlwaysOnSealer } from './sealer.js';

/** @import { Group } from './group.js' */

/** @param {Group} group */
export function sealingStatus(group) {
  return [h('span', {}, `${sealerName(group)} makes changes final `), h('span', {}, `· ${backlog(group)}`)];
}

/** @param {Group} group */
export function noSealerNotice(group) {
  if (group.sealing.isMember || group.access === 'ended') return null;
  return notice('Nothing becomes final',
    h('p', {}, 'The device that made changes final was removed. An owner must take over, while online.'),
    canTakeOver(group) && takeOverForm(group));
}

/** @param {Group} group */
export function takeOverSetting(group) {
  if (!group.sealing.isMember || !canTakeOver(group)) return null;
  return folded('Make changes final on this device',
    h('p', {}, 'Changes then become final only while this page is open.'),
    takeOverForm(group));
}

/** @param {Group} group */
function canTakeOver({ isOwner, isOnline, sealing }) {
  const isSealing = sealing.isThisDevice && sealing.isMember;
  return isOwner && isOnline && !isSealing;
}

/** @param {Group} group */
const takeOverForm = group => phraseForm(group, 'Take over', words => appoint(group, words));

/** @param {Group} group */
function sealerName(group) {
  const { person, isMember, isThisDevice } = group.sealing;
  if (!isMember) return 'No device';
  if (isThisDevice) return 'This device';
  if (person === group.me) return 'Your other device';
  const member = group.allMembers.find(one => one.person === person);
  return member && isAlwaysOnSealer(group, member) ? 'The always-on sealer' : `${group.nameOf(person)}’s device`;
}

/** @param {Group} group */
function backlog({ unsent, sealing }) {
  if (unsent > 0) return `${unsent} not sent`;
  return sealing.unsealed > 0 ? `${sealing.unsealed} not final` : 'all final';
}
