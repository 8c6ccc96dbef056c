// Photos in items. The rules declare such a field as "map?", so another member can put any object there.
import { button, download } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';

/** @import { Attachment, HhsError } from '../hhs.js' */
/** @import { Group } from './group.js' */

/** A larger picture is downloaded only on request. Previews are smaller. */
const ShownBytesMax = 1 << 20;
const RetryMs = 10_000;

/** @type {Map<string, 'loading' | 'ready' | 'unreadable'>} */
const states = new Map();

/** A form's optional field. Pass its value to `attach`. */
export const photoField = (name = 'photo') => h('input', { type: 'file', name, accept: 'image/*', 'aria-label': 'Photo' });

/**
 * Stores a chosen photo, and returns the value for the item.
 * @param {Group} group
 * @param {File} [file]
 */
export async function attach(group, file) {
  if (!file?.name) return undefined;
  try {
    (await createImageBitmap(file)).close();
  } catch {
    throw new Error('This browser cannot read that picture. Choose a JPEG or a PNG.');
  }
  return group.hhs.attach(file);
}

/**
 * Shows a photo's preview. The screen does not wait for it, because it can arrive much later.
 * @param {Group} group
 * @param {Attachment} [photo]
 */
export function picture(group, photo) {
  if (!photo) return null;
  const shown = photo.preview ?? photo;
  if (typeof photo.size !== 'number' || typeof shown.size !== 'number') return unreadable();
  const isSmall = shown.size <= ShownBytesMax;
  const canSave = group.isOnline && (shown !== photo || !isSmall);
  const save = async () => download(await group.hhs.blob(photo));
  return h('div', {},
    isSmall ? image(group, shown) : h('small', {}, 'This photo has no preview.'),
    h('div.actions', {}, canSave && button(`Save the original (${(photo.size / 1e6).toFixed(1)} MB)`, save)));
}

const unreadable = () => h('small', {}, 'This photo cannot be shown.');

/**
 * @param {Group} group
 * @param {Attachment} file
 */
async function image({ hhs }, file) {
  const id = JSON.stringify(file);

  function onerror() {
    states.set(id, 'unreadable');
    redraw();
  }

  async function load() {
    states.set(id, 'loading');
    try {
      await hhs.url(file);
      states.set(id, 'ready');
    } catch (failure) {
      if (['InvalidOperation', 'Malformed'].includes(/** @type {HhsError} */ (failure).code)) return onerror();
      await new Promise(resolve => setTimeout(resolve, RetryMs));
      states.delete(id);
    }
    redraw();
  }

  if (!states.has(id)) load();
  if (states.get(id) === 'loading') return h('p.empty', {}, 'The photo has not arrived yet.');
  if (states.get(id) === 'unreadable') return unreadable();
  return h('img', { src: await hhs.url(file), alt: 'Photo', onerror });   // asked each time, because old URLs are revoked
}
