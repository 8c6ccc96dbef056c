// Rules do not govern membership. The library's own rights do: managers invite and remove, and owners appoint managers and owners.
import { button, Danger, folded } from './controls.js';
import { dayOf } from './days.js';
import { guarded, h } from './dom.js';
import { deletionQuestion, erasureQuestion } from './erasure.js';
import { invitationsCard, knowsOpenLink } from './invitations.js';
import { readNote } from './notes.js';
import { demotionQuestion, promotionQuestion, secondOwnerAdvice } from './owners.js';
import { ask, openQuestion } from './question.js';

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
  const present = new Set(group.members.map(member => member.person));
  const former = [...group.people.keys()].filter(person => !present.has(person));
  const shown = group.members.slice(0, shownCount);
  const admitted = canErase(group) ? group.roster?.people.map(({ person }) => person) ?? [] : [];
  const erased = new Set(readNote(group, 'erased'));
  const nameless = admitted.filter(person => !present.has(person) && !group.people.has(person) && !erased.has(person)).reverse();
  return h('section', {},
    group.canManage && [openQuestion(group, app), invitationsCard(group)],
    secondOwnerAdvice(group),
    shown.map(member => memberCard(group, app, member)),
    former.slice(0, shownCount - shown.length).map(person => formerCard(group, person)),
    nameless.length > 0 && folded('Former members without a name', h('section', {}, nameless.slice(0, shownCount).map(person => formerCard(group, person)))),
    Math.max(present.size + former.length, nameless.length) > shownCount && button('Show more', () => { shownCount += PageSize; }));
}

/** @param {Group} group */
const canErase = group => group.isOwner && !group.isOldFormat;

/**
 * @param {Group} group
 * @param {App} app
 * @param {Group['members'][number]} member
 */
function memberCard(group, app, { person, right }) {
  const outranks = right === 'manage' ? group.isOwner : right !== 'own' && group.canManage;
  const otherRight = right === 'write' ? 'manage' : 'write';
  const changesOwners = group.isOwner && !group.isOldFormat && person !== group.me;
  const changeRight = () => group.requireServer().then(() => group.space.setRight(person, otherRight));
  return h('article', { 'data-key': person },
    group.personRow(person, [roles[right], person === group.me && 'you', admissionOf(group, person)].filter(Boolean).join(' · ')),
    group.hasNamesake(person) && h('p.hint', {}, 'This name appears twice. One person may have joined again, or somebody has taken another’s name.'),
    h('div.actions', {},
      guarded(() => app.memberActions?.(group, person)),
      clearName(group, person),
      outranks && group.isOwner && button(`Make ${roles[otherRight]}`, changeRight),
      changesOwners && right !== 'own' && button('Make owner', () => ask(promotionQuestion, person)),
      changesOwners && right === 'own' && button('Make manager', () => ask(demotionQuestion, person)),
      outranks && button('Remove', () => remove(group, person), Danger),
      outranks && canErase(group) && button('Erase', () => ask(erasureQuestion, person), Danger)));
}

/**
 * @param {Group} group
 * @param {string} person
 */
function formerCard(group, person) {
  return h('article', { 'data-key': person },
    group.personRow(person, ['former member', admissionOf(group, person)].filter(Boolean).join(' · ')),
    h('div.actions', {},
      clearName(group, person),
      group.canManage && button('Delete their entries', () => ask(deletionQuestion, person), Danger),
      canErase(group) && button('Erase', () => ask(erasureQuestion, person), Danger)));
}

/**
 * @param {Group} group
 * @param {string} person
 */
function admissionOf({ roster }, person) {
  const index = roster?.people.findIndex(one => one.person === person) ?? -1;
  const joinedAt = roster?.people[index]?.joinedAt;
  return index >= 0 && `no. ${index + 1}${joinedAt ? ` · since ${dayOf(joinedAt)}` : ''}`;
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
async function remove(group, person) {
  await group.requireServer();
  const closing = await knowsOpenLink(group, person) ? '\n\nThis also closes the invitation link. Guests who have not joined yet need a new one.' : '';
  if (!confirm(`Remove ${group.nameOf(person)}? They keep what they have read, but see nothing new.${closing}`)) return;
  await group.catchUp();
  await group.space.remove(person);
  ask(deletionQuestion, person);
}
