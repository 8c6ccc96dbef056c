import { field, form, h } from '../group-app.js';

/** @import { Group } from '../group-app.js' */

/** @param {Group} group */
export async function bank(group) {
  const accounts = await group.map('Accounts').all();
  const payees = group.members.filter(({ person }) => person !== group.me && accounts.has(person));
  const canPay = group.canWrite && accounts.has(group.me) && payees.length > 0;

  // Trust only the final balance: a payer can still spend the rest elsewhere.
  const final = /** @type {Record<string, { minutes: number }>} */ ((await group.space.readFinal()).Accounts ?? {});

  /** @param {string} person */
  function account(person) {
    const minutes = accounts.get(person)?.minutes;
    const finalMinutes = final[person]?.minutes ?? 0;
    return group.personRow(person, '',
      minutes === undefined
        ? [h('small', {}, 'no account'), group.action('Open account', [['Accounts', 'put', person, { minutes: 120 }]])]
        : [h('b', {}, `${minutes} min`), minutes !== finalMinutes && h('span.badge.pending', {}, `${finalMinutes} min are saved`)]);
  }

  /**
   * `group.transact` would require that `lastPayment` is unchanged, but payments from two devices do not conflict.
   * @param {Record<string, any>} values
   */
  const pay = ({ to, minutes, note }) => group.space.transact({ do: payment(group, to, minutes, note) });

  return h('section', {},
    h('article', {}, h('h2', {}, 'Time bank'), group.members.map(({ person }) => account(person))),
    group.canWrite && !canPay && h('p.hint', {}, 'To pay, you and another member need an account. Managers open them here.'),
    canPay && h('article', {}, form('Pay', pay,
      group.chooseMember('to', 'To', { members: payees }),
      field('input', 'minutes', 'Minutes', { type: 'number', min: 1, max: 999_999 }),
      field('input', 'note', 'For which help?'))),
    group.latest('Payments', { search: ['note'] }, (paid, key) => h('article', {},
      group.byline('Payments', key, paid),
      h('p', {}, `${paid.minutes} min to ${group.nameOf(paid.to)}: ${paid.note}`),
      h('div.actions', {}, group.action('Remove the receipt', [['Payments', 'delete', key]])))));
}

/**
 * The receipt and both balances change together, or not at all.
 * @param {Group} group
 * @param {string} to
 * @param {number} minutes
 * @param {string} note
 * @returns {import('../group-app.js').Operation[]}
 */
function payment(group, to, minutes, note) {
  const { me } = group;
  const key = group.newKey();
  return [
    ['Payments', 'put', key, { by: me, at: Date.now(), to, minutes, note }],
    ['Accounts', 'increment', me, { minutes: -minutes }],
    ['Accounts', 'increment', to, { minutes }],
    ['Accounts', 'update', me, { lastPayment: key }],   // so one transfer cannot back two receipts
  ];
}
