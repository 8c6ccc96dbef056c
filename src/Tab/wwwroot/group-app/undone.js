// One notice for all that was saved, and that the group has lost by going back to an earlier state.
import { button, dangerButton, notice } from './controls.js';
import { guarded, h } from './dom.js';
import { nameOf, propertyText, textsOf, wordsOf } from './summary.js';

/** @import { Account } from '../hhs.js' */
/** @import { Group, Operation } from './group.js' */

const Right = /the (?:removal of (?<removed>\S+)|right of (?<person>\S+) to (?<right>\w+))\.$/;
const Roles = /** @type {Record<string, string>} */ ({ read: 'could only read', write: 'was a member', manage: 'was a manager', own: 'was an owner' });

/**
 * @param {Group} group
 * @param {Account[]} entries
 */
export async function undoneNotice(group, entries) {
  if (entries.length === 0) return null;
  async function dismissAll() {
    for (const { entry } of entries) await group.space.dismiss(entry);
  }
  return notice('The group has lost some changes',
    h('p', {}, 'They were saved, but then the group went back to an earlier state. Put back the ones that you still want.'),
    entries.map(entry => guarded(() => row(group, entry))),
    entries.length > 1 && dangerButton('Dismiss all', dismissAll, 'Give up all of these for good?'));
}

/**
 * @param {Group} group
 * @param {Account} work
 */
async function row(group, work) {
  const [operation] = /** @type {Operation[]} */ (work.do ?? []);
  const isAllowed = operation ? await group.allows([operation]).catch(() => false) : work.action === 'rules' && group.isOwner;
  return h('article', { 'data-key': work.entry },
    operation ? await itemTexts(group, operation) : h('p', {}, h('b', {}, sentenceOf(group, work))),
    operation && !isAllowed && h('p.hint', {}, 'You cannot put this back, but the member who made the change may be able to.'),
    h('div.actions', {},
      isAllowed && button(operation?.[1] === 'delete' ? 'Remove again' : 'Put back', () => group.space.retry(work.entry), 'button'),
      dangerButton('Dismiss', () => group.space.dismiss(work.entry), 'Give this change up for good?')));
}

/**
 * The present version shows too, because putting the lost one back replaces it.
 * @param {Group} group
 * @param {Operation} operation
 */
async function itemTexts(group, [map, , key, lost]) {
  const present = /** @type {Record<string, unknown> | undefined} */ (await group.space.map(map).get(key).catch(() => undefined));
  const name = nameOf({ ...present, ...lost });
  const subject = name ? `“${name}”` : `An entry in ${wordsOf(map)}`;
  const quotes = (/** @type {object} */ item) => textsOf(group, item).filter(text => text !== name).map(text => h('p.text.quote', { dir: 'auto' }, text));
  if (!lost) return h('p', {}, h('b', {}, `${subject} was not there, and now it is`));
  if (!present) return [h('p', {}, h('b', {}, `${subject} is gone`)), quotes(lost)];
  const changed = Object.keys({ ...present, ...lost }).filter(property => JSON.stringify(present[property]) !== JSON.stringify(valueOf(lost, property)));
  const version = (/** @type {object} */ item) => changed.map(property => h('p.text.quote', { dir: 'auto' }, propertyText(group, map, item, property)));
  if (changed.length === 0) return h('p', {}, h('b', {}, `${subject} may count too few`));
  return [h('p', {}, h('b', {}, `${subject} was different`)), version(lost), h('p.hint', {}, 'Now it says:'), version(present)];
}

/** @type {(item: object, property: string) => unknown} */
const valueOf = (item, property) => /** @type {Record<string, unknown>} */ (item)[property];

/**
 * @param {Group} group
 * @param {Account} work
 */
function sentenceOf(group, { action, reason }) {
  if (action === 'rules') return 'The rules were different';
  const { removed, person, right } = Right.exec(reason)?.groups ?? {};
  if (removed) return `${group.nameOf(removed)} was removed`;
  if (person) return `${group.nameOf(person)} ${Roles[right]}. A manager can repeat that under Members`;
  return reason.includes('an erasure') ? 'Erased entries may be back. An owner must erase them again' : 'Further changes are lost, which this device cannot show';
}
