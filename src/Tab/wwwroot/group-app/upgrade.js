// A space with rules opens as a read-only group. An owner upgrades it, and any member can copy it.
import { button, folded, notice } from './controls.js';
import { h } from './dom.js';
import { admitThisDevice } from './operator.js';
import { relay } from './site.js';

/** @import { Group as LibraryGroup, GroupStatus } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @import { StoredGroups } from './stored-groups.js' */
/** @typedef {LibraryGroup & { successors(): Promise<string[]>, drop(): Promise<unknown> }} RetiredSpace */

/** No event reports an upgrade. */
const PollMs = 2000;

/** @type {(status: GroupStatus) => boolean} */
export const isUpgraded = status => status.troubles.some(({ kind }) => kind === 'upgraded');

/** @type {(status: GroupStatus) => boolean} */
export const isOldFormat = status => isUpgraded(status) || status.troubles.some(({ kind }) => kind === 'needsUpgrade');

/**
 * Waits until this device has followed the upgrade of a space.
 * @param {StoredGroups} groups
 * @param {LibraryGroup} space
 * @param {() => void} onUpgraded Is called when an owner has upgraded it.
 * @returns {Promise<LibraryGroup>} The group that replaces it.
 */
export async function whenFollowed(groups, space, onUpgraded) {
  while (!isUpgraded(await space.status())) await pause();
  onUpgraded();
  for (;;) {
    const group = await groups.open(space.id);
    if (group && group.id !== space.id) return group;
    await pause();
  }
}

/** @param {Group} group */
export function upgradeNotice(group) {
  if (!group.isOldFormat || group.access === 'ended') return null;
  if (isUpgraded(group.status)) {
    return notice('The group is being upgraded',
      h('p', {}, 'You can write again in a moment, when this device has followed. If this notice stays while you are online, ask a manager for a new link.'));
  }
  return group.isOwner ? noticeForOwner(group) : noticeForMember(group);
}

/** @param {Group} group */
function noticeForOwner(group) {
  const { name } = group.space;   // the library upgrades by name, and a space has none after an interrupted join
  const upgrade = () => name !== null && group.hhs.upgrade(name, { sealer: relay });
  return notice('Upgrade this group',
    h('p', {}, 'It has an old format, so nobody can write until you have upgraded it.'),
    h('p.hint', {}, 'All members and items stay, and the members’ devices follow by themselves. Invitation links stop working. You cannot go back.'),
    h('div.actions', {}, group.isOnline ? name !== null && button('Upgrade', upgrade, 'button') : h('small', {}, 'Upgrading needs a connection.')));
}

/** @param {Group} group */
function noticeForMember(group) {
  const { name } = group.space;
  return notice('This group is read-only',
    h('p', {}, 'It has an old format. Ask an owner to open the app, and to press Upgrade.'),
    name !== null && folded('If no owner is left',
      h('p', {}, 'Make a copy with all items. You own the copy, and invite the others to it.'),
      group.isOnline ? button('Make a copy', () => copy(group, name), 'button') : h('small', {}, 'Copying needs a connection.')));
}

/**
 * @param {Group} group
 * @param {string} name
 */
async function copy({ hhs, stored }, name) {
  await admitThisDevice(hhs);
  stored.remember(await hhs.copyGroup(name, await stored.freeName(), { sealer: relay }));
  location.reload();
}

const pause = () => new Promise(resolve => setTimeout(resolve, PollMs));
