// Lets an editor continue when the version that it shows is gone, because the device has replayed its unsaved writes as new entries,
// or has loaded a group again.

import { newStamp } from './link.js';
import { applied, difference } from './splices.js';

/** @typedef {{ index: number, removed: number, inserted: string }} Splice */
/** @typedef {{ written: string[], version: string[], splices: Splice[] }} Edited */
/** @typedef {(call: { at: string[], splices?: Splice[], stamp?: string }) => Promise<Edited>} Edit */

/** Stands for the version of an editor's text while no version of the log has that text. */
export const NoVersion = ['none'];

/**
 * Writes typed splices into the present text, and returns the splices that lead from the editor's text to the result.
 * @param {Edit} edit
 * @param {string} shown The editor's text before the typing.
 * @param {Splice[]} typed
 * @param {string} [stamp] That of the first attempt. A group writes nothing if that attempt has lost only its answer.
 * @param {boolean} [isWritten] True if a server's text is known to have that attempt.
 * @returns {Promise<Edited>}
 */
export async function rebase(edit, shown, typed, stamp = newStamp(), isWritten = false) {
  const { version: at, splices: all } = await edit({ at: [] });
  const present = applied('', all);
  const hasTyping = isWritten || present === applied(shown, typed);
  const shifted = hasTyping ? [] : differences(shown, present).reduce(shiftedOver, typed);
  const { written, version, splices } = await edit({ at, splices: shifted, stamp });
  const result = applied(`${written}` === `${at}` ? present : applied(present, shifted), splices);
  return { written: NoVersion, version, splices: differences(applied(shown, typed), result) };
}

/**
 * @param {string} before
 * @param {string} after
 * @returns {Splice[]}
 */
function differences(before, after) {
  return before === after ? [] : [difference(before, after)];
}

/**
 * Moves typed splices over a change of their text. Letters that were typed inside the changed stretch go to its end.
 * Nothing in that stretch is deleted, because the user has not seen it.
 * @param {Splice[]} typed
 * @param {Splice} change
 * @returns {Splice[]}
 */
function shiftedOver(typed, change) {
  const changeEnd = change.index + change.removed;
  const growth = change.inserted.length - change.removed;
  return typed.flatMap(({ index, removed, inserted }) => {
    const start = Math.max(index, changeEnd);
    const behind = { index: start + growth, removed: Math.max(0, index + removed - start), inserted };
    if (index > change.index) return [behind];
    return [{ index, removed: Math.min(removed, change.index - index), inserted }, { ...behind, inserted: '' }];
  }).filter(({ removed, inserted }) => removed > 0 || inserted !== '');
}
