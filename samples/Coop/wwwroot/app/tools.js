import { field, form } from './controls.js';
import { h } from './dom.js';

/** @import { Coop } from './coop.js' */

/** @param {Coop} coop */
export async function tools(coop) {
  const all = await coop.map('Tools').find({ orderBy: 'name' });
  const lend = form('Lend', ({ name }) => coop.map('Tools').add({ by: coop.me, name }), field('input', 'name', 'A tool of yours'));
  return h('section', {},
    coop.canWrite && h('article', {}, lend),
    all.size === 0 && h('p.empty', {}, 'No tools yet.'),
    [...all].map(([key, tool]) => card(coop, key, tool)));
}

/**
 * A loan has its tool's key, so a tool has one borrower at a time.
 * @param {Coop} coop
 * @param {string} key
 * @param {{ by: string, name: string }} tool
 */
async function card(coop, key, tool) {
  const loan = await coop.map('Loans').get(key);
  const state = loan ? `borrowed by ${coop.nameOf(loan.by)}` : 'available';
  const isListed = await coop.map('Tools').isFinal(key);
  return h('article', { 'data-key': key },
    h('div.row', {},
      h('div.grow', {}, h('h2', {}, tool.name), h('small', {}, `From ${coop.nameOf(tool.by)} · ${state}`)),
      coop.finality(isListed ? 'Loans' : 'Tools', key)),
    h('div.actions', {},
      loan
        ? coop.action('Return', [['Loans', 'delete', key]], 'button', [unchanged('Loans', key, loan)])
        : coop.action('Borrow', [['Loans', 'put', key, coop.declared('Loans', { by: coop.me, at: Date.now() })]], 'button'),
      coop.action('Withdraw', [['Tools', 'delete', key]])));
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
