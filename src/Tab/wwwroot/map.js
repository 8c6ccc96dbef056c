// Maps of items, with their counters, forms, queries and tables, and lists of items. Types: hhs.d.ts.

import { copyOf, HhsError } from './link.js';
import { live, reused } from './live.js';
import { ReplicatedObject } from './objects.js';
import { keepLatest, mergeItems } from './unread.js';

export class ReplicatedMap extends ReplicatedObject {
  listensAs = 'map';
  storedForm = {};
  #tables = new Map();

  constructor(link, told, path) {
    super(link, told, path);
    this.versionIn = told.versionIn;   // the property that has each item's version, if any
    this.compareAs = told.compareAs;
  }

  add(item) { return this.ask('map.add', { item }); }
  put(key, item, options) { return this.ask('map.put', { key, item, at: options?.at }); }
  update(key, item, options) { return this.ask('map.update', { key, item, at: options?.at }); }
  save(key, item) { return this.ask('map.save', { key, item }); }
  async increment(key, amounts) { return this.ask('map.increment', { key, amounts: complete('amounts', amounts) }); }
  remove(key) { return this.ask('map.remove', { key }); }
  get(key) { return this.ask('map.get', { key }); }
  async authors({ at } = {}) { return new Map(await this.ask('map.authors', { at })); }
  async compare(from, to) { return [...this.rounds({ items: await super.compare(from, to) })]; }
  async all({ at } = {}) { return mapOf(await this.askAll('map.all', { at })); }
  async find(query = {}) { return mapOf(await this.ask('map.find', this.#argumentsOf(query))); }
  async count(query = {}) { return this.ask('map.count', this.#argumentsOf(query)); }

  /**
   * Equal arguments return the same object, so that a component can call it at each render.
   * @param {string} name
   * @param {import('./hhs.js').TableOptions} [options]
   */
  table(name, options) {
    if (typeof name !== 'string' || !TableName.test(name)) {
      throw new HhsError('InvalidOperation', `'${String(name)}' cannot be the name of a table: 1 to 64 letters, digits or '_'`);
    }
    const about = { table: name, versionIn: versionProperty(options?.version) ?? this.versionIn, compareAs: options?.compareAs ?? this.compareAs };
    const key = JSON.stringify(about);
    if (!this.#tables.has(key)) this.#tables.set(key, this.viewAs(MapTable, about));
    return this.#tables.get(key);
  }

  /**
   * @template T
   * @param {(tx: import('./hhs.js').RowTransaction) => T} write
   */
  async transact(write) {
    const { result, writes } = RowTransaction.collect(this, write);
    await this.ask('map.transact', { writes });
    return result;
  }

  /** The items of a query, or all, now and after each change. */
  async *watch(query = {}, options) {
    const { signal = options?.signal, ...asked } = plain(query);
    const args = Object.keys(asked).length > 0 ? this.#argumentsOf(asked) : null;
    try {
      yield* this.view([this.versionIn, args], stop => args ? this.#watchSome(args, stop) : this.#watchAll(stop), signal);
    } catch (failure) {
      if (failure.code !== 'Dropped') throw failure;
      yield new Map();
    }
  }

  /**
   * The keys are never stored results, nor kept without a subscriber, because an old set would claim that later writes are saved.
   * @returns {import('./hhs.js').Live<ReadonlySet<string>>}
   */
  unsavedKeys() { return live({ place: this.place, forgetsValue: true, watch: (_, { signal }) => this.#watchUnsaved(signal) }); }

  /**
   * The peer tells only the keys that have come and gone.
   * @param {AbortSignal} signal
   */
  async *#watchUnsaved(signal) {
    const keys = new Set();
    for await (const [{ added, removed, isAnew }, feed] of this.told({}, signal, 'unsaved')) {
      if (isAnew) keys.clear();
      if (!added) continue;   // the browser has deleted the store
      for (const key of removed) keys.delete(key);
      for (const key of added) keys.add(key);
      if (feed.length === 0) yield new Set(keys);
    }
  }

  /** @param {import('./hhs.js').Query} query */
  #argumentsOf(query) { return { query: checked(query), compareAs: this.compareAs }; }

  // Only what has changed is read.
  async *#watchAll(signal) {
    let items = new Map();   // with those that are gone: one that comes back has its old place, as in all()
    for await (const [told, feed] of this.told({ all: true, merge: mergeItems }, signal)) {
      if (told.isAnew) items = new Map();
      for (const { key, item, removed } of told.items) items.set(key, removed ? undefined : item ?? null);
      if (feed.length === 0) yield new Map([...items].filter(([, item]) => item !== undefined));
    }
  }

  // The peer tells whole answers. A tab that takes over tells the last one again.
  async *#watchSome(args, signal) {
    let shown;
    for await (const [{ found }, feed] of this.told({ all: true, ...args, merge: keepLatest }, signal, 'query')) {
      if (!found || feed.length > 0) continue;
      const before = shown;
      shown = reused(before, mapOf(found));
      if (shown !== before) yield new Map(shown);
    }
  }

  ask(call, args) { return super.ask(call, { versionIn: this.versionIn, ...args }); }

  told(from, signal, as) { return super.told({ ...from, versionIn: this.versionIn }, signal, as); }

  *rounds({ items, ...rest }) {
    for (const [i, { key, item, removed }] of items.entries()) yield { key, item: item ?? null, removed: removed === true, ...(i === 0 && rest) };
  }

  nothing() { return { items: [{ key: '', removed: true }] }; }

  ownRejected(writes) { return writes.map(write => tableOf(write.key) ? { ...write, table: tableOf(write.key) } : write); }
}

/** The items of a map whose keys begin with one name and a colon. The peer applies the argument `table` to items and keys (MapTable.cs). */
class MapTable extends ReplicatedMap {
  #table;
  #hasWarned = false;

  constructor(link, told, path) {
    super(link, told, path);
    this.#table = told.table;
  }

  get place() { return { ...super.place, table: this.#table }; }

  table() { throw this.#needsMap(); }
  async transact() { throw this.#needsMap(); }
  async authors(options) { return new Map([...await super.authors(options)].filter(([key]) => this.#has(key))); }
  async conflicts(at) { return (await super.conflicts(at)).filter(({ subject }) => this.#has(subject)); }

  async resolve(conflict, choice) {
    if (!this.#has(conflict.subject)) throw new HhsError('InvalidOperation', `'${conflict.subject}' is not a conflict of the table ${this.#table}`);
    return super.resolve(conflict, choice);
  }

  ask(call, args) {
    if (!TableCalls.test(call)) return Promise.reject(this.#needsMap());
    const answer = super.ask(call, { ...args, table: this.#table });
    if (Reads.test(call)) answer.then(found => isEmpty(found) && this.#warnIfUnknown(), () => {});
    return answer;
  }

  async *told(from, signal, as) {
    if (!as && !from.all) this.#warnIfUnknown();   // The listener of an unknown table would get no message.
    for await (const round of super.told({ ...from, table: this.#table }, signal, as)) {
      const rows = round[0].found ?? round[0].items;
      if (rows?.every(({ removed }) => removed)) this.#warnIfUnknown();
      yield round;
    }
  }

  view(terms, ...rest) { return super.view([this.#table, terms], ...rest); }

  ownRejected(writes) { return super.ownRejected(writes).filter(({ table }) => table === this.#table); }

  /** @param {string} key */
  #has(key) { return key.startsWith(`${this.#table}:`); }

  // A table that the server does not have would otherwise look empty. The read itself reports a failure.
  async #warnIfUnknown() {
    const warning = !this.#hasWarned && await this.ask('map.checkTable').catch(() => '');
    if (!warning || this.#hasWarned) return;
    this.#hasWarned = true;
    console.warn(`hhs: '${this.name ?? this.id}': ${warning}`);
  }

  #needsMap() {
    return new HhsError('InvalidOperation', `this call concerns all tables: make it on the map '${this.name ?? this.id}', not on its table ${this.#table}`);
  }
}

/** Collects the writes of `transact`. The peer applies them (PageTransaction.cs). */
class RowTransaction {
  #map;
  /** @type {object[] | null} It is null when the callback has returned. */
  #writes = [];
  #keyStart = newKey().slice(0, 8);
  #addCount = 0;

  /** @param {ReplicatedMap} map */
  constructor(map) { this.#map = map; }

  /**
   * @param {ReplicatedMap} map
   * @param {(tx: RowTransaction) => any} write
   */
  static collect(map, write) {
    if (typeof write !== 'function') throw new HhsError('InvalidOperation', 'transact takes a function, such as: tx => { tx.add(orders, order); }');
    const tx = new RowTransaction(map), writes = tx.#writes;
    let result;
    try {
      result = write(tx);
    } finally {
      tx.#writes = null;
    }
    if (typeof result?.then !== 'function') return { result, writes };
    result.then(undefined, () => {});   // The rest of the callback fails for the reason below.
    throw new HhsError('InvalidOperation', 'the callback of a transaction cannot be async, so nothing was written: await before it');
  }

  // The keys ascend, as in RowTransaction.cs.
  add(table, item) {
    const digits = this.#keyStart + (this.#addCount++ % 65536).toString(16).padStart(4, '0');
    const key = `${this.#nameOf(table)}:n${digits}${newKey().slice(digits.length)}${newKey()}`;
    this.put(table, key, item);
    return key;
  }

  put(table, key, item) { this.#push(table, { action: 'put', key, item }); }
  update(table, key, item) { this.#push(table, { action: 'update', key, item }); }
  remove(table, key) { this.#push(table, { action: 'remove', key }); }

  // The write is copied, because the caller may reuse its object for the next row.
  #push(table, write) {
    const name = this.#nameOf(table);
    this.#writes.push(copyOf({ ...write, table: name, versionIn: table.versionIn }));
  }

  #nameOf(table) {
    const { name, place: own } = this.#map, place = table?.place;
    if (!this.#writes) throw new HhsError('InvalidOperation', `the transaction of '${name}' has ended: use it only within its callback, and before any await`);
    // After the store was cleared, the map and its tables find their new id one by one.
    if (place?.table && place.link === own.link && (place.id === own.id || (name !== null && table.name === name))) return place.table;
    throw new HhsError('InvalidOperation', `'${place?.table ?? table?.name ?? table}' is not a table of the map '${name}': get one with its table(name)`);
  }
}

const TableName = /^[\p{L}\p{Nd}_]{1,64}$/u;
// Any other call would show or change the other tables, too.
const TableCalls = /^(map\.\w+|object\.(compare|conflicts|resolve|status|whenHere|whenSynced))$/;
const Reads = /^map\.(get|all|find|count)$/;

/** @param {unknown} result */
const isEmpty = result => !result || (Array.isArray(result) && result.length === 0);

/** @param {string} key */
function tableOf(key) {
  const [name, id] = key.split(':');
  return id !== undefined && TableName.test(name) ? name : undefined;
}

/** A list of C#: a map with an order. Indices count in what the page shows: what it was told last, with what it has written since. */
export class ItemList extends ReplicatedObject {
  listensAs = 'map';
  #told = null;    // the keys
  #shown = null;   // with what was written since

  // The keys are stored too, so that an index means the item that the user saw.
  storedForm = {
    toStored: items => ({ keys: this.keys(), items }),
    fromStored: ({ keys, items }) => {
      this.#shown ??= this.#told = keys;
      return items;
    },
  };

  keys() { return [...this.#told ?? []]; }
  insert(index, ...items) { return this.#splice({ index, count: 0, items, keys: items.map(newKey) }); }
  async delete(index, count = 1) { await this.#splice({ index, count }); }
  async move(from, before) { await this.#splice({ index: from, count: 1, before: before ?? -1 }); }   // without `before` it would delete
  update(key, item) { return this.ask('map.update', { key, item }); }
  async compare(from, to) { return (await super.compare(from, to)).map(({ key, item, removed }) => ({ key, item: item ?? null, removed: removed === true })); }
  seen(name, { keys }) { if (name === 'splices') this.#shown = this.#told = keys; }

  async all({ at } = {}) {
    const { value } = await this.askAll('map.inOrder', { at });
    if (!at) this.#shown = this.#told = value.map(({ key }) => key);
    return value.map(({ item }) => item);
  }

  // One splice for each change, from the first item that differs to the last.
  async *told(from, signal, as) {
    if (as) return yield* super.told(from, signal, as);
    let before = from.all ? null : (await this.ask('map.inOrder', { at: from.since })).value;
    for await (const [{ isAnew }, feed] of super.told({ all: true }, signal, 'any')) {
      const { value: now, version } = await this.ask('map.inOrder'), old = isAnew ? [] : before ?? [], most = Math.min(old.length, now.length);
      let index = 0, end = 0;
      while (index < most && isSame(old[index], now[index])) index++;
      while (end < most - index && isSame(old.at(-1 - end), now.at(-1 - end))) end++;
      const removed = old.length - index - end, inserted = now.slice(index, now.length - end).map(({ item }) => item);
      const splices = removed > 0 || inserted.length > 0 ? [{ index, removed, inserted }] : [];
      if (splices.length > 0 || isAnew || !before) yield [{ splices, keys: now.map(({ key }) => key), version, ...(isAnew && { isAnew }) }, feed];
      before = now;
    }
  }

  async #splice({ index, count, before, items = [], keys = [] }) {
    const [told, shown] = [this.#told, this.#shown], next = this.#shown = shown && [...shown], taken = next?.splice(index, count, ...keys);
    if (before !== undefined) next?.splice(before > index ? before - 1 : before, 0, ...taken);
    return this.ask('map.splice', { index, count, before, items, keys, shown }).then(() => keys, failure => {
      if (told === this.#told) [this.#told, this.#shown] = [told && [...told], shown];   // a copy: of several that fail, the first goes back
      throw failure;
    });
  }
}

const newKey = () => [...crypto.getRandomValues(new Uint8Array(8))].map(byte => byte.toString(16).padStart(2, '0')).join('');
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);
const mapOf = entries => new Map(entries.map(({ key, item }) => [key, item]));

export function versionProperty(version) {
  if (version === undefined || version === null) return undefined;
  if (typeof version === 'string' && version !== '') return version;
  throw new HhsError('InvalidOperation', "'version' is to be the name of a property, such as '_rev'");
}

// The peer checks the rest of a query (PageQuery.cs).
export function checked(query) {
  for (const [name, part] of Object.entries(plain(query))) if (part !== undefined) complete(name, part);
  const copy = copyOf(query);
  return copy.orderBy ? { ...copy, orderBy: [query.orderBy].flat().flatMap(oneEach) } : copy;
}

// The peer's objects have no order.
const oneEach = order => order?.constructor === Object && Object.keys(order).length > 1
  ? Object.entries(order).map(([name, way]) => ({ [name]: way }))
  : [order];

export function plain(query) {
  if (Object.prototype.toString.call(query) === '[object Object]') return query;
  throw new HhsError('InvalidOperation', "a query is an object, such as { where: { done: false }, orderBy: 'due', take: 20 }");
}

// JSON leaves these out without a word, and a condition that is left out finds all items.
function complete(name, part, depth = 0) {
  if (part === undefined) throw new HhsError('InvalidOperation', `'${name}' is undefined: give it a value, or leave it out`);
  if (typeof part === 'function' || typeof part === 'symbol' || part instanceof RegExp) {
    throw new HhsError('InvalidOperation', `'${name}' is a ${part.constructor.name}: only texts, numbers, booleans and null are sent to the peer`);
  }
  if (typeof part === 'object' && depth < DepthMax) for (const [inner, value] of Object.entries(part ?? {})) complete(`${name}.${inner}`, value, depth + 1);
  return part;
}

const DepthMax = 3;   // where.due.$in.0; the peer refuses what lies deeper
