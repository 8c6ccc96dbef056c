import { field, form, h } from '../group-app.js';

/** @import { Group } from '../group-app.js' */

/** @param {Group} group */
export async function tools(group) {
  const add = (/** @type {string} */ name) => group.map('Tools').add(group.declared('Tools', { by: group.me, at: Date.now(), name }));
  const lend = form('Lend', ({ name }) => add(name), field('input', 'name', 'A tool of yours'));
  return h('section', {},
    group.canWrite && h('article', {}, lend),
    group.list('Tools', { orderBy: 'name', take: 50, search: ['name'] }, (tool, key) => card(group, key, tool), 'No tools yet.'));
}

/**
 * A lent tool can be deleted only with its loan, as when its owner is erased.
 * @param {Group} _group
 * @param {string} map
 * @param {string} key
 * @returns {import('../group-app.js').Operation[] | undefined}
 */
export function deleteItem(_group, map, key) {
  return map === 'Tools' ? [['Loans', 'delete', key], ['Tools', 'delete', key]] : undefined;
}

/**
 * A loan has its tool's key, so a tool has one borrower at a time.
 * @param {Group} group
 * @param {string} key
 * @param {{ by: string, name: string }} tool
 */
async function card(group, key, tool) {
  const loan = await group.map('Loans').get(key);
  const state = loan ? `borrowed by ${group.nameOf(loan.by)}` : 'available';
  const [returnLabel, returnTag] = loan?.by === group.me ? ['Return', 'button'] : ['Mark as returned', 'button.danger'];
  const isListed = await group.map('Tools').isFinal(key);
  return h('article', {},
    h('div.row', {},
      h('div.grow', {}, h('h2', {}, tool.name), h('small', {}, `From ${group.nameOf(tool.by)} · ${state}`)),
      group.finality(isListed ? 'Loans' : 'Tools', key)),
    h('div.actions', {},
      loan
        ? group.action(returnLabel, [['Loans', 'delete', key]], returnTag, [unchanged('Loans', key, loan)])
        : group.action('Borrow', [['Loans', 'put', key, group.declared('Loans', { by: group.me, at: Date.now() })]], 'button'),
      group.action('Withdraw', [['Tools', 'delete', key]])));
}

/**
 * The condition that an item is still the one on the screen. Without it, an offline return could end the next loan.
 * @param {string} map
 * @param {string} key
 * @param {object} item
 * @returns {[string, string, object]}
 */
function unchanged(map, key, item) {
  return [map, 'equals', Object.fromEntries(Object.entries(item).map(([name, value]) => [`${key}/${name}`, value]))];
}
