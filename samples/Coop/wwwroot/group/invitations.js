// Invitation links. The secret is behind the #, which a browser does not send to the site.
import { button, copyable } from './controls.js';
import { h } from './dom.js';

/** @import { Group } from './group.js' */

const Uses = 20;
const WeekSeconds = 7 * 24 * 3600;

/** @type {{ id?: string, url: string, expiresAt: number } | null} The link that this page has made. */
let made = null;

/** @param {string} invitation */
export const linkTo = invitation => `${location.origin}${location.pathname}#join=${invitation}`;

/**
 * Mail programs break long links into lines, and some escape the colon.
 * @param {string} link
 */
export function invitationIn(link) {
  const code = link.replace(/\s/g, '').match(/(?:^|#join=)hhs(?::|%3A)([\w-]+)/i)?.[1];
  return code ? `hhs:${code}` : null;
}

/**
 * The id of an invitation's group, which is in the 32 bytes after the version.
 * @param {string} invitation
 */
export function groupIdOf(invitation) {
  const start = invitation.slice('hhs:'.length).padEnd(44, 'A').slice(0, 44);
  return btoa(atob(start.replaceAll('-', '+').replaceAll('_', '/')).slice(1));
}

/** @param {Group} group */
export async function invitationsCard({ space, canSend }) {
  const link = made;
  const open = await openLinks();
  const isUsable = link?.id !== undefined && open.includes(link.id) && Date.now() < link.expiresAt;

  async function openLinks() {
    return (await space.links()).map(one => one.link);
  }

  async function invite() {
    const before = await openLinks();
    const invitation = await space.invite({ right: 'write', uses: Uses, expires: WeekSeconds });
    const id = (await openLinks()).find(one => !before.includes(one));
    made = { id, url: linkTo(invitation), expiresAt: Date.now() + 1000 * WeekSeconds };
  }

  async function revoke() {
    for (const id of await openLinks()) await space.closeLink(id);
  }

  return h('article', { 'data-key': 'invitations' },
    h('p', {}, `A link admits up to ${Uses} people within a week. Send it like a password.`),
    isUsable && copyable('Invitation link', link.url),
    link && !isUsable && h('p.hint', {}, 'Your last link no longer works. Removing a member also revokes the link that they used.'),
    !canSend && h('p.hint', {}, 'A new link needs a working connection to the relay.'),
    h('div.actions', {},
      canSend && !isUsable && button('Invite', invite, 'button'),
      open.length > 0 && button('Revoke all links', revoke)));
}
