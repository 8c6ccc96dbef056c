// Handing the group over, and leaving it. A change of the owners needs an owner's recovery phrase, so a stolen phone cannot make one.
import { button, Danger, folded, irreversible } from './controls.js';
import { h } from './dom.js';
import { readNote, writeNote } from './notes.js';
import { phraseForm } from './phrase.js';
import { closeQuestion, questionCard } from './question.js';

/** @import { Group } from './group.js' */

const Asked = 'asked';

/** @param {Group} group */
export function secondOwnerAdvice(group) {
  return isOnlyOwner(group) && group.members.length > 1 && h('article', { 'data-key': 'second owner' },
    h('h2', {}, 'Choose a second owner'),
    h('p.hint', {}, 'Only an owner can change the rules, erase a person, or move to a new server. With a second one, the group does not depend on you.'));
}

/** @type {import('./question.js').Question} */
export function promotionQuestion(group, person) {
  return questionCard(`Make ${group.nameOf(person)} an owner?`, 'Cancel',
    h('p', {}, 'An owner can do all that you can, even remove you. Make sure that they have saved their recovery phrase.'),
    h('p.hint', {}, 'To hand the group over, leave it afterwards, under Settings.'),
    phraseForm(group, 'Yes, make an owner', words => setRight(group, person, 'own', words)));
}

/** @type {import('./question.js').Question} */
export function demotionQuestion(group, person) {
  return questionCard(`Make the owner ${group.nameOf(person)} a manager?`, 'Cancel',
    h('p', {}, 'A manager invites and removes members. You can then also remove them from the group.'),
    phraseForm(group, 'Yes, make a manager', words => setRight(group, person, 'manage', words)));
}

/** @param {Group} group */
export function formatSetting(group) {
  return group.isOwner && !group.isOldFormat && group.status.format < 2 && folded('Update the group’s format',
    h('p', {}, 'The new format has deadlines, shared texts, ordered lists and exact amounts. All entries stay. You cannot undo this.'),
    irreversible(phraseForm(group, 'Update the format', words => group.requireServer().then(() => group.space.raiseFormat({ words })))));
}

/** @param {Group} group */
export function leaveSetting(group) {
  if (group.isOldFormat || group.access === 'ended' || group.access === 'none') return null;
  if (isOnlyOwner(group)) {
    return folded('Leave the group',
      h('p', {}, 'You are the only owner. First make another member an owner, under ', h('a', { href: '#members' }, 'Members'), '.'));
  }
  return folded('Leave the group',
    h('p', {}, 'You leave with all your devices, and need a new link to come back. Your name and your entries stay, unless you ask an owner to erase them.'),
    group.isOwner ? irreversible(phraseForm(group, 'Leave', words => leave(group, words))) : button('Leave', () => leave(group), Danger));
}

/**
 * Whether the member has left by herself, in this browser. It forgets that once she has joined again.
 * @param {Group} group
 */
export function hasLeft(group) {
  const note = readNote(group, 'left'), hasEnded = group.access === 'ended';
  if (note === Asked && hasEnded) writeNote(group, 'left', true);
  if (note === true && !hasEnded) writeNote(group, 'left', null);
  return note !== null && hasEnded;
}

/** @param {Group} group */
export const isLeaving = group => readNote(group, 'left') === Asked;

/** @param {Group} group */
const isOnlyOwner = group => group.isOwner && !group.isOldFormat && group.members.filter(member => member.right === 'own').length === 1;

/**
 * @param {Group} group
 * @param {string} person
 * @param {'manage' | 'own'} right
 * @param {string} words
 */
async function setRight(group, person, right, words) {
  await group.requireServer();
  await group.space.setRight(person, right, { words });
  closeQuestion();
}

/**
 * @param {Group} group
 * @param {string} [words]
 */
async function leave(group, words) {
  await group.requireServer();
  const { unsealed } = await group.space.status();
  if (!confirm(`Leave the group?${unsealed > 0 ? ' Your changes that are not saved yet may be lost.' : ''}`)) return;
  writeNote(group, 'left', Asked);   // first, because the request stays queued if the connection ends
  try {
    await group.space.remove(group.me, { words });
  } catch (failure) {
    if (/** @type {import('../hhs.js').HhsError} */ (failure).code !== 'TimedOut') writeNote(group, 'left', null);
    throw failure;
  }
}
