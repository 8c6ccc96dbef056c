// A member's name is her item in the map People.
import { field, form, notice } from './controls.js';
import { SealerName } from './sealer.js';

/** @import { Group } from './group.js' */

export const nameField = () => field('input', 'name', 'Your name', { maxlength: 40 });

/**
 * An update keeps the fields that an app has added to the map.
 * @param {import('../hhs.js').Space} space
 * @param {string} name
 */
export async function setName(space, name) {
  if (name === SealerName) throw new Error('That name is reserved. Choose another.');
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
