// Sends the stored submissions in their order. Each one's screen is drawn outside the page, and its form gets the entries and does its work.
// That drawing has a group of its own, whose writes carry the submission's id. So the library writes it once, whichever tabs and visits try.
import { button, dangerButton, runWork } from './controls.js';
import { h } from './dom.js';
import { fileFieldsOf, setFiles } from './draft-files.js';
import { draftIdOf, loadDraft, storeSentDraft } from './draft-storage.js';
import { putBack } from './drafts.js';
import { redraw } from './drawing.js';
import { runForm } from './edits.js';
import { fieldsOf, isSame, read, write } from './fields.js';
import { withRulesHint } from './rules-match.js';
import { messageOf } from './sentences.js';
import { hashOf } from './stored-page.js';
import { deleteSubmission, filesIn, refuse, submissionsOf, unsentOf } from './submissions.js';

/** @import { Group } from './group.js' */
/** @import { App } from './start.js' */
/** @import { Submission } from './submissions.js' */

const Gone = 'The place where you wrote it is gone. Copy the text if you still need it.';
const Changed = 'The form has changed. Check your entries, and send them again.';
const NoFile = 'This browser has not kept the file that you chose.';

/** A drawing would slow the work, so it waits this long. The first one also waits for the relay's answer, unless the network is slow. */
const WorkMs = 2000, AnswerMs = 1000;

let isSending = false;

/**
 * Call it before the first live drawing. Each step of a write would cause another drawing, and each drawing would delay the next step.
 * @param {Group} group
 * @param {App} app
 * @param {() => void} startSync
 */
export async function deliverSubmissions(group, app, startSync) {
  if (unsentOf(group.space.id).length === 0) return;
  startSync();
  await sendSubmissions(group, app);
  await whenAnswered(group).catch(console.warn);   // the drawing reports a closed store
}

/**
 * Call it before each drawing.
 * @param {Group} group
 * @param {App} app
 */
export async function sendSubmissions(group, app) {
  if (isSending || unsentOf(group.space.id).length === 0) return;
  isSending = true;
  let isLate = false;
  const sending = sendAll(group, app).then(() => isLate && redraw(), console.warn).finally(() => { isSending = false; });
  await Promise.race([sending, new Promise(resolve => setTimeout(resolve, WorkMs))]);
  isLate = true;
}

/** @param {Group} group */
export function refusedSubmissionNotices(group) {
  return submissionsOf(group.space.id).filter(({ refusal }) => refusal !== undefined).map(submission =>
    h('article.notice', { 'data-key': submission.id },
      h('b', { role: 'status' }, 'This was not sent'),
      h('p', {}, submission.refusal),
      h('p.text.quote', { dir: 'auto' }, submission.text),
      h('div.actions', {},
        submission.refusal !== Gone && button('Edit again', () => editAgain(submission), 'button'),
        dangerButton('Discard', () => deleteSubmission(submission)))));
}

/**
 * Waits until all writes are final, the connection has failed, or the time is up.
 * @param {Group} group
 */
async function whenAnswered({ hhs, space }) {
  const waiting = new AbortController(), { signal } = waiting;
  setTimeout(() => waiting.abort(), AnswerMs);
  const checkPeers = () => hhs.peers().then(peers => peers.every(peer => peer.trouble) && waiting.abort(), console.warn);
  const stop = hhs.onPeers(checkPeers);
  checkPeers();
  try {
    for await (const { unsealed } of space.watchStatus({ signal })) if (unsealed === 0) return;
  } finally {
    stop();
  }
}

/**
 * @param {Group} group
 * @param {App} app
 */
async function sendAll(group, app) {
  /** @param {Submission} submission */
  function sendInTurn(submission) {
    const { formId: id, hash } = submission;
    const onWritten = (/** @type {string} */ entry) => storeSentDraft(entry, { id, hash, draft: submission });
    return runForm({ isInTurn: true, beforeEdit: () => {}, onWritten }, () => send(group, app, submission));
  }

  await group.refresh();
  // All take their turns at once, so that no live form overtakes one.
  for (let unsent; (unsent = unsentOf(group.space.id)).length > 0;) await Promise.all(unsent.map(sendInTurn));
}

/**
 * @param {Group} group
 * @param {App} app
 * @param {Submission} submission
 * @returns {Promise<void>}
 */
async function send(group, app, submission) {
  const attempt = group.forAttempt(submission.id, submission.items ?? []), space = /** @type {any} */ (attempt.space);
  try {
    if (loadDraft(submission.id) && !await space.isSubmitted()) await runWork(await fill(await findForm(attempt, app, submission), submission));
  } catch (failure) {
    const hasLostAnswer = /** @type {import('../hhs.js').HhsError} */ (failure)?.code === 'Unknown';   // the tab with the store was closed
    if (hasLostAnswer) return send(group, app, submission);
    if (!await space.isSubmitted()) {
      scrollTo(0, 0);   // the notice is at the top
      return refuse(submission, messageOf(withRulesHint(failure)));
    }
  }
  deleteSubmission(submission);
}

/**
 * @param {Group} attempt
 * @param {App} app
 * @param {Submission} submission
 */
async function findForm(attempt, app, { formId, hash }) {
  const [, screen] = Object.entries(app.screens).find(([title]) => hashOf(title) === hash) ?? [];
  const main = await h('main', { 'data-key': hash }, h('div', { 'data-drafts': attempt.space.id }, screen?.(attempt)));
  const withoutFrame = (/** @type {string} */ id) => id.replace(/(,null)*]$/, '');
  const forms = [...main.querySelectorAll('form')].filter(form => withoutFrame(draftIdOf(form)) === withoutFrame(formId));
  if (forms.length !== 1) throw new Error(Gone);
  return forms[0];
}

/**
 * The live form may lack a choice that the user has made, such as a member who has left.
 * @param {HTMLFormElement} form
 * @param {Submission} submission
 */
async function fill(form, submission) {
  const fields = fieldsOf(form), files = await filesIn(submission);
  if (!files) throw new Error(NoFile);
  for (const [name, value] of Object.entries(submission.values)) {
    const field = fields.get(name);
    if (field) write(field, value);
    if (!field || !isSame(field, read(field), value)) throw new Error(Changed);
  }
  for (const name of Object.keys(submission.files ?? {})) {
    const field = fileFieldsOf(form).find(one => one.name === name);
    if (!field) throw new Error(Changed);
    setFiles(field, files[name]);
  }
  if (!form.checkValidity()) throw new Error(Changed);
  return form;
}

/** @param {Submission} submission */
async function editAgain(submission) {
  const { formId, hash, edits, text, items } = submission, files = await filesIn(submission);
  const draft = { edits, text, items, files: files && submission.files, inputs: 0 };
  if (await putBack({ id: formId, hash, draft }, files)) deleteSubmission(submission);
}
