// The managers' devices keep every file, so that none depends on the server and its author alone. Other devices download only what they show.
// The library bounds these copies, deletes them when the group forgets their items, and gives them to a server that lacks them.
import { h } from './dom.js';
import { redraw } from './drawing.js';

/** @import { Group } from './group.js' */

/** A page cannot read a larger file. */
const FileBytesMax = 64 << 20;
const PollMs = 2000;

let isKeeping = false;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let poll;

/** @param {Group} group */
export async function keepFiles({ hhs, canManage }) {
  if (isKeeping === canManage) return;
  isKeeping = canManage;
  await hhs.setFetchMax(canManage ? FileBytesMax : 0);
}

/** @param {Group} group */
export async function filesHint(group) {
  const rule = 'The managers’ devices keep every photo. Until they have opened the app, a new photo is only on the server and with its author.';
  const isAlone = group.canManage && !group.members.some(({ person, right }) => person !== group.me && ['manage', 'own'].includes(right));
  const advice = isAlone && ' You are the only manager, so your own photos are only on your devices and the server.';
  return [h('p.hint', {}, rule, advice), group.canManage && h('p', {}, await stateOfCopies(group))];
}

/** @param {Group} group */
async function stateOfCopies(group) {
  await keepFiles(group);
  const { count, overLimit } = await group.hhs.missingAttachments();
  if (count === 0) return 'This device has all photos.';
  clearTimeout(poll);
  poll = setTimeout(redraw, PollMs);   // no event reports a download
  const lack = `This device lacks photos or their previews: ${count}.`;
  if (overLimit > 0) return `${lack} It has no room for ${overLimit} of them: it keeps at most 4 GB, and less if the browser is full.`;
  return `${lack} They come while the app is open and online, if the server has them.`;
}
