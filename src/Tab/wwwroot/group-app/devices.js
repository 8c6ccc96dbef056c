// A member's own devices: adding this one, and revoking a lost one.
import { button, folded, notice } from './controls.js';
import { h } from './dom.js';
import { phraseForm } from './phrase.js';
import { appoint } from './sealer.js';

/** @import { Hhs } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @typedef {Awaited<ReturnType<Hhs['devices']>>[number]} Device */

/** The phrase that has just added this device. It stays in memory until the member has said whether another device is lost. */
let typedWords = '';

/**
 * @param {Hhs} hhs
 * @param {string} words
 * @returns {Promise<string[]>} The ids of the member's groups.
 */
export async function addThisDevice(hhs, words) {
  const ids = await hhs.addDevice(words);
  if (ids.length > 0) typedWords = words;
  return ids;
}

/**
 * Names the device, so that the member can recognize it after its loss.
 * @param {Hhs} hhs
 */
export async function nameThisDevice(hhs) {
  const [{ key, name }] = await hhs.devices();
  if (name && !name.startsWith('browser')) return;   // the library's default
  const system = ['iPhone', 'iPad', 'Android', 'Windows', 'Mac', 'Linux'].find(one => navigator.userAgent.includes(one));
  const day = new Date().toISOString().slice(0, 10);
  await hhs.nameDevice(key, `${system ?? 'Browser'} since ${day} (${key.replace(/\W/g, '').slice(0, 4)})`);
}

/** @param {Group} group */
export async function lostDeviceNotice(group) {
  if (!typedWords || !group.isOnline) return null;
  const others = (await activeDevices(group)).filter(device => !device.isThis);
  if (others.length === 0) {
    typedWords = '';
    return null;
  }
  return notice('Have you lost a device?',
    h('p', {}, 'Revoke it, so that it can no longer read or write.'),
    others.map(device => row(group, device, button(revokeLabel(group, device), () => revoke(group, device, typedWords), 'button'))),
    button('No device is lost', () => { typedWords = ''; }));
}

/** @param {Group} group */
export async function devicesCard(group) {
  /** @param {Device} device */
  const revocation = device => folded('This one is lost', phraseForm(group, revokeLabel(group, device), words => revoke(group, device, words)));

  return h('article', { 'data-key': 'devices' },
    h('h2', {}, 'Your devices'),
    (await activeDevices(group)).map(device => row(group, device, !device.isThis && group.isOnline && revocation(device))),
    h('p.hint', {}, 'To add a device, open this site there, and type your recovery phrase.'));
}

/** @param {Group} group */
const activeDevices = async group => (await group.hhs.devices()).filter(device => !device.isRemoved);

/** @param {Device} device */
const nameOf = device => device.name ?? `Device ${device.key.slice(0, 6)}`;

/** @type {(group: Group, device: Device) => boolean} */
const mustTakeOver = (group, device) => group.isOwner && device.key === group.sealing.device;

/** @type {(group: Group, device: Device) => string} */
const revokeLabel = (group, device) => mustTakeOver(group, device) ? 'Take over and revoke' : 'Revoke';

/**
 * @param {Group} group
 * @param {Device} device
 * @param {import('./dom.js').Child} control
 */
function row(group, device, control) {
  const details = [device.isThis && 'this device', device.key === group.sealing.device && 'makes changes final'];
  return h('div.message', { 'data-key': device.key },
    h('div', {}, nameOf(device), h('small', {}, details.filter(Boolean).join(' · '))),
    control);
}

/**
 * It syncs first, because the device's changes that have not arrived here are ignored afterwards.
 * @param {Group} group
 * @param {Device} device
 * @param {string} words
 */
async function revoke(group, device, words) {
  if (!confirm(`Revoke ${nameOf(device)}? Its unsent changes are lost, and its invitations stop working.`)) return;
  if (mustTakeOver(group, device)) await appoint(group, words);
  else await group.catchUp();
  await group.hhs.removeDevice(words, device.key);
}
