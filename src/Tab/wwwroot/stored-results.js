// The page's side of stored results: a live view starts with its last result, and the runtime's answer replaces it. results-file.js writes the file.

import { AccessCheck } from './stored-access.js';
import { Saver, Tickets } from './stored-saving.js';

const ReadAttempts = 3, RetryMs = 20;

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

/** The value of `unsaved` while the number is unknown, as in the runtime. Apps read anything that is not above 0 as "everything is saved". */
export const UnknownUnsaved = 1;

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
  #access;
  /** @type {Promise<Contents | undefined> | undefined} */
  #reading;
  /** The names that the runtime has opened for this page. */
  #opened = new Set();
  /** @type {Set<string>} The names for which the runtime has answered a read or write. A stored result could be older than that answer. */
  #answered = new Set();
  /** @type {Map<string, number>} For each of the other names, the number of writes that wait for the runtime. */
  #waitingWrites = new Map();
  /** @type {Set<(name: string) => void>} */
  onWaitingWrite = new Set();

  /**
   * @param {string} store
   * @param {import('./tabs.js').SharedLink} link
   * @param {import('./login.js').Login} login
   * @param {Contents} [lastVisit]
   */
  constructor(store, link, login, lastVisit) {
    this.#store = store;
    this.#link = link;
    this.#access = new AccessCheck(link, login, lastVisit?.entries ?? []);
    link.wish('results', 'results.start', {}).catch(() => {});
  }

  /**
   * Returns the stored answer to the opening of a collection or family, or else the runtime's.
   * @param {string} name
   * @param {Promise<any>} opening
   */
  async open(name, opening) {
    opening.then(() => this.#opened.add(name), () => this.#opened.add(name));
    await this.#access.waitForErasure(name);
    const entry = this.#opened.has(name) ? undefined : await this.#findEntry(name);
    return entry ? JSON.parse(entry.json) : opening;
  }

  /**
   * @param {string} name
   * @param {string} call
   */
  onAsked(name, call) {
    if (this.#hasAnswered(name) || this.#link.idempotent.includes(call)) return;
    this.#waitingWrites.set(name, this.countWaitingWrites(name) + 1);
    queueMicrotask(() => this.onWaitingWrite.forEach(tell => tell(name)));
  }

  /** @param {string} name */
  countWaitingWrites(name) { return this.#waitingWrites.get(name) ?? 0; }

  /** @param {string} name */
  onAnswered(name) { this.#answered.add(name); }

  /**
   * Yields the stored result of a view, if there is one, and then the runtime's results, which it stores.
   *
   * A view that the app ends right at a result loses its stored result. The app may have failed to show it, and would fail at each later visit.
   * @template T
   * @param {View} view
   * @param {(signal: AbortSignal) => AsyncIterable<T>} read
   * @param {AbortSignal} [signal]
   * @returns {AsyncGenerator<T>}
   */
  async *follow({ name, terms, toStored = toJson, fromStored = fromJson }, read, signal) {
    const tickets = new Tickets(this.#link, { name }, signal);
    let key, timer, mayHaveFailed = false;
    try {
      key = await hashOf([name, terms]);   // a query can contain personal data, too
      const stored = await this.#findResult(name, key);
      if (stored && !tickets.isOver) {
        mayHaveFailed = true;
        yield /** @type {T} */ (markOutdated(fromStored(JSON.parse(stored.json))));
      }
      for (let ticket; (ticket = await tickets.next());) {
        const saver = new Saver(this.#link, ticket.id, key, toStored);
        ticket.expired.addEventListener('abort', () => saver.close());   // a running read can outlast the ticket
        try {
          for await (const value of read(ticket.expired)) {
            if (signal?.aborted) return;
            this.onAnswered(name);
            saver.save(value);
            clearTimeout(timer);
            mayHaveFailed = true;
            yield value;
            timer = setTimeout(() => { mayHaveFailed = false; });   // React renders in a microtask, and unsubscribes there after a failure
          }
        } finally {
          saver.close();
        }
        if (!ticket.expired.aborted) return;
      }
    } finally {
      tickets.close();
      if (mayHaveFailed) this.#link.call('results.save', { key }).catch(() => {});
    }
  }

  /**
   * Returns the stored sync state of a collection, if it still holds.
   * @param {string} name
   * @returns {Promise<import('./stored-state.js').State | undefined>}
   */
  async findState(name) {
    const entry = await this.#findResult(name, stateKeyOf(name));
    if (!entry?.isState) return undefined;   // the worker of an earlier release keeps a state after a write
    const state = JSON.parse(entry.json);
    return this.#access.hasAccess(name, state.access) ? state : undefined;
  }

  /** @param {string} name */
  #hasAnswered(name) { return name.endsWith('/') ? [...this.#answered].some(other => other.startsWith(name)) : this.#answered.has(name); }

  /**
   * @param {string} name
   * @param {string} key
   */
  async #findResult(name, key) {
    await this.#access.wait();   // first, because an erasure may arrive meanwhile
    if (this.#hasAnswered(name)) return undefined;
    const entry = await this.#findEntry(key);
    return entry && this.#access.allows(entry) ? entry : undefined;
  }

  /** @param {string} key */
  async #findEntry(key) {
    const contents = await (this.#reading ??= readResults(this.#store).finally(() => { this.#reading = undefined; }));
    if (!contents || contents.store.identity.keyId !== this.#link.identity?.keyId) return undefined;
    return contents.entries.find(each => each.key === key);
  }
}

/**
 * No name has a tab, so the key differs from those of names.
 * @param {string} name
 */
export const stateKeyOf = name => `${name}\tstate`;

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
 * Makes the browser ask before the user leaves, while a write waits for the runtime's start. Browsers on iOS never ask.
 * @param {Link} link
 * @param {Promise<unknown>} ready
 */
export async function guardWaitingWrites(link, ready) {
  /** @param {BeforeUnloadEvent} event */
  const guard = event => {
    if (link.pendingWrites.length === 0) return;
    event.preventDefault();
    event.returnValue = true;   // for Chrome before 119
  };
  addEventListener('beforeunload', guard);
  await Promise.allSettled([ready]);
  await Promise.allSettled(link.pendingWrites);
  removeEventListener('beforeunload', guard);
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
