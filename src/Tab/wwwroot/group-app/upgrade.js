// The button by which an owner turns a space of the old format into a group, and what the members see meanwhile.
import { button, notice } from './controls.js';
import { h } from './dom.js';
import { OldSpace } from './old-space.js';
import { relay } from './site.js';

/** @import { Group } from './group.js' */

let isPostponed = false;

/** @param {Group} group */
export function upgradeNotice(group) {
  const { space } = group;
  if (!(space instanceof OldSpace) || group.access === 'ended') return null;
  if (space.isUpgraded) {
    return notice('The group is being upgraded',
      h('p', {}, 'You can write again in a moment, when this device has followed. If this notice stays while you are online, ask a manager for a new link.'));
  }
  const { name } = space;   // the library upgrades by name, and a space has none after an interrupted join
  if (!group.isOwner || name === null || isPostponed) return null;
  const upgrade = () => group.hhs.upgrade(name, { sealer: relay });
  return notice('Upgrade this group',
    h('p', {}, 'Changes are then saved at once, even while your page is closed. Members can get notifications, and you can hand the group over.'),
    h('p.hint', {}, 'All members and items stay, and the members’ devices follow by themselves. Invitation links stop working. You cannot go back.'),
    h('div.actions', {},
      group.isOnline ? button('Upgrade', upgrade, 'button') : h('small', {}, 'Upgrading needs a connection.'),
      button('Not now', () => { isPostponed = true; })));
}
