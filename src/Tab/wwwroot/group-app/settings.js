// The tab for the member's own name, devices and data.
import { button, Danger, folded } from './controls.js';
import { devicesCard } from './devices.js';
import { guarded, h } from './dom.js';
import { exportGroup } from './export.js';
import { filesHint } from './kept-files.js';
import { nameForm } from './names.js';
import { notificationsCard } from './notifications.js';
import { formatSetting, leaveSetting } from './owners.js';
import { storageHint } from './storage.js';
import { StoredGroups } from './stored-groups.js';

/** @import { Group } from './group.js' */

/**
 * @param {Group} group
 * @param {import('./start.js').App} app
 */
export function settings(group, app) {
  return h('section', {},
    h('article', { 'data-key': 'group' },
      group.personRow(group.me, 'you'),
      group.canWrite && folded('Change your name', nameForm(group)),
      folded('The rules', h('pre', {}, group.rules)),
      formatSetting(group),
      leaveSetting(group),
      h('a.quiet', { href: '#welcome' }, 'Open, join or found another group')),
    notificationsCard(group),
    group.access !== 'ended' && devicesCard(group),
    h('article', { 'data-key': 'data' },
      h('h2', {}, 'Your data'),
      storageHint(),
      guarded(() => filesHint(group)),
      h('p.hint', {}, 'An export has all of the group’s items, and is not encrypted. Only “Export with files” has the photos.'),
      h('div.actions', {},
        button('Export', () => exportGroup(group, app.name, { withFiles: false })),
        button('Export with files', () => exportGroup(group, app.name, { withFiles: true })),
        button('Sign out', () => signOut(group, app), Danger))));
}

/**
 * @param {Group} group
 * @param {import('./start.js').App} app
 */
async function signOut({ hhs }, app) {
  const statuses = await Promise.all((await new StoredGroups(hhs, app.name).all()).map(one => one.status()));
  // The server keeps nothing for a former member, so the library would always warn of a loss.
  if (statuses.every(({ access }) => access === 'ended')) {
    if (confirm('Delete your copy of the group from this browser? You cannot get it back.')) await hhs.signOut({ lose: true });
    return;
  }
  if (!confirm('Delete all your groups from this browser? You come back with your recovery phrase.')) return;
  await hhs.noteUse({ isSignOut: true }).catch(console.warn);   // the sign-out waits until the server has it
  try {
    await hhs.signOut();
  } catch (failure) {
    console.warn(failure);
    const isDeclined = /** @type {import('../hhs.js').HhsError} */ (failure).code === 'Declined';
    if (isDeclined && confirm(`${await riskOfSignOut(hhs)}\n\nSign out anyway?`)) await hhs.signOut({ lose: true });
    else await hhs.noteUse().catch(console.warn);
    if (!isDeclined) throw failure;
  }
}

/** @param {Group['hhs']} hhs */
async function riskOfSignOut(hhs) {
  if (await hhs.words()) return 'You may lose your data and your membership: you have not saved your recovery phrase.';
  if ((await hhs.peers()).some(peer => peer.isConnected)) return 'You may lose changes or photos: the server does not have all that this browser has.';
  return 'You are offline. Changes and photos that are not sent yet are lost, and your other devices list this one until you remove it there.';
}
