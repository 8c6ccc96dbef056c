// Rules do not govern membership. The library's own roles do: managers invite and remove, and the owner appoints managers.
import { button, field, folded, form, redraw } from './controls.js';
import { h } from './dom.js';

/** @import { Coop } from './coop.js' */

const Week = 7 * 24 * 3600;
const roles = { own: 'founder', manage: 'manager', write: 'member', read: 'reader' };
let link = '';

// The rules with which this site founds a co-op. They stay unknown while the page is offline.
let siteRules = '';
fetch('rules.json').then(async response => {
  if (response.ok) siteRules = await response.text();
  redraw();
}).catch(() => {});

/** @param {Coop} coop */
export async function members(coop) {
  const all = await coop.space.members();
  const former = [...coop.people.keys()].filter(person => !all.some(member => member.person === person));
  return h('section', {},
    ['own', 'manage'].includes(coop.access) && invitations(coop),
    all.map(member => card(coop, member)),
    former.map(person => h('article', { 'data-key': person },
      h('div.row', {}, h('div.grow', {}, h('b', {}, coop.nameOf(person)), h('small', {}, 'former member')), clearName(coop, person)))),
    settings(coop));
}

/**
 * @param {Coop} coop
 * @param {string} person
 */
const clearName = (coop, person) => person !== coop.me && coop.people.has(person) && coop.action('Clear the name', [['People', 'delete', person]]);

/** @param {Coop} coop */
async function invitations({ space }) {
  const open = await space.links();

  async function invite() {
    link = `${location.origin}${location.pathname}#join=${await space.invite({ right: 'write', uses: 20, expires: Week })}`;
  }

  async function revoke() {
    for (const one of open) await space.closeLink(one.link);
    link = '';
  }

  return h('article', {},
    h('p', {}, 'A link admits up to 20 people within a week. Send it like a password.'),
    link && h('input', { readonly: '', value: link, 'aria-label': 'Invitation link' }),
    h('div.actions', {},
      link ? button('Copy the link', () => navigator.clipboard.writeText(link), 'button') : button('Invite', invite, 'button'),
      open.length > 0 && button('Revoke all links', revoke)));
}

/**
 * @param {Coop} coop
 * @param {import('../hhs.js').Member} member
 */
async function card(coop, { person, right }) {
  const { space, access } = coop;
  const name = coop.nameOf(person);
  const isModerator = await coop.map('Moderators').get(person) !== null;
  const outranks = access === 'own' ? right !== 'own' : access === 'manage' && right === 'write';
  const otherRight = right === 'manage' ? 'write' : 'manage';

  // Anybody can choose any name, so the start of the id tells namesakes apart.
  const details = [roles[right], isModerator && 'moderator', person.slice(0, 6)].filter(Boolean).join(' · ');
  return h('article', { 'data-key': person },
    h('div.row', {}, coop.avatar(person), h('div.grow', {}, h('b', {}, name), h('small', {}, details))),
    h('div.actions', {},
      isModerator
        ? coop.action('Dismiss as moderator', [['Moderators', 'delete', person]])
        : coop.action('Make moderator', [['Moderators', 'put', person, {}]]),
      clearName(coop, person),
      outranks && access === 'own' && button(`Make ${roles[otherRight]}`, () => space.setMemberRight(person, otherRight)),
      outranks && button('Remove', () => confirm(`Remove ${name}? Their changes that have not arrived here are lost.`) && space.removeMember(person))));
}

/** @param {Coop} coop */
async function settings(coop) {
  const { hhs, space } = coop;
  const words = await hhs.words();
  const canTakeOver = coop.access === 'own' && !(await space.sealing()).isThisDevice;
  const canAdopt = coop.access === 'own' && siteRules !== '' && siteRules !== coop.rules;
  return h('article', {},
    coop.canWrite && folded('Change your name', form('Rename', ({ name }) => coop.map('People').put(coop.me, { name }), field('input', 'name', 'Your name'))),
    words && folded('Your recovery phrase',
      h('p', {}, 'Write it down. It adds your other devices, and replaces a lost one.'),
      h('pre', {}, words),
      button('I have written it down', () => hhs.forgetWords())),
    canTakeOver && folded('Make changes final on this device',
      form('Take over', values => space.appointSealer(values.words), field('textarea', 'words', 'Your recovery phrase'))),
    folded('The rules', h('pre', {}, coop.rules)),
    canAdopt && folded('This site has other rules', h('pre', {}, siteRules), button('Adopt these rules', () => space.setRules(siteRules))));
}
