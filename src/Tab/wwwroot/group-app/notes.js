// Small facts about a group that this browser keeps over a reload. They have no names and no contents, because they are not encrypted.

/** @import { Group } from './group.js' */

const Prefix = 'hhs-note ';

/** @type {Map<string, string | null>} For a browser whose storage is blocked or full. */
const unstored = new Map();

/**
 * @param {Group} group
 * @param {string} name
 * @returns {any} The value, or null.
 */
export function readNote(group, name) {
  const key = keyOf(group, name);
  try {
    return JSON.parse((unstored.has(key) ? unstored.get(key) : localStorage.getItem(key)) ?? 'null');
  } catch {
    return null;
  }
}

/**
 * @param {Group} group
 * @param {string} name
 * @param {unknown} value Null deletes the note.
 */
export function writeNote(group, name, value) {
  const key = keyOf(group, name);
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, JSON.stringify(value));
    unstored.delete(key);
  } catch {
    unstored.set(key, JSON.stringify(value));
  }
}

export function deleteNotes() {
  try {
    for (const key of Object.keys(localStorage).filter(one => one.startsWith(Prefix))) localStorage.removeItem(key);
  } catch {
    // A blocked storage has no notes.
  }
}

/** @type {(group: Group, name: string) => string} */
const keyOf = (group, name) => `${Prefix}${group.space.id} ${group.me} ${name}`;
