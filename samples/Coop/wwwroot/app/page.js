// The frame around the views: the connection, the sealer, the tabs, and the member's rolled-back work.
import { bank } from './bank.js';
import { button } from './controls.js';
import { h } from './dom.js';
import { forum } from './forum.js';
import { members } from './members.js';
import { polls } from './polls.js';
import { tools } from './tools.js';

/** @import { Coop, Operation } from './coop.js' */

const tabs = [
  { hash: '#forum', title: 'Forum', view: forum },
  { hash: '#polls', title: 'Polls', view: polls },
  { hash: '#tools', title: 'Tools', view: tools },
  { hash: '#time', title: 'Time', view: bank },
  { hash: '#members', title: 'Members', view: members },
];

/** @param {Coop} coop */
export async function page(coop) {
  const shown = tabs.find(tab => tab.hash === location.hash) ?? tabs[0];
  const isOnline = (await coop.hhs.peers()).some(peer => peer.isConnected);
  const rolledBack = (await coop.space.review()).filter(work => work.author === coop.me && work.do?.length);
  return h('div', {},
    h('header', {},
      h('div.row', {}, h('h1.grow', {}, 'Our co-op'), h(isOnline ? 'span.online' : 'span.offline', {}, isOnline ? 'Online' : 'Offline'), coop.avatar(coop.me)),
      sealing(coop)),
    h('nav', {}, tabs.map(tab => h('a', { href: tab.hash, 'aria-current': tab === shown }, tab.title))),
    h('main', { 'data-key': shown.hash },
      coop.access === 'ended' && h('article.notice', {}, 'You were removed from this co-op. You still see it as it was then.'),
      rolledBack.map(work => notice(coop, work)),
      shown.view(coop)));
}

/** @param {Coop} coop */
async function sealing(coop) {
  const { person, isThisDevice, unsealed } = await coop.space.sealing();
  const sealer = isThisDevice ? 'This device' : `${coop.nameOf(person ?? '')}’s device`;
  return h('small', {}, `${sealer} makes changes final · ${unsealed === 0 ? 'all final' : `${unsealed} not final`}`);
}

/**
 * @param {Coop} coop
 * @param {import('../hhs.js').Account} work
 */
async function notice(coop, work) {
  const operations = /** @type {Operation[]} */ (work.do);
  const [[map, action]] = operations;
  const isReturn = map === 'Loans' && action === 'delete';   // its loan has ended, so a retry would fail
  const mayComeBack = map === 'Payments' && action === 'put' && !work.isFinal;   // if it were dismissed and made again, both could count
  return h('article.notice', { 'data-key': work.entry },
    h('div.row', {}, h('b.grow', {}, describe(coop, operations[0])), h('span.badge.void', {}, 'rolled back')),
    h('p', {}, isReturn ? 'Your return came too late, and has changed nothing.' : work.reason),
    mayComeBack && h('p.hint', {}, 'This is not final, so the payment can still go through. Do not make it again yet.'),
    h('div.actions', {},
      !isReturn && await coop.allows(operations) && button('Retry', () => coop.space.retry(work.entry), 'button'),
      coop.canWrite && !mayComeBack && button('Dismiss', () => coop.space.dismiss(work.entry))));
}

/**
 * @param {Coop} coop
 * @param {Operation} operation
 */
async function describe(coop, [map, action, key, value]) {
  const item = /** @type {any} */ (value);
  if (map === 'Loans') return `Your ${action === 'put' ? 'loan' : 'return'}: ${(await coop.map('Tools').get(key))?.name ?? 'a tool'}`;
  if (map === 'Votes' && item) return `Your vote: ${(await coop.map('Polls').get(item.poll))?.question ?? 'a poll'}`;
  if (map === 'Payments' && item) return `Your payment of ${item.minutes} min to ${coop.nameOf(item.to)}`;
  if (map === 'Posts' && item) return `Your post: ${item.text}`;
  return `Your change of ${map}`;
}
