// Stores drafts. An unsent draft ends with the browser's tab. A sent one stays until its write is final, so that a lost edit can return to its form.

/** @import { Draft } from './drafts.js' */
/** @import { Group } from './group.js' */
/** @typedef {{ id: string, hash: string, draft: Draft }} SentDraft It has the id of its form, and the address of its screen. */

const Unsent = 'draft ';
const Sent = 'sent draft ';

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
  const draft = attempt(() => JSON.parse(sessionStorage.getItem(id) ?? 'null'));
  return draft?.edits instanceof Object ? draft : null;   // an earlier release has stored another form
}

/**
 * @param {string} id
 * @param {Draft | null} draft
 */
export function storeDraft(id, draft) {
  if (id) attempt(() => draft ? sessionStorage.setItem(id, JSON.stringify(draft)) : sessionStorage.removeItem(id));
}

/**
 * @param {string} groupId
 * @param {string} entry
 * @returns {SentDraft | null}
 */
export const loadSentDraft = (groupId, entry) => attempt(() => JSON.parse(localStorage.getItem(`${Sent}${groupId} ${entry}`) ?? 'null'));

/**
 * @param {string} entry
 * @param {SentDraft} sent
 */
export function storeSentDraft(entry, sent) {
  if (!sent.id) return;
  const [groupId] = JSON.parse(sent.id.slice(Unsent.length));
  attempt(() => localStorage.setItem(`${Sent}${groupId} ${entry}`, JSON.stringify(sent)));
}

/**
 * Deletes the sent drafts whose writes can no longer be lost, or have left the review.
 * @param {Group} group
 */
export async function dropSettledDrafts({ space }) {
  const prefix = `${Sent}${space.id} `;
  const keys = attempt(() => Object.keys(localStorage).filter(key => key.startsWith(prefix))) ?? [];
  if (keys.length === 0) return;
  const { access, unsent, unsealed } = await space.status();   // asked after the keys, so that it counts all their writes
  if (access !== 'ended' && unsent + unsealed > 0) return;
  const lost = access === 'ended' ? [] : (await space.review()).map(({ entry }) => prefix + entry);
  for (const key of keys.filter(one => !lost.includes(one))) localStorage.removeItem(key);
}

export function deleteDrafts() {
  attempt(() => {
    for (const storage of [sessionStorage, localStorage]) {
      for (const key of draftKeys(storage)) storage.removeItem(key);
    }
  });
}

/** @param {Storage} storage */
export const draftKeys = storage => Object.keys(storage).filter(key => key.startsWith(Unsent) || key.startsWith(Sent));

/**
 * The storage throws if it is blocked or full. Forms still work then.
 * @template T
 * @param {() => T} work
 */
export function attempt(work) {
  try {
    return work();
  } catch {
    return null;
  }
}
