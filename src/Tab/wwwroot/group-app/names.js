// A member's name is her item in the map People.
import { field, form, notice } from './controls.js';
import { SealerName } from './sealer.js';

/** @import { Group } from './group.js' */

export const Nameless = 'A newcomer';

/**
 * The names to show. Anybody can choose any name, so the start of the id tells namesakes apart.
 * @param {Group} group
 * @returns {Map<string, { shown: string, hasNamesake: boolean }>}
 */
export function displayNames({ people, allMembers, sealing }) {
  const persons = [...new Set([...people.keys(), ...allMembers.map(member => member.person)])];
  const names = persons.map(person => ({ person, name: readable(people.get(person)?.name) }));
  const uses = new Map();
  for (const key of names.map(({ name }) => plain(name))) uses.set(key, (uses.get(key) ?? 0) + 1);
  return new Map(names.map(({ person, name }) => {
    const isShared = uses.get(plain(name)) > 1;
    const isUnconfirmed = isSealerName(name) && person !== sealing.person;
    const notes = [isUnconfirmed && 'not confirmed', (isShared || isUnconfirmed) && person.slice(0, 6)].filter(Boolean);
    const shown = notes.length > 0 ? `${name} (${notes.join(', ')})` : name;
    return [person, { shown, hasNamesake: isShared && name !== Nameless }];
  }));
}

export const nameField = () => field('input', 'name', 'Your name', { maxlength: 40 });

/**
 * An update keeps the fields that an app has added to the map.
 * @param {import('../hhs.js').Space} space
 * @param {string} name
 */
export async function setName(space, name) {
  if (isSealerName(name)) throw new Error('That name is reserved. Choose another.');
  const people = space.map('People');
  const me = await space.author();
  if (await people.get(me)) await people.update(me, { name });
  else await people.put(me, { name });
}

/** @param {Group} group */
export const nameForm = group => form('Save the name', ({ name }) => setName(group.space, name), nameField());

/**
 * The name is missing after an interrupted join, or if a moderator has cleared it.
 * @param {Group} group
 */
export function nameNotice(group) {
  return group.canWrite && !group.people.has(group.me) && notice('Tell the others your name', nameForm(group));
}

/**
 * Line breaks and direction marks in a name would change the text around it.
 * @param {unknown} written
 */
function readable(written) {
  if (typeof written !== 'string' || plain(written) === '') return Nameless;
  return written.replace(/\p{Bidi_Control}/gu, '').replace(/\s+/g, ' ').trim();
}

/**
 * A name without case, spaces, invisible characters and an imitated id.
 * @param {string} name
 */
function plain(name) {
  const visible = name.normalize('NFKC').replace(/[\s\p{C}\p{Default_Ignorable_Code_Point}]/gu, '');
  return visible.toLowerCase().replace(/\([\w+/]{6}\)$/, '');
}

/** @param {string} name */
const isSealerName = name => plain(name) === plain(SealerName);
