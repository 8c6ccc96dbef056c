// A member's name is her item in the map People.
import { field, form, notice } from './controls.js';

/** @import { Group } from './group.js' */

export const Nameless = 'A newcomer';
const Former = 'A former member';

/** Greek and Cyrillic letters, each before the Latin letter that it resembles. */
const Lookalikes = 'аaвbсcԁdеeһhнhіiјjкkмmоoрpԛqѕsтtԝwхxуyαaβbεeηhιiκkμmνnοoρpτtυyχxζz';
const LatinOf = new Map(Lookalikes.match(/../g)?.map(([other, latin]) => [other, latin]));

/**
 * The names to show. Anybody can choose any name at any time, so all namesakes get their member's number, and none looks like the original.
 * The number follows from the order of admission, which no member controls.
 * @param {Pick<Group, 'people' | 'members' | 'roster'>} group
 * @returns {Map<string, { shown: string, hasNamesake: boolean }>}
 */
export function displayNames({ people, members, roster }) {
  const numbers = new Map(roster?.people.map(({ person }, index) => [person, index + 1]));
  const present = new Set(members.map(member => member.person));
  /** @type {ReturnType<typeof displayNames>} */
  const names = new Map();
  /** @type {Map<string, { person: string, name: string }[]>} */
  const alike = new Map();
  for (const person of [...new Set([...people.keys(), ...present, ...numbers.keys()])].sort()) {
    const name = readable(people.get(person)?.name) || (present.has(person) ? Nameless : '');
    const look = lookOf(name);
    if (name) alike.set(look, [...alike.get(look) ?? [], { person, name }]);
    else names.set(person, { shown: Former, hasNamesake: false });
  }
  for (const namesakes of alike.values()) {
    const isShared = namesakes.length > 1;
    for (const [index, { person, name }] of namesakes.entries()) {
      const mark = numbers.has(person) ? `no. ${numbers.get(person)}` : `${index + 1} of ${namesakes.length}`;
      const shown = isShared || (numbers.has(person) && mayDeceive(name)) ? `${name} (${mark})` : name;
      names.set(person, { shown, hasNamesake: isShared && name !== Nameless });
    }
  }
  return names;
}

export const nameField = () => field('input', 'name', 'Your name', { maxlength: 40 });

/**
 * An update keeps the fields that an app has added to the map.
 * @param {Group['space']} space
 * @param {string} name
 */
export async function setName(space, name) {
  const people = space.map('People');
  if (await people.get(space.me)) await people.update(space.me, { name });
  else await people.put(space.me, { name });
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
 * Line breaks and direction marks would change the text around a name, and brackets around a number could imitate a member's.
 * @param {unknown} written
 * @returns {string} Empty if nothing is visible.
 */
function readable(written) {
  if (typeof written !== 'string') return '';
  if (written === 'Always-on sealer') return 'Always-on computer';   // the name that `hhs sealer` writes into a space of the old format
  const plain = written.normalize('NFKC').replace(/\p{Bidi_Control}/gu, '');
  const hasNumber = /\p{N}/u.test(plain) || plain.split(/\p{Ps}/u).slice(1).some(part => /^no.{0,2}$/u.test(lookOf(part)));
  const name = plain.replace(hasNumber ? /[\s\p{Ps}\p{Pe}]+/gu : /\s+/g, ' ').trim();
  return /[^\s\p{C}\p{Default_Ignorable_Code_Point}\u2800]/u.test(name) ? name : '';
}

/**
 * Equal for names that a reader may confuse: it ignores case, accents, all but letters, and the differences of similar letters.
 * @param {string} name
 */
function lookOf(name) {
  const letters = name.normalize('NFKD').toLowerCase().replace(/\P{L}|\p{Default_Ignorable_Code_Point}/gu, '');
  return [...letters].map(letter => LatinOf.get(letter) ?? letter).join('').replace(/[iı]/g, 'l').replaceAll('rn', 'm').replaceAll('vv', 'w') || name;
}

/**
 * No table has all similar letters. So a name also gets its number if it has digits, or mixes Latin letters with others.
 * @param {string} name
 */
function mayDeceive(name) {
  const isMixed = /\p{Script=Latin}/u.test(name) && /[^\P{L}\p{Script=Latin}]/u.test(name);
  return isMixed || /\p{N}/u.test(name) || lookOf(name) === lookOf(Former);
}
