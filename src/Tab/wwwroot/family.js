// The kept maps of one family, which a page reads together. Types: hhs.d.ts.

import { HhsError } from './link.js';
import { listen } from './listen.js';
import { live, reused } from './live.js';
import { checked, plain } from './map.js';
import { stepsOf } from './undo.js';
import { keepLatest, mergeUpdates } from './unread.js';

/** @typedef {import('./hhs.js').FamilyQuery<import('./hhs.js').Value>} Query */
/** @typedef {Map<string, Map<string, unknown>>} Maps */
/** @typedef {import('./unread.js').Update} Update */

export class MapFamily {
  #link;
  #about;

  /**
   * @param {import('./link.js').Link} link
   * @param {string} name
   * @param {string} [versionIn] The property that gets each item's version.
   * @param {import('./hhs.js').MapOptions['compareAs']} [compareAs]
   */
  constructor(link, name, versionIn, compareAs) {
    this.#link = link;
    this.#about = { family: name, versionIn, compareAs };
    this.name = name;
    this.versionIn = versionIn;
    this.compareAs = compareAs;
  }

  /** Identifies the family, as the `place` of an object does. */
  get place() { return { link: this.#link, id: this.name, path: [] }; }

  async all() {
    for await (const maps of this.#watchAll()) return maps;
    throw new HhsError('Closed', 'the page has closed this store: open it again');
  }

  /** @param {Query} query */
  async find(query = {}) {
    return stepsOf(this.#link).call('family.find', { ...this.#about, ...argumentsOf(query) });
  }

  /**
   * @param {Query & { signal?: AbortSignal }} query
   * @param {{ signal?: AbortSignal }} [options]
   */
  async *watch(query = {}, options = {}) {
    const { signal = options.signal, ...terms } = plain(query);
    /** @type {(stop?: AbortSignal) => AsyncIterable<unknown>} */
    const read = stop => Object.keys(terms).length > 0 ? this.#watchQuery(terms, stop) : this.#watchAll(stop);
    yield* this.#link.results?.follow({ name: `${this.name}/`, terms: [this.#about, argumentsOf(terms)] }, read, signal) ?? read(signal);
  }

  /** @param {Query} [query] */
  live(query) { return live(this, query); }

  /** @param {AbortSignal} [signal] */
  async *#watchAll(signal) {
    /** @type {Maps} */
    const maps = new Map();
    for await (const { message, isFirst, isLatest } of listen(this.#link, { ...this.#about, as: 'family', merge: mergeUpdates }, signal)) {
      if (isFirst) maps.clear();
      for (const update of message.updates) apply(update, maps);
      if (isLatest) yield new Map([...maps].sort(([one], [other]) => one < other ? -1 : 1));
    }
  }

  /**
   * @param {Query} query
   * @param {AbortSignal} [signal]
   */
  async *#watchQuery(query, signal) {
    let shown;
    for await (const { message, isLatest } of listen(this.#link, { ...this.#about, ...argumentsOf(query), as: 'familyQuery', merge: keepLatest }, signal)) {
      if (!isLatest) continue;
      /** @type {unknown[]} */
      const found = reused(shown, message.found);
      if (found !== shown) yield [...found];
      shown = found;
    }
  }
}

/**
 * Replaces a changed map by a copy, because the app may still show the old one.
 * @param {Update} update It has no items if the map has left the device.
 * @param {Maps} maps
 */
function apply({ name, isFirst, items }, maps) {
  if (!items) {
    maps.delete(name);
    return;
  }
  const map = new Map(isFirst ? [] : maps.get(name));
  for (const { key, item, removed } of items) {
    if (removed) map.delete(key);
    else map.set(key, item);
  }
  maps.set(name, map);
}

/** @param {Query} query */
function argumentsOf(query) {
  const { after, ...terms } = plain(query);
  if (after === undefined) return { query: checked(terms) };
  if (typeof after?.name !== 'string') throw new HhsError('InvalidOperation', "'after' is to be the result that came last, such as page.at(-1)");
  return { query: checked({ ...terms, after: [after.key, after.item] }), afterName: after.name };
}
