// Erases a person: removes her, deletes her name and her items, and makes the server and all devices forget them.
// Each step can be repeated, so a note of the person and the chosen maps is enough to go on after a reload.
import { button, dangerButton, form, irreversible, notice } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { readErasedAgain } from './erased-people.js';
import { knowsOpenLink } from './invitations.js';
import { readNote, writeNote } from './notes.js';
import { lossOfTyping } from './operations.js';
import { deleteItems, itemsOf } from './own-items.js';
import { closeQuestion, questionCard } from './question.js';
import { find } from './sentences.js';

/** @import { Group } from './group.js' */
/** @import { Item, Kept } from './own-items.js' */
/** @import { App } from './start.js' */
/** @typedef {{ person: string, maps: string[] }} Erasure */

/** @type {import('./sentences.js').Table} The copies that `forget` cannot reach. */
const Limits = [
  [/^The members' other devices/, 'A member’s device forgets when it next opens the app with a connection. Until then, it still shows the person.'],
  [/^The devices of removed people/, 'The devices of former members, and removed devices, keep all that they have read.'],
  [/^A relay that does not seal/, 'Another server that carries the group forgets when it next hears from it.'],
  [/^A write that is unsent/, 'A member’s unsent or refused change stays on their device, with any text that it quotes.'],
  [/^The kept history of (.*) stays/, 'The history of the remaining entries in $1 stays.'],
  [/^This group began as a copy/, 'The server keeps an encrypted copy from before the upgrade, by default for 90 days.'],
  [/^Backups, exports/, 'Backups, exports and screenshots stay as they are.'],
  [/^If the browser keeps|^This device's store/, 'This browser may keep traces in its own files for a while.'],
  [/^The store of the sealer/, 'The server may keep encrypted traces. The person who runs the site finds the reason in its log.'],
];
const OtherLimit = 'Other copies may remain.';

let isRunning = false;
/** @type {{ title: string, kept: Kept[], limits: string[] } | null} */
let result = null;

/** @type {import('./question.js').Question} */
export async function erasureQuestion(group, person, app) {
  const isMember = group.members.some(member => member.person === person);
  const items = await entriesOf(group, person);

  /** @param {Record<string, any>} values */
  function begin({ maps = [] }) {
    closeQuestion();
    return erase(group, app, { person, maps: [...maps, 'People'] });
  }

  return questionCard(`Erase ${group.nameOf(person)}?`, 'Cancel',
    h('p', {}, `This ${isMember ? 'removes them from the group, and ' : ''}deletes their name and the entries that you choose. It cannot be undone.`),
    h('p.hint', {}, 'The server and the members’ devices then forget all that was ever deleted. What others have written about the person stays.'),
    isMember && await knowsOpenLink(group, person) && h('p.hint', {}, 'It also closes the invitation link. Guests who have not joined yet need a new one.'),
    readNote(group, 'erasure') ? h('p', {}, 'Another erasure must finish first.') : irreversible(form('Erase for good', begin, mapChoice(group, items))));
}

/** @type {import('./question.js').Question} */
export async function deletionQuestion(group, person, app) {
  const items = await entriesOf(group, person);
  const title = `${group.nameOf(person)} is no longer in the group`;
  if (items.length === 0) return questionCard(title, 'Close', h('p', {}, 'They have left no entries.'));

  /** @param {Record<string, any>} values */
  async function deleteChosen({ maps }) {
    await group.requireServer();
    const kept = await deleteItems(group, app, person, maps);
    readErasedAgain();
    result = kept.length > 0 ? { title: 'Some entries were not deleted', kept, limits: [] } : null;
    closeQuestion();
  }

  return questionCard(title, 'Keep them',
    h('p', {}, 'Their entries, such as sign-ups, stay unless you delete them.'),
    irreversible(form('Delete these entries', deleteChosen, mapChoice(group, items))));
}

/**
 * @param {Group} group
 * @param {App} app
 */
export function erasureNotice(group, app) {
  const progress = group.isOnline ? 'This can take a minute. Keep the page open.' : 'This waits for a connection. You can also finish it later.';
  if (isRunning) return notice('Erasing a person', h('p', {}, progress));
  /** @type {Erasure | null} */
  const unfinished = group.isOwner ? readNote(group, 'erasure') : null;
  if (unfinished) {
    return notice('An erasure is not finished',
      h('p', {}, 'Parts of the person’s data may still be there. Finish it while you are online.'),
      h('div.actions', {},
        button('Finish the erasure', () => erase(group, app, unfinished), 'button'),
        dangerButton('Give it up', () => writeNote(group, 'erasure', null), 'Give the erasure up? Parts of the person’s data may stay.')));
  }
  return result && notice(result.title,
    list('The group’s rules keep these:', result.kept.map(({ map, count, reason }) => `${map} (${count}): ${reason}`)),
    list('The erasure cannot reach everything:', result.limits),
    button('Understood', () => { result = null; }));
}

/**
 * @param {Group} group
 * @param {App} app
 * @param {Erasure} erasure
 */
async function erase(group, app, { person, maps }) {
  writeNote(group, 'erasure', { person, maps });
  isRunning = true;
  redraw();
  scrollTo(0, 0);
  try {
    // The removal comes first, so that she adds nothing meanwhile.
    await remove(group, person);
    await group.catchUp();
    const kept = await deleteItems(group, app, person, maps);
    const limits = (await group.space.forget()).map(limitText);
    result = { title: kept.length > 0 ? 'The person is erased only in part' : 'The person is erased', kept, limits: [...new Set(limits)] };
    writeNote(group, 'erasure', null);
  } finally {
    isRunning = false;
    readErasedAgain();
  }
}

/**
 * A request from before a reload may go through first, and the second one is then refused.
 * @param {Group} group
 * @param {string} person
 */
async function remove({ space }, person) {
  const isMember = async () => (await space.members()).some(member => member.person === person);
  try {
    if (await isMember()) await space.remove(person);
  } catch (failure) {
    if (await isMember()) throw failure;
  }
}

/** @param {string} limit */
function limitText(limit) {
  console.info(limit);
  return find(Limits, limit) ?? OtherLimit;
}

/** @type {(group: Group, person: string) => Promise<Item[]>} Her items except her name. */
const entriesOf = async (group, person) => (await itemsOf(group, person)).filter(({ map }) => map !== 'People');

/**
 * A club may want to keep some of her items, such as the minutes that she took.
 * @param {Group} group
 * @param {Item[]} items
 */
function mapChoice(group, items) {
  const boxes = [...new Set(items.map(({ map }) => map))].map(map => h('label', { 'data-key': map },
    h('input', { type: 'checkbox', name: 'maps', value: map, checked: true }),
    ` ${map} (${items.filter(item => item.map === map).length})`, h('small', {}, lossOfTyping(group, map))));
  return boxes.length > 0 && h('fieldset', {}, h('legend', {}, 'Entries to delete'), boxes);
}

/** @type {(title: string, lines: string[]) => import('./dom.js').Child} */
const list = (title, lines) => lines.length > 0 && [h('p', {}, title), h('ul', {}, lines.map(line => h('li', {}, line)))];
