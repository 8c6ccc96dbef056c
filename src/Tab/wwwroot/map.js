// Maps of items. Types: hhs.d.ts.

import { ReplicatedObject } from './objects.js';

export class ReplicatedMap extends ReplicatedObject {
  listensAs = 'map';
  add(item) { return this.ask('map.add', { item }); }
  put(key, item, options) { return this.ask('map.put', { key, item, at: options?.at }); }
  update(key, item, options) { return this.ask('map.update', { key, item, at: options?.at }); }
  remove(key) { return this.ask('map.remove', { key }); }
  get(key) { return this.ask('map.get', { key }); }
  async authors({ at } = {}) { return new Map(await this.ask('map.authors', { at })); }
  async compare(from, to) { return [...this.rounds({ items: await super.compare(from, to) })]; }
  async all({ at } = {}) { return new Map((await this.askAll('map.all', { at })).map(({ key, item }) => [key, item])); }

  /** All items, now and after each change. Only what has changed is read. */
  async *watch({ signal } = {}) {
    let items = new Map();   // with those that are gone: one that comes back has its old place, as in all()
    for await (const [told, feed] of this.told({ all: true }, signal)) {
      if (told.isAnew) items = new Map();
      for (const { key, item, removed } of told.items) items.set(key, removed ? undefined : item ?? null);
      if (feed.length === 0) yield new Map([...items].filter(([, item]) => item !== undefined));
    }
  }

  *rounds({ items, ...rest }) {
    for (const [i, { key, item, removed }] of items.entries()) yield { key, item: item ?? null, removed: removed === true, ...(i === 0 && rest) };
  }

  nothing() { return { items: [{ key: '', removed: true }] }; }
}
