import { field, form } from './controls.js';
import { h } from './dom.js';

/** @import { Coop } from './coop.js' */

/** @param {Coop} coop */
export async function bank(coop) {
  const accounts = await coop.map('Accounts').all();
  const people = (await coop.space.members()).map(member => member.person);
  const payees = people.filter(person => person !== coop.me && accounts.has(person));
  const payments = await coop.map('Payments').find({ orderBy: { at: 'desc' }, take: 20 });
  const canPay = payees.length > 0 && await coop.allows(payment(coop, payees[0], 1, ''));

  // Trust only the final balance: a payer can still spend the rest elsewhere.
  const final = /** @type {Record<string, { minutes: number }>} */ (await coop.space.items('Accounts', { final: true }));

  /** @param {string} person */
  function account(person) {
    const minutes = accounts.get(person)?.minutes;
    const finalMinutes = final[person]?.minutes ?? 0;
    return h('div.row', { 'data-key': person },
      coop.avatar(person),
      h('b.grow', {}, coop.nameOf(person)),
      minutes === undefined
        ? [h('small', {}, 'no account'), coop.action('Open account', [['Accounts', 'put', person, { minutes: 120 }]])]
        : [minutes !== finalMinutes && h('span.badge.pending', {}, `${finalMinutes} min are final`), h('b', {}, `${minutes} min`)]);
  }

  return h('section', {},
    h('article', {}, h('h2', {}, 'Time bank'), people.map(account)),
    canPay && h('article', {}, form('Pay', ({ to, minutes, note }) => coop.space.transact({ do: payment(coop, to, Number(minutes), note) }),
      h('select', { name: 'to', 'aria-label': 'Payee' }, payees.map(person => h('option', { value: person, 'data-key': person }, coop.nameOf(person)))),
      field('input', 'minutes', 'Minutes', { type: 'number', min: 1 }),
      field('input', 'note', 'For which help?'))),
    [...payments].map(([key, paid]) => h('article', { 'data-key': key },
      coop.byline('Payments', key, paid),
      h('p', {}, `${paid.minutes} min to ${coop.nameOf(paid.to)}: ${paid.note}`),
      h('div.actions', {}, coop.action('Remove the receipt', [['Payments', 'delete', key]])))));
}

/**
 * The receipt and both balances change together, or not at all.
 * @param {Coop} coop
 * @param {string} to
 * @param {number} minutes
 * @param {string} note
 * @returns {import('./coop.js').Operation[]}
 */
function payment({ me }, to, minutes, note) {
  const key = `${crypto.randomUUID()}:${me}`;
  return [
    ['Payments', 'put', key, { by: me, at: Date.now(), to, minutes, note }],
    ['Accounts', 'increment', me, { minutes: -minutes }],
    ['Accounts', 'increment', to, { minutes }],
    ['Accounts', 'update', me, { lastPayment: key }],   // so one transfer cannot back two receipts
  ];
}
