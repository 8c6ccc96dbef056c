// Tells from the group's own data who is erased, so that all owners' devices agree.
// A former member is erased once the group has forgotten her name, and she has no entries that an owner could delete.
import { readNote, writeNote } from './notes.js';
import { allItems, belongsTo, deletionOf } from './own-items.js';

/** @import { Group } from './group.js' */
/** @import { Item } from './own-items.js' */
/** @import { App } from './start.js' */

/** @type {Map<string, number>} Reading all items is slow, so a screen counts a person's entries once. */
const keptCounts = new Map();

export const readErasedAgain = () => keptCounts.clear();

addEventListener('hashchange', readErasedAgain);

/**
 * The former members without a name who are not erased, the newest first. `kept` counts the entries of one whose name is forgotten.
 * @param {Group} group
 * @param {App} app
 */
export async function namelessPeople(group, app) {
  const named = new Set([...group.members.map(member => member.person), ...group.people.keys()]);
  const nameless = group.roster?.people.map(({ person }) => person).filter(person => !named.has(person)).reverse() ?? [];
  const uncounted = (await forgottenAmong(group, nameless)).filter(person => !keptCounts.has(person));
  const items = uncounted.length > 0 ? await allItems(group) : [];
  for (const person of uncounted) keptCounts.set(person, await countDeletable(group, app, items.filter(belongsTo(person))));
  return nameless.map(person => ({ person, kept: keptCounts.get(person) })).filter(({ kept }) => kept !== 0);
}

/**
 * A history takes a search of the group's past, so a note has the earlier results.
 * @param {Group} group
 * @param {string[]} people
 */
async function forgottenAmong(group, people) {
  const noted = readNote(group, 'forgotten') ?? [], forgotten = [];
  for (const person of people) {
    if (noted.includes(person) || (await group.space.map('People').history(person)).length === 0) forgotten.push(person);
  }
  if (forgotten.join() !== noted.join()) writeNote(group, 'forgotten', forgotten);
  return forgotten;
}

/**
 * @param {Group} group
 * @param {App} app
 * @param {Item[]} items
 */
async function countDeletable(group, app, items) {
  const verdicts = items.map(async item => {
    const operations = await deletionOf(group, app, item);
    return operations.length > 0 && group.allows(operations).catch(() => false);   // the key itself may be the fault
  });
  return (await Promise.all(verdicts)).filter(Boolean).length;
}
