// Rules do not govern membership. The library's own rights do: managers invite and remove, and owners appoint managers and owners.
import { button, Danger, folded } from './controls.js';
import { dayOf } from './days.js';
import { guarded, h } from './dom.js';
import { namelessPeople } from './erased-people.js';
import { deletionQuestion, erasureQuestion } from './erasure.js';
import { invitationsCard, knowsOpenLink } from './invitations.js';
import { moreButton, searchedText, searchField } from './list.js';
import { demotionQuestion, promotionQuestion, secondOwnerAdvice } from './owners.js';
import { compareNames } from './queries.js';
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
  const words = searchedText('members').toLowerCase();
  const isFound = (/** @type {string} */ person) => group.nameOf(person).toLowerCase().includes(words);
  const present = new Set(group.members.map(member => member.person));
  const former = [...group.people.keys()].filter(person => !present.has(person) && isFound(person));
  former.sort((one, other) => compareNames(group.nameOf(one), group.nameOf(other)));
  const found = group.members.filter(member => isFound(member.person)), shown = found.slice(0, shownCount);
  return h('section', {},
    group.canManage && [openQuestion(group, app), invitationsCard(group)],
    secondOwnerAdvice(group),
    (group.people.size > 1 || words !== '') && searchField('members'),
    found.length + former.length === 0 && h('p.empty', { role: 'status' }, 'Nobody was found.'),
    shown.map(member => memberCard(group, app, member)),
    former.slice(0, shownCount - shown.length).map(person => formerCard(group, person)),
    found.length + former.length > shownCount && moreButton(showMore),
    canErase(group) && !words && namelessFold(group, app));
}

const showMore = () => { shownCount += PageSize; };

/**
 * @param {Group} group
 * @param {App} app
 */
async function namelessFold(group, app) {
  const nameless = await namelessPeople(group, app);
  const cards = nameless.slice(0, shownCount).map(({ person, kept }) => formerCard(group, person, kept));
  return cards.length > 0 && folded('Former members without a name', h('section', {}, cards, nameless.length > shownCount && moreButton(showMore)));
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
 * @param {number} [kept] The number of her entries that have outlasted her erasure.
 */
function formerCard(group, person, kept) {
  return h('article', { 'data-key': person },
    group.personRow(person, [kept ? `erased, except for entries: ${kept}` : 'former member', admissionOf(group, person)].filter(Boolean).join(' · ')),
    h('div.actions', {},
      clearName(group, person),
      group.canManage && !kept && button('Delete their entries', () => ask(deletionQuestion, person), Danger),
      canErase(group) && button(kept ? 'Erase the rest' : 'Erase', () => ask(erasureQuestion, person), Danger)));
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
