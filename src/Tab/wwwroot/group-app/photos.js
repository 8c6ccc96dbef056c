// Photos in items. The rules declare such a field as "map?", so another member can put any object there.
import { button, download, field } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { withoutMetadata } from './photo-copy.js';

/** @import { Attachment, HhsError } from '../hhs.js' */
/** @import { Group } from './group.js' */
/** @typedef {'loading' | 'missing' | 'unsent' | 'ready' | 'unreadable'} State */

/** A larger picture is downloaded only on request. Previews are smaller. */
const ShownBytesMax = 1 << 20;
const RetryMs = 10_000;
const PollMs = 2000;

/** @type {Map<string, State>} */
const states = new Map();

/** A form's optional field. Pass its value to `attach`. */
export const photoField = (name = 'photo') => field('input', name, 'Photo', { type: 'file', accept: 'image/*', required: false });

/**
 * Stores a chosen photo without its position, and returns the value for the item.
 * @param {Group} group
 * @param {File} [file]
 */
export async function attach(group, file) {
  if (!file?.name) return undefined;
  return group.hhs.attach(await withoutMetadata(file));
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
  const canSave = shown !== photo || !isSmall;
  const save = async () => {
    if ((await group.hhs.attachment(photo)).here < photo.size) await group.requireServer();
    download(await group.hhs.blob(photo));
  };
  return h('div', {},
    isSmall ? image(group, shown, photo) : h('small', {}, 'This photo has no preview.'),
    h('div.actions', {}, canSave && button(`Save the photo (${(photo.size / 1e6).toFixed(1)} MB)`, save)));
}

const delay = (/** @type {number} */ ms) => new Promise(resolve => setTimeout(resolve, ms));
const unreadable = () => h('small', {}, 'This photo cannot be shown.');

/**
 * @param {Group} group
 * @param {Attachment} file
 * @param {Attachment} original
 */
async function image({ hhs }, file, original) {
  const id = JSON.stringify(file);
  const onerror = () => setState('unreadable');

  /** @param {State} state */
  function setState(state) {
    if (states.get(id) === state || states.get(id) === 'unreadable') return;
    states.set(id, state);
    redraw();
  }

  /** @param {Attachment} one */
  async function isOnlyHere(one) {
    const { here, isElsewhere } = await hhs.attachment(one);
    return here >= one.size && !isElsewhere;
  }

  // The count of unsent changes leaves files out, and no event reports an upload.
  async function followUpload() {
    while (await isOnlyHere(original) || await isOnlyHere(file)) {
      setState('unsent');
      await delay(PollMs);
    }
    setState('ready');
  }

  async function load() {
    states.set(id, 'loading');
    try {
      if ((await hhs.attachment(file)).here < file.size) setState('missing');
      await hhs.url(file);
      await followUpload();
    } catch (failure) {
      if (['InvalidOperation', 'Malformed'].includes(/** @type {HhsError} */ (failure).code)) return onerror();
      await delay(RetryMs);
      states.delete(id);
      redraw();
    }
  }

  if (!states.has(id)) load();
  if (states.get(id) === 'loading') return h('p.empty', {}, 'Loading the photo…');
  if (states.get(id) === 'missing') return h('p.empty', {}, 'The photo has not arrived yet.');
  if (states.get(id) === 'unreadable') return unreadable();
  const src = await hhs.url(file);   // asked each time, because old URLs are revoked
  return h('div', {},
    h('img', { src, alt: 'Photo', onerror }),
    states.get(id) === 'unsent' && h('small', { 'data-unstored': '' }, 'This photo is not sent yet.'));
}
