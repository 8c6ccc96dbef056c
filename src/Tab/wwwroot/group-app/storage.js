// A browser may delete a site's data, unless it has granted persistent storage.
import { h } from './dom.js';
import { redraw } from './drawing.js';

let isPersistent = false;

/** Firefox asks the user. Other browsers decide by how much the site is used, so each start asks again. */
export async function askForPersistence() {
  isPersistent = await navigator.storage?.persist?.().catch(() => false);
  redraw();
}

export function storageHint() {
  if (isPersistent) return h('p.hint', {}, 'This browser has agreed to keep your data.');
  return h('p.hint', {}, 'This browser may delete your data, and you then need your recovery phrase. A bookmark and regular visits make that less likely.');
}
