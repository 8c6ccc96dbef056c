// The page's side of stored results: a live view starts with its last result, and the runtime's answer replaces it. results-file.js writes the file.

const ItemsMax = 5000, ResultBytesMax = 512 << 10;
const SaveMs = 500, ReadAttempts = 3, RetryMs = 20;

/**
 * @typedef {import('./link.js').Link} Link
 * @typedef {{ store: import('./results-file.js').StoreInfo, entries: import('./results-file.js').Entry[] }} Contents
 *
 * @typedef {object} View
 * @property {string} name The name of a collection, or of a family with a slash at its end.
 * @property {unknown} terms Tells the views of one collection apart.
 * @property {(value: any) => unknown} [toStored] Returns JSON. The default takes arrays, maps, and maps of maps.
 * @property {(stored: any) => object} [fromStored]
 */

const outdated = new WeakSet();

/**
 * Whether a value of a live view comes from the runtime.
 * @param {any} value
 */
export const isCurrent = value => value !== undefined && !outdated.has(value);

/**
 * @template {object} T
 * @param {T} value
 */
export function markOutdated(value) {
  outdated.add(value);
  return value;
}

/** The stored results of one store. Each use reads the file again, because any tab may receive an erasure. */
export class StoredResults {
  #store;
  #link;
  /** @type {Promise<Contents | undefined> | undefined} */
  #reading;
  /** The names that the runtime has opened for this page. */
  #opened = new Set();
  /** @type {Set<string>} The names for which the runtime has answered a read or write. A stored result could be older than that answer. */
  #answered = new Set();

  /**
   * @param {string} store
   * @param {Link} link
   */
  constructor(store, link) {
    this.#store = store;
    this.#link = link;
    link.wish('results', 'results.start', {}).catch(() => {});
  }

