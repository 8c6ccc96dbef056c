// The always-on sealer: a member's machine that runs `hhs sealer`, and makes changes final while all pages are closed.
// It joins like a person, under a fixed name. Any member can take that name, so an owner compares the code of its key.
import { button, copyable } from './controls.js';
import { h } from './dom.js';
import { linkTo } from './invitations.js';
import { phraseForm } from './phrase.js';

/** @import { Member } from '../hhs.js' */
/** @import { Group } from './group.js' */

export const SealerName = 'Always-on sealer';
const DaySeconds = 24 * 3600;

/** @type {{ id?: string, command: string, expiresAt: number } | null} The command that this page has made. */
let made = null;

/**
 * A member who needs a manager's decision stays in the ordinary list, which offers that.
 * @param {Group} group
 * @param {Member} member
 */
export function isAlwaysOnSealer(group, { person, right, devices, isExtra, isShutOut }) {
  if (right !== 'write' || devices.length !== 1 || isExtra || isShutOut) return false;
  return group.people.get(person)?.name === SealerName;
}

/** @param {Group} group */
export function sealerCard(group) {
  const machines = group.allMembers.filter(member => isAlwaysOnSealer(group, member));
  const hasSealer = machines.some(({ devices }) => devices[0] === group.sealing.device);
  return [...machines.map(machine => machineCard(group, machine)), group.isOwner && !hasSealer && setupCard(group)];
}

/**
 * @param {Group} group
 * @param {Member} machine
 */
function machineCard(group, { person, devices: [device] }) {
  const isSealing = device === group.sealing.device;
  return h('article', { 'data-key': device },
    group.personRow(person, `${isSealing ? 'makes changes final' : 'not confirmed'} · reads everything`),
    h('pre', { translate: 'no' }, `Code: ${codeOf(device)}`),
    group.isOwner && isSealing && h('p.hint', {}, 'If this machine fails, take over in Settings, and then remove it.'),
    group.isOwner && !isSealing && confirmation(group, device),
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
  await group.space.appointSealer(words, device);
}

/** @param {Group} group */
async function setupCard({ space, isOnline }) {
  const last = made;
  const unused = await unusedLinks();
  const isUsable = last?.id !== undefined && unused.includes(last.id) && Date.now() < last.expiresAt;

  async function unusedLinks() {
    return (await space.links()).filter(one => one.used === 0).map(one => one.link);
  }

  // The link stays in the shell's history, so it works only once.
  async function makeCommand() {
    const before = await unusedLinks();
    const invitation = await space.invite({ right: 'write', expires: DaySeconds });
    const id = (await unusedLinks()).find(one => !before.includes(one));
    made = { id, command: `hhs sealer ${quote(linkTo(invitation))} --install`, expiresAt: Date.now() + 1000 * DaySeconds };
  }

  return h('article', { 'data-key': 'sealer' },
    h('p', {}, 'A Linux machine that stays on can make changes final while all pages are closed. It reads everything, so keep it in a member’s home.'),
    isUsable && copyable('The sealer’s command', last.command),
    isUsable && h('p.hint', {}, 'Run this on the machine within a day. It then appears here, for you to confirm.'),
    !isUsable && isOnline && h('div.actions', {}, button('Set up an always-on sealer', makeCommand)));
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
 * @param {string} link
 */
const quote = link => `'${link.replaceAll("'", '%27')}'`;
