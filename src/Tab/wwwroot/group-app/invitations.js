// Invitation links. The secret is behind the #, which a browser does not send to the site.
import { button, copyable } from './controls.js';
import { h } from './dom.js';

/** @import { Space } from '../hhs.js' */
/** @import { Group } from './group.js' */

const Uses = 20;
const WeekSeconds = 7 * 24 * 3600;

/** The last link that this page has made for one purpose. The store does not keep its secret. */
export class LastLink {
  url = '';
  #id = '';
  #expiresAt = 0;

  /**
   * @param {Space} space
   * @param {{ uses: number, expires: number }} options
   */
  async renew(space, options) {
    const before = await usableLinks(space);
    const invitation = await space.invite({ right: 'write', ...options });
    this.#id = (await usableLinks(space)).find(id => !before.includes(id)) ?? '';
    this.#expiresAt = Date.now() + 1000 * options.expires;
    this.url = `${location.origin}${location.pathname}#join=${invitation}`;
  }

  /** @param {Space} space */
  async state(space) {
    if (!this.url) return 'none';
    return Date.now() < this.#expiresAt && (await usableLinks(space)).includes(this.#id) ? 'usable' : 'ended';
  }
}

const link = new LastLink();

/** @param {Space} space */
const usableLinks = async space => (await space.links()).filter(one => one.used < one.uses).map(one => one.link);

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
  const state = await link.state(space);
  const isUsable = state === 'usable';
  const open = await space.links();
  const invite = () => link.renew(space, { uses: Uses, expires: WeekSeconds });

  async function revoke() {
    for (const one of await space.links()) await space.closeLink(one.link);
  }

  return h('article', { 'data-key': 'invitations' },
    h('p', {}, `A link admits up to ${Uses} people within a week. Send it like a password.`),
    isUsable && copyable('Invitation link', link.url),
    state === 'ended' && h('p.hint', {}, 'Your last link no longer works. Removing a member also revokes the link that they used.'),
    !canSend && h('p.hint', {}, 'A new link needs a working connection to the relay.'),
    // This row disappears with its button, so the card gets the focus. The Tab key then leads to the link, and not to its revocation.
    canSend && !isUsable && h('div.actions', { 'data-key': 'invite' }, button('Invite', invite, 'button')),
    open.length > 0 && h('div.actions', {}, button('Revoke all links', revoke)));
}
