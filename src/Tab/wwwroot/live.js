// An object's value as a store with subscribers, which is what frameworks take. Types: hhs.d.ts.

import { isCurrent } from './stored-results.js';

const lives = new WeakMap();

/** Keeps what `object.all()` answers up to date, or what a map finds for a query, while somebody subscribes. */
export function live(object, query) {
  if (typeof (object?.told ?? object?.watch) !== 'function') throw new TypeError('live() takes an object of a store, such as: await hhs.map(name)');
  if (query !== undefined && query !== null && typeof query !== 'number') {   // a number is the index of objects.map(live)
    if (!object.find) throw new TypeError(`only a map takes a query, and this is a ${object.type}`);
    return new Live(object, query);   // not kept: a search box makes a query for each key
  }
  if (!lives.has(object)) lives.set(object, new Live(object));
  return lives.get(object);
}

/**
 * Keeps the result of `read` up to date, by calling it after each change of the object.
 * @param {object} object
 * @param {() => Promise<unknown>} read
 */
export function liveResult(object, read) {
  return new Live({ place: object.place, watch: (_, { signal }) => readings(object, signal, read) });
}

class Live {
  #object;
  #query;
  #value;
  #error = null;
  #subscribers = new Set();
  #following = null;   // ends the loop over changes

  constructor(object, query) { [this.#object, this.#query] = [object, query]; }

  get value() { return this.#value; }
  get error() { return this.#error; }

  // A field: frameworks call it without its object.
  subscribe = told => {
    const subscriber = () => told(this.#value);   // the same function may subscribe twice
    subscriber();
    this.#subscribers.add(subscriber);
    if (!this.#following) this.#follow(this.#following = new AbortController());
    return () => {
      if (!this.#subscribers.delete(subscriber) || this.#subscribers.size > 0) return;
      this.#following?.abort();
      [this.#following, this.#error] = [null, null];   // the next subscriber tries again
      if (this.#object.forgetsValue) this.#value = undefined;
    };
  };

  async #follow(following) {
    const { signal } = following, { link } = this.#object.place;
    try {
      const values = this.#object.watch?.(this.#query, { signal }) ?? this.#object.view('all', stop => readings(this.#object, stop), signal);
      for await (const value of values) this.#show(nextValue(this.#value, value), null);
      if (link.isSignedOut) this.#show(undefined, null);
    } catch (failure) {
      if (link.isSignedOut) return this.#show(undefined, null);
      if (failure.code === 'Dropped') return this.#show(emptyLike(this.#value), null);
      const isOver = signal.aborted || (failure.code === 'Closed' && this.#value !== undefined);
      const isValueGone = failure.code === 'Cleared' || !isCurrent(this.#value);
      if (!isOver) this.#show(isValueGone ? undefined : this.#value, failure);
    } finally {
      if (this.#following === following) this.#following = null;
    }
  }

  #show(value, error) {
    if (value === this.#value && error === this.#error) return;
    [this.#value, this.#error] = [value, error];
    tell(this.#subscribers);
  }
}

/** Calls each subscriber that is still one. One that throws stops no other. */
export function tell(subscribers) {
  for (const subscriber of [...subscribers]) {
    try {
      if (subscribers.has(subscriber)) subscriber();
    } catch (failure) {
      reportError(failure);
    }
  }
}

// Read through the app's own object: positions in its later writes are then those of the value that is shown.
async function* readings(object, signal, read = () => object.all()) {
  for await (const [, feed] of object.told({ all: true }, signal, 'any')) if (feed.length === 0) yield await read();
}

// The first current value is a new object even if it equals the stored one, so that frameworks notice it.
function nextValue(before, now) {
  if (!isCurrent(now)) return before ?? now;
  if (before === undefined || isCurrent(before)) return reused(before, now);
  return reused(before instanceof Map ? new Map(before) : [...before], now);
}

/** The new value, made of the old one's objects where they are equal: frameworks redraw what is another object. */
export function reused(before, now) {
  if (before === now) return now;
  if (before instanceof Map && now instanceof Map) {
    const items = new Map([...now].map(([key, item]) => [key, reused(before.get(key), item)]));
    return areSame([...before.keys()], [...items.keys()]) && areSame([...before.values()], [...items.values()]) ? before : items;
  }
  if (!isObject(before) || !isObject(now) || now instanceof Set) return now;
  if (!Array.isArray(before) || !Array.isArray(now)) return JSON.stringify(before) === JSON.stringify(now) ? before : now;
  // By contents, since an insertion shifts the items behind it.
  const unused = new Map();
  for (const item of before.filter(isObject).reverse()) {
    const text = JSON.stringify(item);
    if (!unused.get(text)?.push(item)) unused.set(text, [item]);
  }
  const items = now.map(item => isObject(item) ? unused.get(JSON.stringify(item))?.pop() ?? item : item);
  return areSame(before, items) ? before : items;
}

function emptyLike(value) {
  if (Array.isArray(value)) return [];
  if (value instanceof Set) return new Set();
  return typeof value === 'string' ? '' : undefined;
}

const isObject = value => typeof value === 'object' && value !== null;
const areSame = (these, those) => these.length === those.length && these.every((one, i) => one === those[i]);
