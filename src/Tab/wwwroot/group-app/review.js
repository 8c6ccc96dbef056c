// The member's own transactions that were rolled back.
import { button } from './controls.js';
import { h } from './dom.js';

/** @import { Account } from '../hhs.js' */
/** @import { Group, Operation } from './group.js' */
/** @import { App } from './start.js' */
/** @typedef {{ title?: string, reason?: string, canRetry?: boolean }} Description Each missing property has a default. */

/** @type {Map<string, Promise<object | undefined>>} The item that each transaction has edited. Reading an old version is slow. */
const editedItems = new Map();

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
 * @param {Account} work
 */
async function card(group, app, work) {
  const operations = /** @type {Operation[]} */ (work.do ?? []);
  const description = operations.length > 0 ? await app.describe?.(group, operations[0]) : { title: 'Your change of the rules', canRetry: false };
  const { title = await titleOf(group, work, operations[0]), reason = await reasonOf(group, work), canRetry = true } = description ?? {};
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
 * A rule's reason is written for members. The library's own reason for a missing item names only its key.
 * @param {Group} group
 * @param {Account} work
 */
async function reasonOf(group, work) {
  if (!work.reason.includes('there is no item')) return work.reason;
  const edited = (work.do ?? []).map(([map, , key]) => `${map} ${key}`);
  for (const entry of work.winners) {
    const winner = await group.space.explain(entry);
    const hasRemoved = winner.do?.some(([map, action, key]) => action === 'delete' && edited.includes(`${map} ${key}`));
    if (hasRemoved) return `${group.nameOf(winner.author)} removed this first.`;
  }
  return 'This no longer exists.';
}

/**
 * Quotes the item as the member saw it after her change, so that she can recognize and copy it.
 * @param {Group} group
 * @param {Account} work
 * @param {Operation} operation
 */
async function titleOf(group, { entry }, [map, action, key, value]) {
  if (action === 'delete') return `Your removal from ${map}`;
  if (action !== 'put' && !editedItems.has(entry)) {
    const reading = group.map(map).all({ at: [entry] });
    editedItems.set(entry, reading.then(items => items.get(key), () => undefined));
  }
  const item = await editedItems.get(entry) ?? value;
  const texts = Object.entries(item).map(([name, property]) => textOf(group, name, property)).filter(Boolean);
  return texts.length > 0 ? `Your change of ${map}: ${texts.join(', ')}` : `Your change of ${map}`;
}

/**
 * Returns an empty text for keys, times and nested values.
 * @param {Group} group
 * @param {string} name
 * @param {unknown} value
 */
function textOf(group, name, value) {
  if (value === true) return name;
  if (typeof value === 'number' && name !== 'at') return `${name} ${value}`;
  if (typeof value !== 'string') return '';
  if (group.people.has(value)) return `${name} ${group.nameOf(value)}`;
  const endsWithId = /[\w+/]{43}=$/.test(value);
  return endsWithId ? '' : value;
}
