// Rules do not govern membership. The library's own rights do: managers invite and remove, and owners appoint managers.
import { button, notice } from './controls.js';
import { h } from './dom.js';
import { invitationsCard } from './invitations.js';
import { claimsToBeSealer, sealerCards } from './sealer.js';

/** @import { Member } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @import { App } from './start.js' */

const roles = { own: 'owner', manage: 'manager', write: 'member', read: 'reader' };

/** Each card asks the rules for its buttons at each drawing, so a large group is shown in pages. */
const PageSize = 50;
let shownCount = PageSize;

/**
 * @param {Group} group
 * @param {App} app
 */
export function members(group, app) {
  const late = group.lateGuests;
  const listed = new Set([...group.allMembers, ...late].map(member => member.person));
  const former = [...group.people.keys()].filter(person => !listed.has(person));
  const present = group.members.filter(member => !claimsToBeSealer(group, member));
  const ordered = [...present.filter(needsDecision), ...present.filter(member => !needsDecision(member))];
  const shown = ordered.slice(0, shownCount);
  return h('section', {},
    group.canManage && invitationsCard(group),
    late.map(({ person }) => lateCard(group, person)),
    shown.map(member => memberCard(group, app, member)),
    former.slice(0, shownCount - shown.length).map(person => formerCard(group, person)),
    present.length + former.length > shownCount && button('Show more', () => { shownCount += PageSize; }),
    sealerCards(group, person => personActions(group, app, person)));
}

/** @param {Group} group */
export function decisionNotice(group) {
  if (!group.canManage) return null;
  if (group.lateGuests.length === 0 && !group.members.some(needsDecision)) return null;
  return notice('Somebody waits for your decision',
    h('p', {}, 'Under ', h('a', { href: '#members' }, 'Members'), ', admit the people that you know, and remove the others.'));
}

/** @param {Member} member */
const needsDecision = member => member.isExtra || member.isShutOut;

/**
 * @param {Group} group
 * @param {App} app
 * @param {string} person
 */
function personActions(group, app, person) {
  return [app.memberActions?.(group, person), clearName(group, person)];
}

/**
 * @param {Group} group
 * @param {App} app
 * @param {Member} member
 */
function memberCard(group, app, { person, right, isExtra, isShutOut }) {
  const outranks = right === 'manage' ? group.isOwner : right !== 'own' && group.canManage;
  const otherRight = right === 'write' ? 'manage' : 'write';
  const details = [roles[right], person === group.me && 'you', person.slice(0, 6)].filter(Boolean).join(' · ');
  return h('article', { 'data-key': person },
    group.personRow(person, details),
    group.hasNamesake(person) && h('p.hint', {}, 'This name appears twice. One person may have joined again on a second device.'),
    isExtra && h('p.hint', {}, 'This person’s link has admitted more people than it was made for. They can already read everything.'),
    isShutOut && h('p.hint', {}, 'This person cannot read new changes until a manager admits them. It may be a removed member under a new name.'),
    h('div.actions', {},
      ...personActions(group, app, person),
      outranks && (isExtra || isShutOut) && button('Admit', () => group.space.addMember(person)),
      outranks && group.isOwner && button(`Make ${roles[otherRight]}`, () => group.space.setMemberRight(person, otherRight)),
      outranks && button('Remove', () => remove(group, person))));
}

/**
 * @param {Group} group
 * @param {string} person
 */
function lateCard(group, person) {
  return h('article', { 'data-key': person },
    group.personRow(person, `came by a revoked link · ${person.slice(0, 6)}`),
    h('div.actions', {},
      button('Admit', () => admit(group, person)),
      button('Turn away', () => group.space.removeMember(person))));
}

/**
 * @param {Group} group
 * @param {string} person
 */
function formerCard(group, person) {
  return h('article', { 'data-key': person },
    group.personRow(person, 'former member'),
    h('div.actions', {}, clearName(group, person), group.canManage && button('Admit again', () => admit(group, person))));
}

/**
 * @param {Group} group
 * @param {string} person
 */
function clearName(group, person) {
  return person !== group.me && group.people.has(person) && group.action('Clear the name', [['People', 'delete', person]]);
}

/**
 * @param {Group} group
 * @param {string} person
 */
async function admit(group, person) {
  if (confirm(`Admit ${group.nameOf(person)}? They can then read everything.`)) await group.space.addMember(person, 'write');
}

/**
 * @param {Group} group
 * @param {string} person
 */
async function remove(group, person) {
  const sealerWarning = person === group.sealing.person ? ' Nothing becomes final then, until an owner takes over.' : '';
  if (!confirm(`Remove ${group.nameOf(person)}? Their changes that have not arrived here are lost.${sealerWarning}`)) return;
  await group.catchUp();
  await group.space.removeMember(person);
}