  /**
   * Returns the stored answer to the opening of a collection or family, or else the runtime's.
   * @param {string} name
   * @param {Promise<any>} opening
   */
  async open(name, opening) {
    if (this.#opened.has(name)) return opening;
    opening.then(() => this.#opened.add(name), () => this.#opened.add(name));
    const stored = await this.#find(name);
    return stored === undefined ? opening : stored;   // a family's answer is null
  }

  /** @param {string} name */
  onAnswered(name) { this.#answered.add(name); }

  /**
   * Yields the stored result of a view, if there is one, and then the runtime's results, which it stores.
   * @template T
   * @param {View} view
   * @param {(signal: AbortSignal) => AsyncIterable<T>} read
   * @param {AbortSignal} [signal]
   * @returns {AsyncGenerator<T>}
   */
  async *follow({ name, terms, toStored = toJson, fromStored = fromJson }, read, signal) {
    const wantsStored = !this.#hasAnswered(name), tickets = new Tickets(this.#link, name, signal);
    try {
      const key = await hashOf([name, terms]);   // a query can contain personal data, too
      const stored = wantsStored ? await this.#find(key) : undefined;
      if (stored !== undefined && !tickets.isOver) yield /** @type {T} */ (markOutdated(fromStored(stored)));
      for (let ticket; (ticket = await tickets.next());) {
        const saver = new Saver(this.#link, ticket.id, key, toStored);
        try {
          for await (const value of read(ticket.expired)) {
            this.onAnswered(name);
            saver.save(value);
            yield value;
          }
        } finally {
          saver.close();
        }
        if (!ticket.expired.aborted) return;
      }
    } finally {
      tickets.close();
    }
  }

  /** @param {string} name */
  #hasAnswered(name) { return name.endsWith('/') ? [...this.#answered].some(other => other.startsWith(name)) : this.#answered.has(name); }

  /** @param {string} key */
  async #find(key) {
    const contents = await (this.#reading ??= readResults(this.#store).finally(() => { this.#reading = undefined; }));
    if (!contents || contents.store.identity.keyId !== this.#link.identity?.keyId) return undefined;
    const entry = contents.entries.find(each => each.key === key);
    return entry && JSON.parse(entry.json);
  }
}

/**
 * @param {string} store
 * @returns {Promise<Contents | undefined>}
 */
export async function readResults(store) {
  const prefix = `${encodeURIComponent(store)}.results@`;   // as in worker.js
  for (let attempt = 0; attempt < ReadAttempts; attempt++) {
    try {
      const folder = await navigator.storage.getDirectory(), names = [];
      for await (const name of folder.keys()) if (name.startsWith(prefix)) names.push(name);
      if (names.length !== 1) return undefined;   // one of two files may have missed an erasure
      return JSON.parse(await (await (await folder.getFileHandle(names[0])).getFile()).text());
    } catch {
      await new Promise(next => setTimeout(next, RetryMs));   // another tab may be rewriting the file
    }
  }
  return undefined;
}

/**
 * Makes the browser ask before the user leaves, while a write waits for the runtime's start.
 * @param {Link} link
 * @param {Promise<unknown>} ready
 */
export async function guardWaitingWrites(link, ready) {
  /** @param {Event} event */
  const guard = event => { if (link.pendingWrites.length > 0) event.preventDefault(); };
  addEventListener('beforeunload', guard);
  await Promise.allSettled([ready]);
  await Promise.allSettled(link.pendingWrites);
  removeEventListener('beforeunload', guard);
}

/** The worker's tickets for one view. A ticket expires with an erasure or a takeover, and the view then reads everything again. */
class Tickets {
  isOver = false;
  #stop;
  #signal;
  #abort = () => this.close();
  #expiry = new AbortController();
  /** @type {{ id: string | null, expired: AbortSignal } | undefined} */
  #latest;
  /** @type {unknown} */
  #failure;
  #wake = () => {};

  /**
   * @param {Link} link
   * @param {string} name
   * @param {AbortSignal} [signal]
   */
  constructor(link, name, signal) {
    /** @param {unknown} failure */
    const onEnded = failure => {
      if (!link.ending.aborted) return this.#take(null);   // the view goes on, and is not stored
      this.#failure = failure;
      this.close();
    };
    this.#stop = link.listen({ as: 'resultTickets', name }, (/** @type {{ ticket: string | null }} */ { ticket }) => this.#take(ticket), onEnded);
    this.#signal = signal;
    signal?.addEventListener('abort', this.#abort);
    if (signal?.aborted) this.close();
  }

  /** Waits for a ticket that no earlier call has returned. Returns undefined at the end of the view or the store. */
  async next() {
    while (!this.isOver && !this.#latest) await new Promise(next => { this.#wake = () => next(undefined); });
    if (this.#failure) throw this.#failure;
    const ticket = this.isOver ? undefined : this.#latest;
    this.#latest = undefined;
    return ticket;
  }

  close() {
    this.isOver = true;
    this.#signal?.removeEventListener('abort', this.#abort);
    this.#expiry.abort();
    this.#wake();
    setTimeout(this.#stop);   // after the view's last result was sent
  }

  /** @param {string | null} id */
  #take(id) {
    if (this.isOver) return;
    this.#expiry.abort();
    this.#expiry = new AbortController();
    this.#latest = { id, expired: this.#expiry.signal };
    this.#wake();
  }
}

/** Sends a view's first result to the worker at once, and later ones at most twice a second. */
class Saver {
  #link;
  #entry;
  #toStored;
  /** @type {unknown} */
  #unsent;
  #sent = '';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {Link} link
   * @param {string | null} ticket
   * @param {string} key
   * @param {(value: any) => unknown} toStored
   */
  constructor(link, ticket, key, toStored) {
    this.#link = link;
    this.#entry = { ticket, key };
    this.#toStored = toStored;
  }

  /** @param {unknown} value */
  save(value) {
    if (!this.#entry.ticket) return;
    // Converted now, because the app may change its map or array. Null stands for a result that is too large.
    this.#unsent = countOf(value) > ItemsMax ? null : this.#toStored(value);
    if (this.#timer === undefined) this.#send();
  }

  close() {
    clearTimeout(this.#timer);
    this.#send();
    clearTimeout(this.#timer);
  }

  #send() {
    this.#timer = undefined;
    if (this.#unsent === undefined) return;
    const json = JSON.stringify(this.#unsent);
    const fits = this.#unsent !== null && new TextEncoder().encode(json).length <= ResultBytesMax;
    this.#unsent = undefined;
    if (json === this.#sent) return;
    this.#sent = json;
    this.#link.call('results.save', { ...this.#entry, json: fits ? json : undefined }).catch(() => {});
    this.#timer = setTimeout(() => this.#send(), SaveMs);
  }
}

/**
 * @param {unknown} value
 * @returns {number}
 */
function countOf(value) {
  if (!(value instanceof Map)) return Array.isArray(value) ? value.length : 1;
  const isFamily = value.values().next().value instanceof Map;
  return isFamily ? [...value.values()].reduce((sum, map) => sum + map.size, 0) : value.size;
}

/**
 * @param {unknown} value
 * @returns {object}
 */
function toJson(value) {
  if (Array.isArray(value)) return { items: [...value] };
  const entries = [.../** @type {Map<string, unknown>} */ (value)];
  return entries[0]?.[1] instanceof Map ? { maps: entries.map(([name, map]) => [name, toJson(map)]) } : { entries };
}

/**
 * @param {{ items?: unknown[], maps?: [string, object][], entries?: [string, unknown][] }} stored
 * @returns {object}
 */
function fromJson({ items, maps, entries }) { return items ?? new Map(maps?.map(([name, map]) => [name, fromJson(map)]) ?? entries); }

/** @param {unknown} value */
async function hashOf(value) {
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(JSON.stringify(value)));
  return Array.from(new Uint8Array(digest), byte => byte.toString(16).padStart(2, '0')).join('');
}
