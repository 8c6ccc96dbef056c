// Stores the forms that the user has sent from a stored screen, until the group has their writes.
// A submission is kept as a draft under an id of its own. So it outlasts a crash, keeps its item in its list, and goes at a sign-out or an erasure.
import { deleteFiles, filesOf, loadFiles, signatureOf, signaturesOf, storeFiles } from './draft-files.js';
import { draftIdOf, draftIdsOf, hasFiles, loadDraft, storeDraft } from './draft-storage.js';
import { whenKept } from './draft-texts.js';
import { takeDraft } from './drafts.js';
import { fieldsOf, read } from './fields.js';

/** @import { Files } from './draft-files.js' */
/** @import { Draft } from './drafts.js' */
/** @import { Value } from './fields.js' */

/**
 * @typedef {object} Sending
 * @property {string} id Also the idempotency key.
 * @property {number} number Its place in the order of sending.
 * @property {string} formId
 * @property {string} hash The address of the form's screen.
 * @property {Record<string, Value>} values All fields as the user saw them, also the unchanged ones.
 * @property {string} [refusal] The reason why it was not sent. The user then decides.
 */

/** @typedef {Draft & Sending} Submission */

/** @param {string} groupId */
const prefixOf = groupId => `draft ["${groupId}"] `;

/**
 * Returns a group's submissions in the order of sending.
 * @param {string} groupId
 */
export function submissionsOf(groupId) {
  const stored = /** @type {(Submission | null)[]} */ (draftIdsOf(groupId).filter(id => id.startsWith(prefixOf(groupId))).map(loadDraft));
  return stored.filter(one => one !== null).sort((one, other) => one.number - other.number);
}

/** @param {string} groupId */
export const unsentOf = groupId => submissionsOf(groupId).filter(({ refusal }) => refusal === undefined);

/**
 * Moves a form's entries into a submission. That outlasts the tab at once, and a crash when the promise resolves.
 * @param {string} groupId
 * @param {HTMLFormElement} form
 * @returns {{ id: string, whenStored: Promise<unknown> }}
 */
export function submit(groupId, form) {
  const id = prefixOf(groupId) + crypto.randomUUID();
  const number = (submissionsOf(groupId).at(-1)?.number ?? 0) + 1;
  const values = Object.fromEntries([...fieldsOf(form)].map(([name, field]) => [name, read(field)]));
  const sending = { id, number, formId: draftIdOf(form), hash: String(form.closest('main')?.dataset.key), values, files: signaturesOf(form) };
  const storingFiles = hasFiles(sending) && storeFiles(id, filesOf(form));
  takeDraft(form, draft => storeDraft(id, { ...draft, ...sending }));
  return { id, whenStored: Promise.all([whenKept(id), storingFiles]) };
}

/**
 * A tab that was closed at once has left the files with the form's draft.
 * @param {Submission} submission
 * @returns {Promise<Files | undefined>} Undefined if the browser has not kept them.
 */
export async function filesIn(submission) {
  if (!hasFiles(submission)) return {};
  const files = await loadFiles(submission.id) ?? await loadFiles(submission.formId);
  return Object.entries(submission.files ?? {}).every(([name, signature]) => signatureOf(files?.[name] ?? null) === signature) ? files : undefined;
}

/**
 * @param {Submission} submission
 * @param {string} refusal
 */
export function refuse(submission, refusal) {
  const refused = { ...submission, refusal };
  if (loadDraft(submission.id)) storeDraft(submission.id, refused);   // a sign-out or an erasure may have deleted it
}

/** @param {Submission} submission */
export function deleteSubmission(submission) {
  storeDraft(submission.id, null);
  if (hasFiles(submission) && !hasFiles(loadDraft(submission.formId))) deleteFiles(submission.formId);
}
