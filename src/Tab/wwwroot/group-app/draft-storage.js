// Stores drafts. An unsent draft outlasts its tab. A sent one stays until its write is final, so that a lost edit can return to its form.
import { deleteFiles } from './draft-files.js';
import { attempt, draftKeys, loadText, storedKeys, storeText } from './draft-texts.js';
import { showNotKept } from './errors.js';

/** @import { Draft } from './drafts.js' */
/** @import { Group } from './group.js' */
/** @typedef {{ id: string, hash: string, draft: Draft }} SentDraft It has the id of its form, and the address of its screen. */

const Unsent = 'draft ';
const Sent = 'sent draft ';

// An earlier release has kept unsent drafts only for their tab.
attempt(() => {
  for (const key of storedKeys(sessionStorage)) {
    if (key.startsWith(`${Unsent}[`)) storeText(key, sessionStorage[key]);
    sessionStorage.removeItem(key);
  }
});

/**
 * The form's place in the page. It is empty outside the app's own screens, so a phrase or a link is never stored.
 * @param {HTMLFormElement} form
 */
export function draftIdOf(form) {
  const groupId = form.closest('[data-drafts]')?.getAttribute('data-drafts');
  if (!groupId) return '';
  const keys = [];
  for (let at = /** @type {HTMLElement | null} */ (form); at; at = at.parentElement) keys.push(at.dataset.key);
  return Unsent + JSON.stringify([groupId, ...keys]);
}

/**
 * @param {string} id
 * @returns {Draft | null}
 */
export function loadDraft(id) {
  const draft = attempt(() => JSON.parse(loadText(id) ?? 'null'));
  return draft?.edits instanceof Object ? draft : null;   // an earlier release has stored another form
}

/**
 * @param {string} id
 * @param {Draft | null} draft
 */
export function storeDraft(id, draft) {
  if (!id) return;
  if (hasFiles(loadDraft(id)) && !hasFiles(draft)) deleteFiles(id);
  storeText(id, hasEntries(draft) ? JSON.stringify(draft) : null, failure => showNotKept('your text', failure));
}

/** @param {Draft | null} draft */
export const hasEntries = draft => Object.keys(draft?.edits ?? {}).length > 0 || hasFiles(draft);

/** @param {Pick<Draft, 'files'> | null} draft */
export const hasFiles = draft => Object.keys(draft?.files ?? {}).length > 0;

/**
 * The ids of a group's unsent drafts.
 * @param {string} groupId
 */
export const draftIdsOf = groupId => draftKeys().filter(key => key.startsWith(`${Unsent}["${groupId}"`));

/**
 * @param {string} groupId
 * @param {string} entry
 * @returns {SentDraft | null}
 */
export const loadSentDraft = (groupId, entry) => attempt(() => JSON.parse(loadText(`${Sent}${groupId} ${entry}`) ?? 'null'));

/**
 * @param {string} entry
 * @param {SentDraft} sent
 */
export function storeSentDraft(entry, sent) {
  if (!sent.id) return;
  const [groupId] = JSON.parse(sent.id.slice(Unsent.length));
  const prefix = `${Sent}${groupId} `;
  const earlier = draftKeys().filter(key => key.startsWith(prefix)).map(key => loadSentDraft(groupId, key.slice(prefix.length)));
  const draft = continued(sent.draft, earlier.flatMap(one => one?.id === sent.id ? [one.draft] : []));
  storeText(prefix + entry, JSON.stringify({ ...sent, draft }));
}

/**
 * An edit of a value that is not final yet is lost together with that value. So it takes over the earlier edit's base, and then has both changes.
 * @param {Draft} draft
 * @param {Draft[]} earlier
 */
function continued(draft, earlier) {
  const textOf = (/** @type {string[] | undefined} */ value) => JSON.stringify(value?.map(part => part.trim()));
  const edits = Object.entries(draft.edits).map(([name, edit]) => {
    const before = earlier.find(one => textOf(one.edits[name]?.value) === textOf(edit.base));
    return [name, { ...edit, base: before?.edits[name].base ?? edit.base }];
  });
  return { ...draft, edits: Object.fromEntries(edits) };
}

/**
 * Deletes the sent drafts whose writes can no longer be lost, or have left the review.
 * @param {Group} group
 */
export async function dropSettledDrafts({ space }) {
  const prefix = `${Sent}${space.id} `;
  const keys = draftKeys().filter(key => key.startsWith(prefix));
  if (keys.length === 0) return;
  const { access, unsent, unsealed } = await space.status();   // asked after the keys, so that it counts all their writes
  if (access !== 'ended' && unsent + unsealed > 0) return;
  const lost = access === 'ended' ? [] : (await space.review()).map(({ entry }) => prefix + entry);
  for (const key of keys.filter(one => !lost.includes(one))) storeText(key, null);
}
