// Asks the server whether the user may still see her stored results. Source: docs/protocol/login.md#access-reports.

import { Feed } from './link.js';

const NamesMax = 1000, ErasureMs = 10_000;

/**
 * @typedef {import('./results-file.js').Entry} Entry
 * @typedef {{ access: string, id?: string, isErased?: boolean }} Report
 */

/** One request at the start of a page, about all collections that have stored results. */
export class AccessCheck {
  #link;
  /** @type {Map<string, Report> | undefined} Undefined if the server cannot be asked, so that all results show. */
  #reports = new Map();
  /** @type {Map<string, string>} The id of each collection at the last visit. */
  #ids;
  #answered;
  /** @type {Promise<void> | undefined} */
  #erased;

  /**
   * @param {import('./tabs.js').SharedLink} link
   * @param {import('./login.js').Login} login
   * @param {Entry[]} entries
   */
  constructor(link, login, entries) {
    this.#link = link;
    this.#ids = new Map(entries.filter(({ isHandle }) => isHandle).map(({ name, json }) => [name, JSON.parse(json)?.id]));
    const names = [...new Set(entries.filter(({ isHandle }) => !isHandle).reverse().flatMap(namesIn))].slice(0, NamesMax);
    // A slow answer must not delay the runtime's results.
    this.#answered = Promise.race([this.#ask(login, names), link.ready.catch(() => {})]);
  }

  async wait() { await this.#answered; }

  /**
   * Whether the server has neither erased nor replaced any collection of a result.
   * @param {Entry} entry
   */
  allows(entry) { return !this.#reports || namesIn(entry).every(name => this.#isUnchanged(name)); }

  /**
   * @param {string} name
   * @param {string} access
   */
  hasAccess(name, access) { return !this.#reports || this.#reports.get(name)?.access === access; }

  /**
   * The runtime shows its copy until the server's order to erase it has arrived. So a collection that has such an order opens only afterwards.
   * @param {string} name The name of a collection, or of a family with a slash at its end.
   */
  async waitForErasure(name) {
    await this.#answered;
    /** @param {string} other */
    const covers = other => name.endsWith('/') ? other.startsWith(name) : other === name;
    const hasOrder = [...this.#reports ?? []].some(([other, { isErased }]) => isErased && covers(other));
    if (hasOrder) await (this.#erased ??= this.#waitForSync().catch(() => {}));   // the opening reports a failure of the runtime
  }

  /** @param {string} name */
  #isUnchanged(name) {
    const report = this.#reports?.get(name), id = this.#ids.get(name);
    if (!report || report.isErased) return false;
    return !id || !report.id || report.id === id;
  }

  /**
   * @param {import('./login.js').Login} login
   * @param {string[]} names
   */
  async #ask(login, names) {
    try {
      const reports = await login.askAccess(names);
      this.#reports = reports && new Map(Object.entries(reports));
    } catch (failure) {
      console.info(`hhs: the stored results are not shown: ${failure}`);
    }
  }

  // It ends when all collections are online, or the sync has failed.
  async #waitForSync() {
    const timeout = new AbortController(), feed = new Feed(this.#link, { as: 'storeSync' }, timeout.signal);
    try {
      let state = await feed.next();
      setTimeout(() => timeout.abort(), ErasureMs);   // from the runtime's start
      while (state?.status === 'offline' && !state.trouble) state = await feed.next();
    } finally {
      feed.close();
    }
  }
}

/**
 * Returns the collections whose items a result has.
 * @param {Entry} entry
 * @returns {string[]}
 */
function namesIn({ name, json }) {
  if (!name.endsWith('/')) return [name];
  /** @type {{ items?: { name: string }[], maps?: [string, object][] }} */
  const { items = [], maps = [] } = JSON.parse(json);
  return [...items.map(item => item.name), ...maps.map(([member]) => member)];
}
