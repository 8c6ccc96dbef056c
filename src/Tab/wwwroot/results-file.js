// The worker's side of stored results: the file from which a page shows its views before the runtime has started. stored-results.js reads it.
//
// The runtime calls `erase` just before each commit that erases a collection. So the file never outlasts the data, even if the browser is killed.
// The file is in OPFS, because only there can a worker delete bytes at once.

const ResultsMax = 100, HandlesMax = 500, BytesMax = 2 << 20;
const WriteDelayMs = 100, RetryMs = 50, OpenAttempts = 20, RemoveMs = 2000;

/**
 * @typedef {{ key: string, name: string, json: string, bytes: number, isHandle: boolean, isState?: boolean }} Entry
 *   A view's result, a group's screen, a collection's sync state, or a collection's id and kind. The `name` of a family ends with a slash.
 * @typedef {{ identity: { keyId: string }, idempotent: string[] }} StoreInfo
 * @typedef {{ name: string, isState?: boolean, onExpired: () => void }} Ticket
 * @typedef {object} SyncHandle
 * @property {() => number} getSize
 * @property {(bytes: Uint8Array, options: { at: number }) => number} read
 * @property {(bytes: Uint8Array, options: { at: number }) => number} write
 * @property {(size: number) => void} truncate
 * @property {() => void} flush
 */

/**
 * Holds the entries in memory, the least recently used first, and rewrites the whole file after a change.
 *
 * A result that was read before an erasure may arrive after it. So a reader takes a ticket before it reads, and the erasure makes that ticket expire.
 * Likewise, each write removes the sync states, and makes their tickets expire.
 */
export class ResultsFile {
  #file;
  /** @type {StoreInfo | undefined} */
  #store;
  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** @type {Map<string, Ticket>} */
  #tickets = new Map();
  /** A wiped collection still opens, but the next start removes it. So its id is not stored again. */
  #erasedNames = new Set();
  /** Whether the memory or the disk may have a sync state. */
  #mayHaveStates = true;
  #runningWrites = 0;
  #isDirty = false;
  #isSignedOut = false;

  /** @param {SyncHandle} file */
  constructor(file) {
    this.#file = file;
    const bytes = new Uint8Array(file.getSize());
    file.read(bytes, { at: 0 });
    try {
      const { store, entries } = JSON.parse(new TextDecoder().decode(bytes));
      for (const entry of entries) this.#entries.set(entry.key, entry);
      this.#store = store;
    } catch {
      file.truncate(0);   // it is new, or a crash has cut it off
    }
  }

  /**
   * A suspended tab may keep the file open. A second file then takes its place, and pages show no results until the first one is gone.
   * @param {FileSystemDirectoryHandle} folder
   * @param {string} prefix The start of the file's name.
   * @param {string[]} existing The files that have this prefix.
   */
  static async open(folder, prefix, existing) {
    const file = existing.length === 1 ? await openWhenFree(folder, existing[0]) : null;
    if (file) return new ResultsFile(file);
    const created = await openToWrite(folder, prefix + crypto.randomUUID());
    for (const name of existing) removeWhenFree(folder, name);
    return new ResultsFile(created);
  }

  /**
   * Names the store that has opened. The entries of any other store are erased.
   * @param {StoreInfo} store
   */
  begin(store) {
    const isOther = store.identity.keyId !== this.#store?.identity.keyId;
    this.#store = store;
    if (isOther) this.#eraseWhere(() => true);
  }

