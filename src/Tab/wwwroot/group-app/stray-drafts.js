// Shows the text of a draft whose form has left its screen, as after the removal of the post that it answers.
import { dangerButton } from './controls.js';
import { h } from './dom.js';
import { draftIdOf, draftIdsOf, loadDraft, storeDraft } from './draft-storage.js';
import { sendingIds } from './drafts.js';
import { afterDrawing, redraw } from './drawing.js';

/** @type {{ address: string, ids: string[] }} Only a finished drawing tells which forms are missing. */
let stray = { address: '', ids: [] };

/** @param {import('./group.js').Group} group */
export function strayDraftNotices({ space }) {
  const address = location.hash;
  afterDrawing(() => {
    const ids = findStray(space.id), known = stray.address === address ? stray.ids : [];
    stray = { address, ids };
    if (ids.some(id => !known.includes(id))) scrollTo(0, 0);   // the notice is at the top
    if (ids.join() !== known.join()) redraw();
  });
  return stray.address === address && stray.ids.map(card);
}

/** @param {string} groupId */
function findStray(groupId) {
  const screen = JSON.stringify(document.querySelector('main')?.dataset.key);
  const isSearching = [...document.querySelectorAll('input')].some(input => input.type === 'search' && input.value !== '');
  const ids = draftIdsOf(groupId).filter(id => id.includes(screen) && !sendingIds.has(id) && loadDraft(id)?.text);
  if (isSearching || ids.length === 0) return [];
  const shown = new Set([...document.forms].map(draftIdOf));
  return ids.filter(id => !shown.has(id)).sort();
}

/** @param {string} id */
function card(id) {
  const text = loadDraft(id)?.text;
  return text && h('article.notice', { 'data-key': id },
    h('b', { role: 'status' }, 'You have not sent this text'),
    h('p', {}, 'The place where you wrote it is gone. Copy the text if you still need it.'),
    h('p.text.quote', { dir: 'auto' }, text),
    dangerButton('Discard', () => storeDraft(id, null)));
}
