// Attachments: files as properties of items. Their bytes pass between page and worker as Blobs, so no tab copies them on the way.
import { isCanvasFaithful } from './canvas.js';
import { HhsError } from './link.js';

/** The attachments of one open store. */
export class Attachments {
  #link;
  #mayBeErased;             // by the app's server
  #addresses = new Map();   // by attachment, the one that was asked for last at the end

  constructor(link, mayBeErased) {
    this.#mayBeErased = mayBeErased;
    this.#link = link;
    link.ending.addEventListener('abort', () => this.#revokeBeyond(0, 0));
  }

  async add(file, { name = file?.name || 'file', type = file?.type || undefined, preview = true, keepMetadata = false, onProgress, signal } = {}) {
    if (!isBlob(file)) throw new HhsError('InvalidOperation', 'an attachment is made of a File or a Blob');
    if (typeof preview !== 'boolean' && !isBlob(preview)) throw new HhsError('InvalidOperation', "'preview' is to be a Blob, true or false");
    const making = preview === true ? previewOf(file, type) : preview;
    const { attachment } = await this.#transfer({ as: 'attach', name, type, keepMetadata }, { onProgress, signal }, file);
    const small = await making;
    if (!small) return attachment;
    const smallName = small.name || `${[...attachment.name.replace(/\.[^.]*$/, '')].slice(0, 100).join('')}.preview${small.type === Jpeg ? '.jpg' : ''}`;
    return { ...attachment, preview: await this.add(small, { name: smallName, preview: false, signal }) };
  }

  async blob(attachment, { preview, ...options } = {}) {
    const { blob, name, type } = await this.#transfer({ as: 'bytes', attachment: chosen(attachment, preview) }, options);
    return new File([blob], name, { type });
  }

  /** Callers share one transfer, which ends when the last of them gives up. */
  async url(attachment, { preview, onProgress, signal } = {}) {
    signal?.throwIfAborted();
    const wanted = chosen(attachment, preview), key = JSON.stringify([wanted?.attachment, wanted?.key, wanted?.size, wanted?.type]);
    if (this.#mayBeErased && this.#addresses.get(key)?.size > 0) await this.#revokeIfErased(key, wanted);
    signal?.throwIfAborted();
    const its = this.#addresses.get(key) ?? this.#begin(key, wanted), caller = { onProgress };
    this.#addresses.delete(key);
    this.#addresses.set(key, its);
    if (its.url) {
      report(onProgress, 1);
      return its.url;
    }
    its.callers.add(caller);
    try {
      return await unlessAborted(its.made, signal);
    } finally {
      its.callers.delete(caller);
      if (!its.url && its.callers.size === 0) {
        its.stop.abort();
        this.#addresses.delete(key);
      }
    }
  }

  status(attachment) { return this.#link.call('attachment.status', { attachment }); }

  free() { return this.#link.call('attachment.free', {}); }

  async #revokeIfErased(key, attachment) {
    const its = this.#addresses.get(key), { here } = await this.status(attachment);
    if (here > 0 || this.#addresses.get(key) !== its) return;
    URL.revokeObjectURL(its.url);
    this.#addresses.delete(key);
  }

  #begin(key, attachment) {
    const its = { callers: new Set(), stop: new AbortController(), size: 0 };
    const onProgress = part => its.callers.forEach(caller => report(caller.onProgress, part));
    its.made = this.blob(attachment, { onProgress, signal: its.stop.signal }).then(blob => {
      its.stop.signal.throwIfAborted();
      this.#revokeBeyond(AddressesMax - 1, AddressedBytesMax - blob.size);
      its.size = blob.size;
      return its.url = URL.createObjectURL(blob);
    });
    return its;
  }

  // An address keeps its bytes in the browser's memory. A picture that is shown stays when its address goes.
  #revokeBeyond(count, bytes) {
    for (const [key, { url, size }] of [...this.#addresses].reverse()) {
      if (!url || (--count >= 0 && (bytes -= size) >= 0)) continue;
      URL.revokeObjectURL(url);
      this.#addresses.delete(key);
    }
  }

  // A transfer is a listener: so it ends with its tab, and begins anew where another tab takes over.
  async #transfer(args, { onProgress, signal }, blob) {
    signal?.throwIfAborted();
    let stop;
    const done = new Promise((resolve, reject) => {
      const told = change => 'part' in change ? report(onProgress, change.part) : resolve(change);
      stop = this.#link.listen(args, told, why => reject(why ?? new HhsError('Closed', 'the page has closed this store: open it again')), blob);
    });
    try {
      const result = await unlessAborted(done, signal);
      report(onProgress, 1);
      return result;
    } finally {
      stop?.();
    }
  }
}

/** Tabs share a peer: the page that has said it last counts. A wish is kept by all tabs, so a wrong one is refused before. */
export function setFetchMax(link, bytes) {
  if (typeof bytes !== 'number' || !(bytes >= 0)) throw new HhsError('InvalidOperation', "'fetchMax' is to be a number of bytes, 0 or more");
  return link.wish('fetchMax', 'attachment.fetchMax', { fetchMax: Math.min(bytes, Number.MAX_SAFE_INTEGER) });
}

const isBlob = value => ['[object Blob]', '[object File]'].includes(Object.prototype.toString.call(value));   // also one of another frame
const chosen = (attachment, isPreview) => (isPreview && attachment?.preview) || attachment;

function report(onProgress, part) {
  try { onProgress?.(part); } catch (failure) { reportError(failure); }   // one that throws stops no transfer
}

function unlessAborted(promise, signal) {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal?.addEventListener('abort', abort);
    promise.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}

// A small, upright JPEG without the original's metadata. Nothing for a small file, or one that the browser cannot decode or draw.
async function previewOf(file, type) {
  if (file.size <= PreviewFrom || file.size > DecodedBytesMax || !/^image\//i.test(type)) return null;
  let picture;
  try {
    if (!await isCanvasFaithful()) return null;
    picture = await createImageBitmap(file);
    const scale = Math.min(1, PreviewSide / Math.max(picture.width, picture.height));
    const [width, height] = [picture.width, picture.height].map(side => Math.max(1, Math.round(side * scale)));
    const canvas = new OffscreenCanvas(width, height), pen = canvas.getContext('2d');
    Object.assign(pen, { fillStyle: 'white', imageSmoothingQuality: 'high' });   // a JPEG would show what is transparent as black
    pen.fillRect(0, 0, width, height);
    pen.drawImage(picture, 0, 0, width, height);
    const small = await canvas.convertToBlob({ type: Jpeg, quality: 0.75 });
    return small.size < file.size ? small : null;
  } catch {
    return null;
  } finally {
    picture?.close();
  }
}

const Jpeg = 'image/jpeg', PreviewFrom = 256 << 10, PreviewSide = 1024, DecodedBytesMax = 128 << 20;
const AddressesMax = 2000, AddressedBytesMax = 256 << 20;