  /**
   * Issues a ticket for a collection or family now, and a new one after each erasure there.
   * @param {string} name
   * @param {(ticket: string) => void} onTicket
   * @param {boolean} [isState]
   * @returns {() => void} Ends that.
   */
  issueTickets(name, onTicket, isState) {
    let ticket = '';
    const issue = () => {
      this.#tickets.set(ticket = crypto.randomUUID(), { name, isState, onExpired: issue });
      onTicket(ticket);
    };
    issue();
    return () => { this.#tickets.delete(ticket); };
  }

  /** @param {{ ticket?: string, key: string, json?: string }} result Without `json`, the entry goes. That needs no ticket. */
  save({ ticket = '', key, json }) {
    const { name, isState } = this.#tickets.get(ticket) ?? {};
    if (json === undefined) return this.#put({ key, name: '', isHandle: false }, undefined);
    const mayMissWrite = isState && this.#runningWrites > 0;
    if (name !== undefined && !mayMissWrite) this.#put({ key, name, isHandle: false, isState }, json);
  }

  /**
   * @param {string} group The id by which `erase` finds the screen.
   * @param {string} key
   * @param {string} [json] Without it, the screen goes.
   */
  saveScreen(group, key, json) { this.#put({ key, name: group, isHandle: false }, json); }

  /**
   * Runs a call of a page. It stores the answers that open a collection or family, and erases everything after a sign-out.
   * @param {string} call
   * @param {string} args
   * @param {() => Promise<string>} run
   */
  async observe(call, args, run) {
    if (call === 'login.open') return this.#saveHandle(JSON.parse(args).name, run);
    if (call === 'family.open') return this.#saveHandle(`${JSON.parse(args).family}/`, run);
    if (this.#isWrite(call, args)) return this.#runWrite(run);
    const answer = await run();
    if (call.endsWith('.signOut') && answer[0] === '+') {
      this.#isSignedOut = this.#isDirty = true;
      this.#entries.clear();
      this.write();
    }
    return answer;
  }

  /**
   * Removes the results of a collection and of its family from the disk.
   * @param {string} name
   * @param {boolean} keepsHandle Whether the collection's id stays usable.
   */
  erase(name, keepsHandle) {
    /** @param {string} other */
    const covers = other => other === name || (other.endsWith('/') && name.startsWith(other));
    this.#expire(ticket => covers(ticket.name));
    if (!keepsHandle) this.#erasedNames.add(name);
    this.#eraseWhere(entry => entry.isHandle ? this.#erasedNames.has(entry.name) : covers(entry.name));
  }

  /** Writes the pending changes. After a failure, the next visit waits for the runtime. */
  write() {
    if (!this.#isDirty) return;
    try {
      this.#file.truncate(0);
      this.#isDirty = false;
      if (this.#entries.size > 0) this.#file.write(encode({ store: this.#store, entries: [...this.#entries.values()] }), { at: 0 });
    } catch (failure) {
      console.info(`hhs: the results are not stored: ${failure}`);
    }
  }

  /**
   * An edit of a text is idempotent. Without splices, it only reads.
   * @param {string} call
   * @param {string} args
   */
  #isWrite(call, args) { return call === 'text.edit' ? JSON.parse(args).splices?.length > 0 : !this.#store?.idempotent.includes(call); }

  /**
   * The states leave the disk before the write reaches it, so that no crash leaves one that says "saved".
   * @param {() => Promise<string>} run
   */
  async #runWrite(run) {
    if (this.#mayHaveStates) {
      this.#eraseWhere(entry => !!entry.isState);
      this.#mayHaveStates = false;
      this.write();   // at once, because the user may leave the page after her write
    }
    this.#runningWrites++;
    try {
      return await run();
    } finally {
      this.#runningWrites--;
      this.#expire(ticket => !!ticket.isState);
    }
  }

  /** @param {(ticket: Ticket) => boolean} isExpired */
  #expire(isExpired) {
    for (const [id, ticket] of [...this.#tickets]) {
      if (!isExpired(ticket)) continue;
      this.#tickets.delete(id);
      ticket.onExpired();
    }
  }

  /**
   * @param {string} name
   * @param {() => Promise<string>} run
   */
  async #saveHandle(name, run) {
    const answer = await run();
    if (!this.#erasedNames.has(name)) this.#put({ key: name, name, isHandle: true }, answer[0] === '+' ? answer.slice(1) : undefined);
    return answer;
  }

  /**
   * @param {Omit<Entry, 'json' | 'bytes'>} entry
   * @param {string | undefined} json
   */
  #put(entry, json) {
    if (this.#isSignedOut) return;
    if (entry.isState) this.#mayHaveStates = true;
    const before = this.#entries.get(entry.key);
    this.#entries.delete(entry.key);
    if (json !== undefined) this.#entries.set(entry.key, { ...entry, json, bytes: encode({ ...entry, json }).length });
    if (json === before?.json) return;
    this.#evict();
    if (!this.#isDirty) setTimeout(() => this.write(), WriteDelayMs);
    this.#isDirty = true;
  }

  #evict() {
    let results = 0, handles = 0, bytes = 0;
    for (const entry of [...this.#entries.values()].reverse()) {
      const isTooMany = entry.isHandle ? ++handles > HandlesMax : ++results > ResultsMax;
      if (isTooMany || bytes + entry.bytes > BytesMax) this.#entries.delete(entry.key);
      else bytes += entry.bytes;
    }
  }

  /**
   * Throws if the bytes may still be on the disk.
   * @param {(entry: Entry) => boolean} isErased
   */
  #eraseWhere(isErased) {
    const erased = [...this.#entries.values()].filter(isErased);
    for (const { key } of erased) this.#entries.delete(key);
    this.#isDirty ||= erased.length > 0;
    if (this.#isDirty) this.#file.truncate(0);
    this.#file.flush();
    // Erasures come in bursts, so the remaining entries are written once for all of them.
    if (this.#isDirty) setTimeout(() => this.write(), WriteDelayMs);
  }
}

/** @param {unknown} value */
const encode = value => new TextEncoder().encode(JSON.stringify(value));

/** @param {number} ms */
const pause = ms => new Promise(next => setTimeout(next, ms));

/** Chromium never opens a file whose handle is garbage-collected meanwhile. */
const opening = new Set();

/**
 * @param {FileSystemDirectoryHandle} folder
 * @param {string} name
 * @returns {Promise<SyncHandle>}
 */
async function openToWrite(folder, name) {
  /** @type {any} */
  const handle = await folder.getFileHandle(name, { create: true });
  opening.add(handle);
  return handle.createSyncAccessHandle().finally(() => opening.delete(handle));
}

/**
 * The worker of a closed tab needs a moment to let go.
 * @param {FileSystemDirectoryHandle} folder
 * @param {string} name
 */
async function openWhenFree(folder, name) {
  for (let attempt = 0; attempt < OpenAttempts; attempt++) {
    const file = await openToWrite(folder, name).catch(() => null);
    if (file) return file;
    await pause(RetryMs);
  }
  return null;
}

/**
 * @param {FileSystemDirectoryHandle} folder
 * @param {string} name
 */
async function removeWhenFree(folder, name) {
  while (await folder.removeEntry(name).then(() => false, failure => failure.name !== 'NotFoundError')) await pause(RemoveMs);
}
