// Invitation links. The secret is behind the #, which a browser does not send to the site.
import { button, copyable, dangerButton, notice } from './controls.js';
import { dayOf } from './days.js';
import { h } from './dom.js';
import { readNote, writeNote } from './notes.js';

/** @import { GroupRoster } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @typedef {GroupRoster['invitations'][number]} Invitation */
/** @typedef {Pick<Invitation, 'link' | 'openedBy' | 'used'> & { expiresAt?: number | null }} OpenLink */

/** The most that the library allows. */
const Uses = 1000;
const Days = 30;

/** Of a pasted message with a link. */
const WordsMax = 500;

/** The last link that this page has made. Nothing stores its secret. */
let made = { id: '', url: '' };

/**
 * Mail programs break long links into lines, and some escape the colon.
 * @param {string} link
 */
export function invitationIn(link) {
  const code = link.replace(/\s/g, '').match(/(?:^|#join=)hhs(?::|%3A)([\w-]+)/i)?.[1];
  return code ? `hhs:${code}` : null;
}

/**
 * A text with spaces does not tell where its link ends, and the words after it begin. So this returns each possible invitation, the longest first.
 * @param {string} text
 */
export function invitationsIn(text) {
  const words = text.split(/\s+/, WordsMax);
  const invitations = words.map((_, index) => invitationIn(words.slice(0, index + 1).join('')));
  return [...new Set(invitations.filter(invitation => invitation !== null))].reverse();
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
export async function invitationsCard(group) {
  const open = await openLinks(group);
  const isUsable = open.some(one => one.link === made.id);

  async function closeAll() {
    await group.requireServer();
    for (const one of await openLinks(group)) await group.space.closeLink(one.link);
  }

  return h('article', { 'data-key': 'invitations' },
    h('p', {}, `A link admits up to ${Uses.toLocaleString('en')} people within ${Days} days. Send it like a password.`),
    isUsable && copyable('Invitation link', made.url),
    open.map(one => h('p.hint', { 'data-key': one.link }, describe(group, one))),
    !isUsable && open.length > 0 && h('p.hint', {}, 'A link is shown only once. If you no longer have it, make another.'),
    !group.canSend && h('p.hint', {}, 'A new link needs a working connection to the server.'),
    // This row disappears with its button, so the card gets the focus. The Tab key then leads to the link, and not to its closing.
    group.canSend && !isUsable && h('div.actions', { 'data-key': 'invite' }, button('Invite', () => invite(group), 'button')),
    open.length > 0 && h('div.actions', {}, dangerButton('Close all links', closeAll, 'Close all links? Guests who have not joined yet need a new one.')));
}

/**
 * Tells each manager that the link has closed by itself, until one of them has made a new one.
 * @param {Group} group
 */
export function closedLinkNotice(group) {
  const newest = group.roster?.invitations.at(-1);
  const reason = group.canManage && newest && whyClosed(group, newest);
  if (!reason || readNote(group, 'closed link') === `${newest.link} ${reason}`) return null;

  async function renew() {
    await invite(group);
    location.hash = '#members';
  }

  return notice('The invitation link has closed',
    h('p', {}, `${reason} Guests who have not joined yet need a new link.`),
    h('div.actions', {},
      group.canSend && button('Get a new link', renew, 'button'),
      button('We need none', () => writeNote(group, 'closed link', `${newest.link} ${reason}`))));
}

/**
 * Whether a person's removal would close a link, because she may have seen it. Without a roster, any open link may be hers.
 * @param {Group} group
 * @param {string} person
 */
export async function knowsOpenLink(group, person) {
  const known = group.roster?.people.find(one => one.person === person)?.invitations;
  return (await openLinks(group)).some(one => known?.includes(one.link) ?? true);
}

/**
 * @param {Group} group
 * @param {Invitation} newest
 */
function whyClosed({ status }, newest) {
  if (status.troubles.some(trouble => trouble.kind === 'linksClosed')) return 'Somebody who knew it has left, or has lost a right or a device.';
  if (newest.state === 'usedUp') return 'It has admitted all the people that it was made for.';
  return newest.state === 'expired' && 'It has expired.';
}

/**
 * @param {Group} group
 * @returns {Promise<OpenLink[]>}
 */
const openLinks = async group => group.roster?.invitations.filter(one => one.state === 'open') ?? group.space.links();

/**
 * @param {Group} group
 * @param {OpenLink} link
 */
function describe(group, { openedBy, used, expiresAt }) {
  const whose = openedBy === group.me ? 'Your link' : `The link of ${group.nameOf(openedBy)}`;
  return `${whose} is open${expiresAt ? ` until ${dayOf(expiresAt)}` : ''}. People who have joined by it: ${used}.`;
}

/** @param {Group} group */
async function invite({ space, me }) {
  const before = (await space.links()).map(one => one.link);
  const invitation = await space.invite({ right: 'write', uses: Uses, expires: Days * 24 * 3600 });
  const id = (await space.links()).find(one => one.openedBy === me && !before.includes(one.link))?.link ?? '';
  made = { id, url: `${location.origin}${location.pathname}#join=${invitation}` };
}
