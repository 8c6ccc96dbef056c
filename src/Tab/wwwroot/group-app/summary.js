// Describes an operation on any map in words that a member recognizes. A key is replaced by the name of its item, or left out.

/** @import { Group, Operation } from './group.js' */
/** @typedef {Record<string, unknown>} Item */

const NameLengthMax = 60;
const NamingProperties = ['title', 'name', 'question', 'subject', 'text'];
/** A word that contains a random key, a UUID or a person's id. */
const Key = /^(?!\w+:\/\/)\S*(\b(?=\d*[a-f])[\da-f]{12,}\b|\b\d{16}\b|[\da-f]{8}-[\da-f]{4}-|[\w+/]{43}=)\S*$/;
const StoredTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

/**
 * `texts` has what the member has written, in full, so that she can copy it.
 * @param {Group} group
 * @param {Operation} operation
 */
export async function summaryOf(group, [map, action, key, value = {}]) {
  const stored = /** @type {Item | undefined} */ (await group.space.map(map).get(key));
  const references = Object.values({ ...stored, ...value }).filter(isKey).filter(one => one !== group.me);
  const name = (action !== 'put' && nameOf(stored)) || await firstName(group, [...references, key], map);
  const titles = name
    ? { put: `Your entry for “${name}”`, delete: `Your removal from “${name}”`, change: `Your change to “${name}”` }
    : { put: 'Your new entry', delete: 'Your removal of an entry', change: 'Your change' };
  if (action === 'delete') return { title: nameOf(stored) ? `Your removal of “${name}”` : titles.delete, texts: [] };
  return { title: action === 'put' ? titles.put : titles.change, texts: action === 'increment' ? [] : textsOf(group, value) };
}

/** @type {(value: unknown) => value is string} */
const isKey = value => typeof value === 'string' && Key.test(value);

/** @type {(value: unknown) => value is string} */
const isText = value => typeof value === 'string' && value !== '' && !Key.test(value);

/** @type {(value: unknown) => value is string} */
const isTime = value => typeof value === 'string' && StoredTime.test(value);

/** @param {string | number} time */
export const timeText = time => new Date(time).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });

/** @param {string} identifier */
export const wordsOf = identifier => identifier.replace(/(?<lower>[a-z])(?<upper>[A-Z])/g, '$<lower> $<upper>').replaceAll('_', ' ');

/** @param {string} property */
const labelOf = property => property[0].toUpperCase() + wordsOf(property).slice(1).toLowerCase();

/** @param {Item} [item] */
export function nameOf(item) {
  const [line = ''] = NamingProperties.map(name => item?.[name]).find(isText)?.split('\n') ?? [];
  const letters = [...line];
  return letters.length > NameLengthMax ? `${letters.slice(0, NameLengthMax).join('')}…` : line;
}

/**
 * The name of the first item that has one of these keys, such as a sign-up's event or a loan's tool.
 * @param {Group} group
 * @param {string[]} keys The last one is the operation's own.
 * @param {string} ownMap
 */
async function firstName(group, keys, ownMap) {
  const maps = Object.keys(JSON.parse(group.rules).maps).filter(map => map !== 'People');
  for (const key of keys) {
    for (const map of maps.filter(one => one !== ownMap || key !== keys.at(-1))) {
      const item = await group.space.map(map).get(key).catch(() => undefined);   // not every text is a valid key
      const name = nameOf(/** @type {Item | undefined} */ (item));
      if (name) return name;
    }
  }
  return '';
}

/**
 * Leaves out numbers and flags. Most are the app's own bookkeeping, and only its `describe` knows their units.
 * @param {Group} group
 * @param {object} item
 */
export function textsOf(group, item) {
  return Object.entries(item).flatMap(([property, value]) => {
    if (isTime(value)) return [`${labelOf(property)}: ${timeText(value)}`];
    const parts = [value].flat();
    const people = parts.filter(part => part !== group.me && group.people.has(part)).map(person => group.nameOf(person));
    return [people.length > 0 ? `${labelOf(property)}: ${people.join(', ')}` : parts.filter(isText).join('\n')].filter(Boolean);
  });
}

/**
 * @param {Group} group
 * @param {string} map
 * @param {object} item
 * @param {string} property
 */
export function propertyText(group, map, item, property) {
  const value = /** @type {Item} */ (item)[property];
  const places = JSON.parse(group.rules).maps[map]?.fields?.[property]?.match(/^decimal\((\d)/)?.[1];
  if (typeof value === 'number') return `${labelOf(property)}: ${places ? value.toFixed(Number(places)) : value}`;
  if (typeof value === 'boolean') return `${labelOf(property)}: ${value ? 'yes' : 'no'}`;
  return textsOf(group, { [property]: value })[0] ?? `${labelOf(property)}: ${value === undefined ? 'empty' : '…'}`;
}
