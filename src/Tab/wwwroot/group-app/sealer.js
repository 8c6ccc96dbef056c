// The always-on sealer: a member's machine that runs `hhs sealer`, and makes changes final while all pages are closed.
// It joins like a person, under a fixed name. Any member can take that name, so an owner compares the code of its key.
import { button, copyable, folded } from './controls.js';
import { h } from './dom.js';
import { LastLink } from './invitations.js';
import { phraseForm } from './phrase.js';

/** @import { Member } from '../hhs.js' */
/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */

export const SealerName = 'Always-on sealer';
const DaySeconds = 24 * 3600;

const link = new LastLink();

/**
 * A member who needs a manager's decision stays in the ordinary list, which offers that.
 * @param {Group} group
 * @param {Member} member
 */
export function claimsToBeSealer(group, { person, right, devices, isExtra, isShutOut }) {
  if (right !== 'write' || devices.length !== 1 || isExtra || isShutOut) return false;
  return group.people.get(person)?.name === SealerName;
}

/**
 * The name alone must not count, or a member could leave the lists of payers and voters by taking it.
 * @param {Group} group
 * @param {Member} member
 */
export function isAlwaysOnSealer(group, member) {
  return claimsToBeSealer(group, member) && member.devices[0] === group.sealing.device;
}

/**
 * @param {Group} group
 * @param {(person: string) => Child[]} personActions The controls that an ordinary member's card has.
 */
export function sealerCards(group, personActions) {
  const machines = group.allMembers.filter(member => claimsToBeSealer(group, member));
  const hasSealer = machines.some(machine => isAlwaysOnSealer(group, machine));
  return [...machines.map(machine => machineCard(group, machine, personActions)), group.isOwner && !hasSealer && setupCard(group)];
}

/**
 * @param {Group} group
 * @param {Member} machine
 * @param {(person: string) => Child[]} personActions
 */
async function machineCard(group, { person, devices: [device] }, personActions) {
  const isSealing = device === group.sealing.device;
  const actions = await h('div.actions', {}, ...personActions(person));
  return h('article', { 'data-key': device },
    group.personRow(person, `${isSealing ? 'makes changes final' : 'counts as a member'} · reads everything`),
    h('pre', { translate: 'no' }, `Code: ${codeOf(device)}`),
    group.isOwner && isSealing && h('p.hint', {}, 'If this machine fails, take over in Settings, and then remove it.'),
    group.isOwner && !isSealing && confirmation(group, device),
    !isSealing && actions.hasChildNodes() && folded('This is a person', actions),
    group.canManage && h('div.actions', {}, button('Remove', () => remove(group, person))));
}

/**
 * @param {Group} group
 * @param {string} device
 */
function confirmation(group, device) {
  if (!group.isOnline) return h('p.hint', {}, 'Confirming it needs a connection.');
  const sealsElsewhere = group.sealing.isMember && !group.sealing.isThisDevice;
  return [
    h('p.hint', {}, 'Confirm only if your machine shows this whole code. Any member can take its name.'),
    sealsElsewhere && h('p.hint', {}, 'Another device makes changes final now. Confirm there, or let it sync and close it first.'),
    phraseForm(group, 'Confirm the sealer', words => appoint(group, words, device)),
  ];
}

/**
 * Makes a device the sealer. It syncs first, because seals that have not arrived here would stop counting.
 * @param {Group} group
 * @param {string} words
 * @param {string} [device] The default is this device.
 */
export async function appoint(group, words, device) {
  if (!await group.catchUp()) throw new Error('The latest changes have not arrived yet. Try again when you are online.');
  try {
    await group.space.appointSealer(words, device);
  } catch (error) {
    const missesKey = error instanceof Error && error.message.includes('force the appointment');
    if (!missesKey || !confirm('This device cannot read the latest changes yet. Go on, although final changes may be undone?')) throw error;
    await group.space.appointSealer(words, device, { force: true });
  }
}

/** @param {Group} group */
async function setupCard({ space, canSend }) {
  const isUsable = await link.state(space) === 'usable';
  const makeCommand = () => link.renew(space, { uses: 1, expires: DaySeconds });   // the link stays in the shell's history
  return h('article', { 'data-key': 'sealer' },
    h('p', {}, 'A Linux machine that stays on can make changes final while all pages are closed. It reads everything, so keep it in a member’s home.'),
    isUsable && copyable('The sealer’s command', `hhs sealer ${quote(link.url)} --install`),
    isUsable && h('p.hint', {}, 'Run this on the machine within a day. It then appears here, for you to confirm.'),
    !isUsable && canSend && h('div.actions', {}, button('Set up an always-on sealer', makeCommand)));
}

/**
 * @param {Group} group
 * @param {string} person
 */
async function remove(group, person) {
  const warning = person === group.sealing.person ? ' An owner should take over first, or nothing becomes final.' : '';
  if (!confirm(`Remove this sealer?${warning}`)) return;
  await group.catchUp();
  await group.space.removeMember(person);
}

/**
 * The first 80 bits of a key id, as `hhs sealer` prints them.
 * @param {string} device
 */
function codeOf(device) {
  const bytes = [...atob(device).slice(0, 10)].map(byte => byte.charCodeAt(0).toString(16).padStart(2, '0'));
  return bytes.join('').toUpperCase().replace(/.{4}(?!$)/g, '$& ');
}

/**
 * A page's path can contain characters that a shell would execute.
 * @param {string} url
 */
const quote = url => `'${url.replaceAll("'", '%27')}'`;
