// Joins a group by an invitation, which can also be one to a space of the old format.
import { groupIdOf } from './invitations.js';
import { messageOf } from './sentences.js';
import { isOldFormat, isUpgraded } from './upgrade.js';

/** @import { Group, HhsError } from '../hhs.js' */
/** @import { StoredGroups } from './stored-groups.js' */
/** @import { RetiredSpace } from './upgrade.js' */

export const Incomplete = 'A part of it is missing. Copy all of it, or ask a manager for a new one.';
const Outdated = 'The group was upgraded after this link was made. Ask a manager for a new one.';

/** The link cannot admit this visitor. The message says why. */
export class LinkRefusal extends Error {}

/**
 * Resolves when this device can read the group.
 * @param {StoredGroups} groups
 * @param {string[]} invitations The readings of one link. The first that is complete counts.
 * @returns {Promise<Group>}
 */
export async function join(groups, invitations) {
  for (const invitation of invitations) {
    try {
      return await (isToGroup(invitation) ? joinGroup(groups, invitation) : joinOldSpace(groups, invitation));
    } catch (failure) {
      const { code, message } = /** @type {HhsError} */ (failure);
      if (!['InvalidOperation', 'Declined'].includes(code)) throw failure;
      if (!message.startsWith('that is no invitation')) throw new LinkRefusal(messageOf(failure));
    }
  }
  throw new LinkRefusal(Incomplete);
}

/**
 * The type's name follows the version, the id and the secret, so it ends within the first 99 bytes.
 * @param {string} invitation
 */
function isToGroup(invitation) {
  const start = invitation.slice('hhs:'.length).padEnd(132, 'A').slice(0, 132);
  return atob(start.replaceAll('-', '+').replaceAll('_', '/')).includes('hhs-actors/group_');
}

/**
 * A device that has missed an upgrade keeps its unsent writes only if it joins under the name of its old space.
 * @param {StoredGroups} groups
 * @param {string} invitation
 */
async function joinGroup(groups, invitation) {
  for (const space of await groups.all()) {
    if (space.name === null || !isOldFormat(await space.status())) continue;
    const upgraded = await groups.hhs.group(space.name, { invitation }).catch(() => null);   // the link is to another group
    if (upgraded) return upgraded;
  }
  return groups.hhs.group(await groups.nameFor(groupIdOf(invitation)), { invitation });
}

/**
 * An upgraded space still takes a guest, but its group does not. She would be left with a copy that never changes.
 * @param {StoredGroups} groups
 * @param {string} invitation
 */
async function joinOldSpace(groups, invitation) {
  const id = groupIdOf(invitation);
  const space = await groups.hhs.group(await groups.nameFor(id), { invitation });
  const group = await groups.open(id);
  if (!group) throw new Error('The group has not arrived yet. Try again.');
  if (!isUpgraded(await group.status())) return group;
  await /** @type {RetiredSpace} */ (space).drop();
  throw new LinkRefusal(Outdated);
}
