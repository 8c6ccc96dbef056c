// A draft can quote an item. So an erasure or a removal deletes the group's drafts, except those of the forms that the user still sees.
import { draftIdOf, storeDraft } from './draft-storage.js';
import { draftKeys, loadText, storeText } from './draft-texts.js';
import { afterDrawing } from './drawing.js';

/**
 * Call it before each drawing is shown.
 * @param {string} groupId
 * @param {number | 'ended'} generation
 */
export function eraseOldDrafts(groupId, generation) {
  const mark = markOf(groupId), known = loadText(mark);
  if (known === String(generation)) return;
  if (known === null) return storeText(mark, String(generation));
  deleteUnseen(groupId);   // or the drawing would put them back into their forms
  afterDrawing(() => {
    deleteUnseen(groupId);
    storeText(mark, String(generation));
  });
}

/** @param {string} groupId */
function deleteUnseen(groupId) {
  const kept = [markOf(groupId), ...[...document.forms].map(draftIdOf)];
  for (const key of draftKeys()) if (key.includes(groupId) && !kept.includes(key)) storeDraft(key, null);
}

/**
 * It has the prefix of a draft, so that a sign-out deletes it too.
 * @param {string} groupId
 */
const markOf = groupId => `draft generation ${groupId}`;
