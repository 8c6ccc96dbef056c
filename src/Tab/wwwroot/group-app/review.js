// The member's own transactions that were rolled back, and all that the group has undone.
import { button, dangerButton } from './controls.js';
import { guarded, h } from './dom.js';
import { dropSettledDrafts, loadSentDraft } from './draft-storage.js';
import { reopenDraft, replacedEntries } from './drafts.js';
import { isFailedCondition } from './edits.js';
import { isEqual } from './operations.js';
import { reasonText } from './sentences.js';
import { propertyText, summaryOf } from './summary.js';
import { undoneNotice } from './undone.js';

/** @import { Account } from '../hhs.js' */
/** @import { Group, Operation } from './group.js' */
/** @import { App } from './start.js' */
/** @typedef {{ title?: string, reason?: string, canRetry?: boolean }} Description Each missing property has a default. */

const UnknownOutcome = /outcome is unknown|cannot tell/;
const Conflict = /^Somebody else has changed this item/;

/**
 * @param {Group} group
 * @param {App} app
 */
export async function review(group, app) {
  const all = await group.space.review();
  const own = all.filter(work => work.author === group.me && !work.isUndone);
  const replaced = own.filter(work => replacedEntries.delete(work.entry));
  for (const { entry } of replaced) await group.space.dismiss(entry);
  await dropSettledDrafts(group);
  const cards = own.filter(work => !replaced.includes(work)).map(work => guarded(() => card(group, app, work)));
  return [guarded(() => undoneNotice(group, all.filter(work => work.isUndone))), ...cards];
}

/**
 * The member can act only on a final rollback. If she repeated the work before that, both could count.
 * @param {Group} group
 * @param {App} app
 * @param {Account} work
 */
async function card(group, app, work) {
  const operations = /** @type {Operation[]} */ (work.do ?? []);
  const [first] = operations;
  const summary = first ? await summaryOf(group, first) : { title: 'Your change of the rules', texts: [] };
  const description = first ? await describe(group, app, first) : { canRetry: false };
  const isOvertaken = isFailedCondition(work.reason);
  const { title = summary.title, reason = await reasonOf(group, work, first), canRetry = !isOvertaken } = description ?? {};
  // Only the group can write typed passages again. The app never makes that operation, so its type lacks it.
  const checked = operations.filter(([, action]) => String(action) !== 'text');
  const isTyping = checked.length === 0 && operations.length > 0;
  const isAllowed = canRetry && (isTyping || await group.allows(checked).catch(() => false));   // new rules may lack its map
  const sent = isOvertaken && await exists(group, first) && loadSentDraft(group.space.id, work.entry);
  const isConflict = Conflict.test(work.reason);
  const present = isConflict ? (await Promise.all(operations.map(operation => presentValues(group, operation)))).flat() : [];
  const names = [...group.people.keys()].map(person => group.nameOf(person)).filter(name => title.includes(name));
  const isNotInTitle = (/** @type {string} */ text) => !title.includes(text) && !names.includes(text.replace(/^[\w ]+: /, ''));
  const canDismiss = !group.isOldFormat;   // in a space of the old format, a dismissal is a write
  return h('article.notice', { 'data-key': work.entry },
    h('div.row', { role: 'status' }, h('b.grow', {}, title), h('span.badge.void', {}, UnknownOutcome.test(work.reason) ? 'unconfirmed' : 'not saved')),
    h('p', {}, reason),
    summary.texts.filter(isNotInTitle).map(text => h('p.text.quote', { dir: 'auto' }, text)),
    present.length > 0 && h('p', {}, 'It now has:'),
    present.map(text => h('p.text.quote', { dir: 'auto' }, text)),
    !work.isFinal && h('p.hint', {}, 'It can still go through, so do not enter it again yet.'),
    work.isFinal && canDismiss && h('div.actions', {},
      sent && group.canWrite && button('Edit again', () => reopenDraft(work.entry, sent), 'button'),
      isAllowed && button(isConflict ? 'Use mine' : 'Retry', () => group.space.retry(work.entry), 'button'),
      dangerButton('Dismiss', () => group.space.dismiss(work.entry), 'Give this change up for good?')));
}

/**
 * The member must get her notice also if the app cannot describe the write.
 * @param {Group} group
 * @param {App} app
 * @param {Operation} first
 */
async function describe(group, app, first) {
  try {
    return await app.describe?.(group, first);
  } catch (failure) {
    console.error(failure);
    return undefined;
  }
}

/**
 * The values that an operation would replace.
 * @param {Group} group
 * @param {Operation} operation
 */
async function presentValues(group, [map, action, key, written]) {
  const item = action === 'put' || action === 'update' ? await group.space.map(map).get(key) : null;
  const [present, own] = /** @type {Record<string, unknown>[]} */ ([item ?? {}, written ?? {}]);
  const replaced = Object.keys(present).filter(name => (action === 'put' || name in own) && !isEqual(present[name], own[name]));
  return replaced.map(name => propertyText(group, map, present, name));
}

/**
 * A rule's reason is written for members. The library's own reasons name keys and values.
 * @param {Group} group
 * @param {Account} work
 * @param {Operation} [first]
 */
async function reasonOf(group, { reason }, first) {
  const isMissing = reason.includes('there is no item');
  if (!isMissing && !isFailedCondition(reason)) return reasonText(reason);
  const isRemoved = isMissing || (first?.[1] !== 'put' && !await exists(group, first));
  return isRemoved ? 'Another member or device has removed this first.' : 'Another member or device has changed this first.';
}

/**
 * @param {Group} group
 * @param {Operation} [operation]
 */
async function exists(group, operation) {
  return operation !== undefined && Boolean(await group.space.map(operation[0]).get(operation[2]));
}
