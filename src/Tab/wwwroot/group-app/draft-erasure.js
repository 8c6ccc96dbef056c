// A draft can quote an item. So an erasure or a removal deletes the group's drafts, except those of the forms that the user still sees.
import { attempt, draftIdOf, draftKeys } from './draft-storage.js';
import { afterDrawing } from './drawing.js';

/**
 * Call it before each drawing is shown.
 * @param {string} groupId
 * @param {number | 'ended'} generation
 */
export function eraseOldDrafts(groupId, generation) {
  attempt(() => {
    // This tab learns of no erasure in another group.
    for (const key of draftKeys(sessionStorage)) if (!key.includes(groupId)) sessionStorage.removeItem(key);
    for (const storage of [sessionStorage, localStorage]) followGeneration(storage, groupId, String(generation));
  });
}

/**
 * @param {Storage} storage
 * @param {string} groupId
 * @param {string} generation
 */
function followGeneration(storage, groupId, generation) {
  const mark = markOf(groupId), known = storage.getItem(mark);
  if (known === generation) return;
  if (known === null) return storage.setItem(mark, generation);
  deleteUnseen(storage, groupId);   // or the drawing would put them back into their forms
  afterDrawing(() => {
    deleteUnseen(storage, groupId);
    attempt(() => storage.setItem(mark, generation));
  });
}

/**
 * @param {Storage} storage
 * @param {string} groupId
 */
function deleteUnseen(storage, groupId) {
  const kept = [markOf(groupId), ...[...document.forms].map(draftIdOf)];
  for (const key of draftKeys(storage)) if (key.includes(groupId) && !kept.includes(key)) storage.removeItem(key);
}

/**
 * It has the prefix of a draft, so that a sign-out deletes it too.
 * @param {string} groupId
 */
const markOf = groupId => `draft generation ${groupId}`;
