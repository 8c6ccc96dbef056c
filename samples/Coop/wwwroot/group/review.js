// The member's own transactions that were rolled back.
import { button } from './controls.js';
import { h } from './dom.js';

/** @import { Group, Operation } from './group.js' */
/** @import { App } from './start.js' */
/** @typedef {{ title?: string, reason?: string, canRetry?: boolean }} Description Each missing property has a default. */

/**
 * @param {Group} group
 * @param {App} app
 */
export async function review(group, app) {
  const own = (await group.space.review()).filter(work => work.author === group.me);
  return Promise.all(own.map(work => card(group, app, work)));
}

/**
 * Only a final rollback can be dismissed. If the member repeated the work before that, both could count.
 * @param {Group} group
 * @param {App} app
 * @param {import('../hhs.js').Account} work
 */
async function card(group, app, work) {
  const operations = /** @type {Operation[]} */ (work.do ?? []);
  const description = operations.length > 0 ? await app.describe?.(group, operations[0]) : { title: 'Your change of the rules', canRetry: false };
  const { title = titleOf(group, operations[0]), reason = work.reason, canRetry = true } = description ?? {};
  const isAllowed = canRetry && await group.allows(operations).catch(() => false);   // new rules may lack its map
  return h('article.notice', { 'data-key': work.entry },
    h('div.row', { role: 'status' }, h('b.grow', {}, title), h('span.badge.void', {}, 'rolled back')),
    h('p', {}, reason),
    !work.isFinal && h('p.hint', {}, 'This is not final, so it can still go through. Do not enter it again yet.'),
    h('div.actions', {},
      isAllowed && button('Retry', () => group.space.retry(work.entry), 'button'),
      group.canWrite && work.isFinal && button('Dismiss', () => group.space.dismiss(work.entry))));
}

/**
 * Quotes the item's texts, so that the member can recognize and copy them. Ids and keys are left out.
 * @param {Group} group
 * @param {Operation} operation
 */
function titleOf(group, [map, action, , item]) {
  if (action === 'delete') return `Your removal from ${map}`;
  const ids = [group.me, ...group.people.keys()];
  const texts = Object.values(item).filter(value => typeof value === 'string' && !ids.some(id => value.endsWith(id)));
  return texts.length > 0 ? `Your change of ${map}: ${texts.join(', ')}` : `Your change of ${map}`;
}
