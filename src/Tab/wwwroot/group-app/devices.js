// A member's own devices: naming them, and removing a lost one.
import { field, folded, form } from './controls.js';
import { h } from './dom.js';
import { phraseForm } from './phrase.js';

/** @import { Hhs } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @typedef {Awaited<ReturnType<Hhs['devices']>>[number]} Device */

const Systems = ['iPhone', 'iPad', 'Android', 'Windows', 'Mac', 'Linux'];

/**
 * Names the device, so that the member can recognize it after its loss. The library refuses a name that another of her devices has.
 * @param {Hhs} hhs
 */
export async function nameThisDevice(hhs) {
  const [device, ...others] = await hhs.devices();
  if (!hasDefaultName(device)) return;
  const system = Systems.find(one => navigator.userAgent.includes(one)) ?? 'Device';
  const plain = `${system} since ${new Date().toISOString().slice(0, 10)}`;
  const taken = others.map(({ name }) => name);
  let name = plain;
  for (let number = 2; taken.includes(name); number++) name = `${plain} (${number})`;
  await hhs.nameDevice(device.key, name);
}

/** @param {Group} group */
export async function devicesCard(group) {
  const devices = (await group.hhs.devices()).filter(device => !device.isRemoved);
  return h('article', { 'data-key': 'devices' },
    h('h2', {}, 'Your devices'),
    devices.map(device => row(group, device)),
    devices.length > 1 && h('p.hint', {}, 'A device that has signed out stays in this list, until you remove it as lost.'),
    h('p.hint', {}, 'To add a device, open this site there, and choose “I am a member on another device”. It asks for your recovery phrase.'));
}

/** @param {Device} device */
const hasDefaultName = ({ name }) => !name || name.startsWith('browser');

/**
 * The first template has ended a name with a part of the device's key.
 * @param {Device} device
 */
const nameOf = device => hasDefaultName(device) ? 'A new device' : String(device.name).replace(/ \(\w{4}\)$/, '');

/**
 * @param {Group} group
 * @param {Device} device
 */
function row(group, device) {
  const canRemove = !device.isThis && group.isOnline;
  const nameField = field('input', 'name', 'The device’s name', { value: nameOf(device), maxlength: 40 });
  return h('div.message', { 'data-key': device.key },
    h('div', {}, nameOf(device), device.isThis && h('small', {}, 'this device')),
    h('div.actions', {},
      folded('Rename', form('Save', ({ name }) => rename(group, device, name), nameField)),
      canRemove && folded('This one is lost', phraseForm(group, 'Remove the device', words => remove(group, device, words)))));
}

/**
 * @param {Group} group
 * @param {Device} device
 * @param {string} name
 */
async function rename({ hhs }, { key }, name) {
  if ((await hhs.devices()).some(other => other.key !== key && other.name === name)) throw new Error('Another of your devices has had that name.');
  await hhs.nameDevice(key, name);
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
