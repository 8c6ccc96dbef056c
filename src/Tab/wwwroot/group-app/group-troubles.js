// Notices about the member's access and the group's troubles, each with the action that helps.
import { button, folded, irreversible, notice } from './controls.js';
import { guarded, h } from './dom.js';
import { move, mustMove } from './moving.js';
import { hasLeft, isLeaving } from './owners.js';
import { phraseForm } from './phrase.js';
import { reloadNewest } from './release.js';
import { logTrouble } from './troubles.js';

/** @import { GroupTrouble } from '../hhs.js' */
/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */

const TellOperator = 'Tell the person who runs the site.';

/** @type {Record<GroupTrouble['kind'], (group: Group, trouble: GroupTrouble) => Child>} */
const notices = {
  apart,
  behind: group => notice('The server is catching up',
    h('p', {}, 'It lacks a part of the group, and gets it back when a manager opens the app. Your changes wait, and are not lost.'),
    takeOver(group)),
  clock: () => notice('A clock is wrong',
    h('p', {}, `The time on this device differs from the server’s, which decides deadlines. Check this device’s clock. If it is right: ${TellOperator}`)),
  contested,
  doubts,
  full,
  holdingBack,
  linksClosed: () => null,   // closedLinkNotice has it
  needsUpgrade: () => null,   // upgradeNotice has it
  notAdmitted: () => notice('The group has lost your admission',
    h('p', {}, 'That can happen when it moves to a new server. The app asks again by itself. If this stays, ask a manager for a new link.')),
  sealerAway: () => null,   // the header counts the waiting changes, and the notices of the connection and of a move say why
  sealerLeft: (group, { people }) => notice('The group depends on a removed device',
    h('p', {}, `A device of ${namesOf(group, people)} still saves all changes, and could stop the group. Let the server do that.`),
    phraseForm(group, 'Move the group', words => move(group, words))),
  unknownFormat: () => notice('This app needs an update',
    h('p', {}, 'Other members use a newer version. Reload the page. If this stays, tell the person who runs the site.'),
    button('Reload', reloadNewest, 'button')),
  upgraded: () => null,   // upgradeNotice has it
  waiting: () => notice('The server is checking for lost changes',
    h('p', {}, 'It was restored or has crashed, and waits until each member has opened the app, at most three days. Nobody can join meanwhile.'),
    h('p', {}, 'Your changes wait, and are not lost. The person who runs the site can end the wait.')),
};

/** @param {Group} group */
export async function groupTroubles(group) {
  const { access, status } = group;
  if (hasLeft(group)) return leftNotice();
  if (access === 'ended') return removalNotice(group);
  // The sealer is away at each start, until the page has connected. A failed connection is logged by itself.
  for (const [index, { text }] of status.troubles.filter(({ kind }) => kind !== 'sealerAway').entries()) logTrouble(`group ${index}`, text);
  const isMoving = status.troubles.length > 0 && await mustMove(group);
  const shown = status.troubles.filter(({ kind }) => !isMoving || kind !== 'behind');
  return [
    access === 'none' && !has(group, 'notAdmitted') && notice('You are not in this group yet', h('p', {}, 'If this stays, ask a manager for a new link.')),
    access === 'read' && notice('You can only read in this group'),
    shown.map(trouble => guarded(() => notices[trouble.kind](group, trouble))),
  ];
}

function leftNotice() {
  return notice('You have left this group', h('p', {}, 'You still see it as it was then. To delete it from this browser, sign out under Settings.'));
}

/** @param {Group} group */
function removalNotice(group) {
  const isStillMember = group.members.some(member => member.person === group.me);
  return notice(isStillMember ? 'This device was removed' : 'You were removed from this group',
    h('p', {}, 'You still see the group as it was then. The others may not see your last changes.'),
    isStillMember ? h('a.quiet', { href: '#welcome' }, 'Add it again with your phrase') : h('p', {}, 'To come back, ask a manager for a new link.'));
}

/** @param {Group} group */
function holdingBack(group) {
  if (isLeaving(group)) return notice('You are leaving this group', h('p', {}, 'That is done once the server has confirmed it. New changes are not sent.'));
  return !has(group, 'doubts') && notice('Your changes wait',
    h('p', {}, 'Somebody is being removed. Your changes are sent once the server has confirmed that, so that the person cannot read them.'));
}

/** @param {Group} group */
function apart(group) {
  return notice('The server lacks changes that this device has',
    h('p', {}, 'It has gone on without them, as after a restore. Your new changes wait. If you go on with the server, you can put the missing ones back.'),
    button('Go on with the server', () => group.space.reload({ lose: true }), 'button'),
    group.isOwner && folded('Or keep this device’s version',
      h('p', {}, 'That undoes all that the others have changed since. They can put it back.'),
      goOnForm(group)));
}

/**
 * @param {Group} group
 * @param {GroupTrouble} trouble
 */
function contested(group, { people: [author, ...critics] }) {
  return notice('Your copy of the group may be wrong',
    h('p', {}, `It came from ${namesOf(group, [author])}, and does not match that of ${namesOf(group, critics)}.`),
    button('Load the newest copy', () => group.space.reload(), 'button'));
}

/**
 * @param {Group} group
 * @param {GroupTrouble} trouble
 */
function doubts(group, trouble) {
  const names = namesOf(group, trouble.people);
  const trust = () => confirm(`Share your changes with ${names}?`) && group.space.endDoubts(trouble);
  return notice('A removal was undone',
    h('p', {}, `The group lets ${names} in again. Your changes wait until a manager has repeated the removal, or you agree to share them.`),
    h('div.actions', {}, group.canManage && h('a.quiet', { href: '#members' }, 'Go to Members'), button('Share my changes', trust)));
}

/**
 * @param {Group} group
 * @param {GroupTrouble} trouble
 */
function full(group, { text }) {
  if (text.startsWith('This device')) return notice('This device is full', h('p', {}, 'The last change was not saved. Free some space.'));
  return notice('The server is full', h('p', {}, `It has no room for more. Your changes wait on this device, and are not lost. ${TellOperator}`));
}

/** @param {Group} group */
function takeOver(group) {
  return group.isOwner && folded('If this lasts',
    h('p', {}, 'Let the server go on from this device. Use the one that is most up to date: members must put back what it lacks.'),
    goOnForm(group));
}

/** @param {Group} group */
const goOnForm = group => irreversible(phraseForm(group, 'Go on from this device', words => move(group, words)));

/** @type {(group: Group, kind: GroupTrouble['kind']) => boolean} */
const has = (group, kind) => group.status.troubles.some(trouble => trouble.kind === kind);

/**
 * An id that is no person's stands for an invitation.
 * @param {Group} group
 * @param {string[]} ids
 */
function namesOf(group, ids) {
  const isPerson = (/** @type {string} */ id) => group.people.has(id) || group.roster?.people.some(one => one.person === id);
  return new Intl.ListFormat('en').format(new Set(ids.map(id => isPerson(id) ? group.nameOf(id) : 'the holders of a closed link')));
}
