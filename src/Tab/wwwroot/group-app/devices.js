// A member's own devices: their names and their last use, and removing a lost one.
import { field, folded, form, irreversible } from './controls.js';
import { dayOf } from './days.js';
import { h } from './dom.js';
import { phraseForm } from './phrase.js';

/** @import { Hhs } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @typedef {Awaited<ReturnType<Hhs['devices']>>[number]} Device */

const Systems = ['iPhone', 'iPad', 'Android', 'Windows', 'Mac', 'Linux'];

let describedOn = '';

/**
 * Names the device and notes its use, once a day, so that the member can recognize it after its loss.
 * @param {Hhs} hhs
 */
export async function describeThisDevice(hhs) {
  if (describedOn === new Date().toDateString()) return;
  describedOn = new Date().toDateString();
  const [device, ...others] = await hhs.devices();
  if (device.isRemoved) return;
  if (device.isSignedOut || new Date(device.usedAt ?? 0).toDateString() !== describedOn) await hhs.noteUse();
  if (!hasDefaultName(device)) return;
  const system = Systems.find(one => navigator.userAgent.includes(one)) ?? 'Device';
  const plain = `${system} since ${new Date().toISOString().slice(0, 10)}`;
  const taken = others.map(({ name }) => name);
  let name = plain;
  for (let number = 2; taken.includes(name); number++) name = `${plain} (${number})`;
  await hhs.nameDevice(device.key, name);
}

/**
 * A device that has signed out must stay removable: a thief can fake that, and it counts towards a member's limit.
 * @param {Group} group
 */
export async function devicesCard(group) {
  const devices = (await group.hhs.devices()).filter(device => !device.isRemoved);
  const signedOut = devices.filter(device => device.isSignedOut && !device.isThis);
  return h('article', { 'data-key': 'devices' },
    h('h2', {}, 'Your devices'),
    devices.filter(device => !signedOut.includes(device)).map(device => row(group, device)),
    signedOut.length > 0 && folded('Earlier devices',
      h('p.hint', {}, 'These have signed out. If somebody else had one of them, remove it as lost.'),
      signedOut.map(device => row(group, device))),
    h('p.hint', {}, 'To add a device, open this site there, and choose “I am a member on another device”. It asks for your recovery phrase.'));
}

/** @param {Device} device */
const hasDefaultName = ({ name }) => !name || /^browser(-\d+)?$/.test(name);

/**
 * The first template has ended a name with a part of the device's key.
 * @param {Device} device
 */
const nameOf = device => hasDefaultName(device) ? 'A new device' : String(device.name).replace(/(?<day> since \S+) \(\w{4}\)$/, '$<day>');

/**
 * @param {Group} group
 * @param {Device} device
 */
function row(group, device) {
  const use = device.isThis ? 'this device' : device.usedAt && `last used ${dayOf(device.usedAt)}`;
  const nameField = field('input', 'name', 'The device’s name', { value: nameOf(device), maxlength: 40 });
  return h('div.message', { 'data-key': device.key },
    h('div', {}, nameOf(device), h('small', {}, use)),
    h('div.actions', {},
      folded('Rename', form('Save', ({ name }) => group.hhs.nameDevice(device.key, name), nameField)),
      !device.isThis && folded('This one is lost', irreversible(phraseForm(group, 'Remove the device', words => remove(group, device, words))))));
}

/**
 * It syncs first, because an old space ignores the device's changes that have not arrived here.
 * @param {Group} group
 * @param {Device} device
 * @param {string} words
 */
async function remove(group, device, words) {
  await group.requireServer();
  if (!confirm(`Remove “${nameOf(device)}”? Its unsent changes are lost, and guests who have not joined yet need a new invitation link.`)) return;
  await group.catchUp();
  await group.hhs.removeDevice(words, device.key);
}
