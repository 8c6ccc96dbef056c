// Replicated data in a web page: kept by the browser, written offline, synced with peers that nobody has to trust. Types: hhs.d.ts.

import { Feed, HhsError, newStamp, OwnLink, watched } from './link.js';
import { presenceOf } from './presence.js';
import { defaultStore, SharedLink } from './tabs.js';
import { stepsOf } from './undo.js';

export { live } from './live.js';
export { HhsError };

/** Opens the store of this site, and starts a peer, or joins the one that another tab has started. */
export async function open({ store, peers = [], via = [], keep = true, runtime, onLoading, name, times = true } = {}) {
  if (typeof (name ?? '') !== 'string' || typeof times !== 'boolean') throw new HhsError('InvalidOperation', "'name' is to be a text, and 'times' true or false");
  const from = folder(runtime), [why] = await Promise.all([whyNothingIsKept(keep), refresh(from)]);
  const link = why ? new OwnLink(from, why, onLoading) : new SharedLink(from, store ?? await defaultStore(from), onLoading);
  if (name || !times) link.stamps = { name, times };
  const { notKept } = await link.ready;
  // After sleep, too: a connection may look open through which nothing comes any more.
  const dial = () => link.call('peer.dial').catch(() => {});
  addEventListener('online', dial, { signal: link.ending });
  document.addEventListener('visibilitychange', () => document.hidden || dial(), { signal: link.ending });
  try {
    const hhs = new Hhs(link, await link.call('peer.id'), notKept);
    for (const address of peers) await hhs.connect(address);
    for (const address of via) await link.wish(`door ${address}`, 'peer.standBy', { address });
    return hhs;
  } catch (refused) {
    await link.close();
    throw refused;
  }
}

// A browser remembers 250 files that a page has loaded if it is not asked for more, and keepOffline() needs them all.
performance.setResourceTimingBufferSize?.(10_000);

/** Lets this page open without a network from now on. Done when all its files are kept. */
export async function keepOffline({ runtime } = {}) {
  const from = folder(runtime);
  if (!('serviceWorker' in navigator)) throw new HhsError('Unsupported', 'this browser keeps no sites for offline use, or not this one: that takes https or localhost');
  const register = async () => navigator.serviceWorker.register(new URL('offline.js', from), { updateViaCache: 'none' });
  const { scope } = await register().catch(failure => { throw new HhsError('NotStored', failure.message); });
  if (!location.href.startsWith(scope)) throw new HhsError('InvalidOperation', `offline.js serves pages in its own folder alone, which is ${scope}`);
  if (document.readyState !== 'complete') await new Promise(loaded => addEventListener('load', loaded, { once: true }));
  const { active } = await navigator.serviceWorker.ready;
  const loaded = performance.getEntriesByType('resource').filter(r => !['fetch', 'xmlhttprequest', 'beacon'].includes(r.initiatorType)).map(r => r.name);
  const { port1, port2 } = new MessageChannel();
  active.postMessage({ runtime: from.href, files: [location.href, ...loaded] }, [port2]);
  const trouble = await new Promise(told => { port1.onmessage = ({ data }) => told(data); });
  if (trouble) throw new HhsError('NotStored', trouble);
}

const here = import.meta.url;   // by itself: bundlers rewrite new URL('...', import.meta.url)

function folder(runtime) {
  return runtime ? new URL(new URL(runtime, document.baseURI).href.replace(/\/?$/, '/')) : new URL('.', here);
}

// The names of these files have no version, so a browser may take those of yesterday. Without a network they are as good as any.
const refresh = runtime => Promise.all(['worker.js', 'store.js', '_framework/dotnet.js'].map(file =>
  fetch(new URL(file, runtime), { cache: 'no-cache', signal: AbortSignal.timeout(5000) }).then(answer => answer.blob()).catch(() => {})));

async function whyNothingIsKept(keep) {
  if (!keep) return 'it was asked for';
  if (!navigator.locks || !globalThis.BroadcastChannel) return 'browsers keep files for pages that come by https or from localhost';
  return navigator.locks.query().then(() => null, refused => `this browser keeps no files for this page (${refused.name})`);
}

class Hhs {
  #link;

  constructor(link, { keyId, publicKey }, notKept) {
    this.#link = link;
    this.keyId = keyId;
    this.publicKey = publicKey;
    this.notKept = notKept || null;
    link.onCleared(() => Object.assign(this, link.identity));
  }

  map(name, options) { return this.#named(name, 'record', options, ReplicatedMap); }
  set(name, options) { return this.#named(name, 'set', options); }
  growset(name, options) { return this.#named(name, 'growset', options); }
  record(name, options) { return this.#named(name, 'record', options); }
  register(name, options) { return this.#named(name, 'register', options); }
  counter(name, options) { return this.#named(name, 'counter', options); }
  list(name, options) { return this.#named(name, 'list', options); }
  text(name, options) { return this.#named(name, 'text', options); }
  log(name, options) { return this.#named(name, 'log', options); }
  capabilities(name, options) { return this.#named(name, 'capabilities', options); }
  space(name, options) { return this.#named(name, 'space', options); }

  async create(type, options) { return this.#object(await this.#link.call('peer.create', { ...options, name: normal(options?.name), type })); }
  async open(id) { return this.#object(await this.#link.call('peer.open', { id })); }
  async join(invitation, name, part) { return this.#object(await this.#link.call('peer.join', { invitation, name: normal(name), part })); }
  objects() { return this.#link.call('peer.objects'); }
  undo(...objects) { return stepsOf(this.#link).begin(objects); }

  namePerson(keyId, name) { return this.#link.call('person.name', { key: keyId, name }); }
  card() { return this.#link.call('person.card'); }
  words() { return this.#link.call('person.words'); }
  forgetWords() { return this.#link.call('person.forget'); }
  addDevice(words) { return this.#link.call('person.addDevice', { words }); }
  removeDevice(words, keyId) { return this.#link.call('person.removeDevice', { words, key: keyId }); }
  devices() { return this.#link.call('person.devices'); }
  nameDevice(keyId, name) { return this.#link.call('person.nameDevice', { key: keyId, name: normal(name) }); }
  newWords() { return this.#link.call('person.newWords'); }
  useNewWords(words, options) { return this.#link.call('person.useNewWords', { ...options, words }); }

  peers() { return this.#link.call('peer.peers'); }
  doors() { return this.#link.call('peer.doors'); }
  connect(address) { return this.#link.wish(`peer ${address}`, 'peer.connect', { address }); }
  disconnect(address) { return this.#link.wish(`peer ${address}`, 'peer.disconnect', { address }); }
  goOnline(online = true) { return this.#link.wish('online', 'peer.online', { online }); }
  onPeers(told) { return this.#link.onPeers(told); }
  onCleared(told) { return this.#link.onCleared(told); }

  /** Connects two peers that one page has, such as those of the playground. */
  meet(other) {
    const { port1, port2 } = new MessageChannel();
    this.#link.connect(port1, other.keyId);
    other.#link.connect(port2, null);
  }

  async close() {
    if (this.#link.editors.size > 0) await Promise.all([...this.#link.editors].map(finish => finish()));
    await stepsOf(this.#link).inTurn(() => this.#link.close());
  }

  async #named(name, type, options, kind = kinds[type]) {
    const asked = { ...options, name: normal(name), type };
    const find = async () => {
      const told = await this.#link.call('peer.named', asked);
      if (!told.type || told.type === type) return told;
      throw new HhsError('InvalidOperation', `'${told.name}' is of the type ${told.type}, not ${type}. ${OtherApp}`);
    };
    return this.#object({ ...await find(), private: options?.private, find }, kind);   // what was joined may still have to come, and be open
  }

  #object(told, kind = kinds[told.type] ?? ReplicatedObject) { return new kind(this.#link, told); }
}

const OtherApp = 'Another app of this site may have made it: give each app a store of its own, by open({ store })';

// One spelling for each name, however it was typed.
const normal = name => typeof name === 'string' ? name.normalize() : name;

export class ReplicatedObject {
  #link;
  #about;
  #find;            // opens it by its name; none for one that was opened by its id
  #store;           // the key id of the store in which it was found
  #finding = null;
  #reads = { begun: 0, answered: 0 };   // calls of all(), by number

  constructor(link, { id, type, name, private: isPrivate, find }, path = []) {
    [this.#link, this.#find, this.#store] = [link, find, link.identity?.keyId];
    this.#about = { id, ...(path.length > 0 && { path }), ...(isPrivate && { private: true }) };
    this.id = path.at(-1) ?? id;
    this.type = type;
    this.name = name ?? null;
  }

  /** The same for all that stand for one object. */
  get place() { return { link: this.#link, id: this.#about.id, path: this.#about.path ?? [] }; }

  ask(call, args) {
    const send = () => stepsOf(this.#link).call(call, { ...args, ...this.#about });
    return (this.#foundAgain()?.then(send) ?? send()).catch(failure => this.#goesOn(failure) ? this.ask(call, args) : Promise.reject(failure));
  }

  /** Reads all of it. A loop over changes that does so needs no round for those that have come before. */
  async askAll(call, { at, ...args } = {}) {
    const number = ++this.#reads.begun, all = await this.ask(call, { ...args, at });
    if (!at && !args.skip && args.take === undefined) this.#reads.answered = number;
    return all;
  }

  all({ at } = {}) { return this.askAll('object.value', { at }); }
  do(what, ...args) { return this.ask('object.do', { what, with: args }); }

  get presence() { return presenceOf(this.#link, this.#about); }

  status() { return this.ask('object.status'); }
  entries({ from = 0, most = 1000 } = {}) { return this.ask('object.log', { from, most }); }
  history({ at } = {}) { return this.ask('object.history', { at }); }
  compare(from, to) { return this.ask('object.compare', { from, to, as: this.listensAs }); }
  conflicts(at) { return this.ask('object.conflicts', { at }); }
  resolve({ subject, candidates }, choice) { return this.ask('object.resolve', { subject, entries: candidates.map(c => c.entry), choice }); }
  restore(version) { return this.ask('object.restore', { version }); }
  revert(change) { return this.ask('object.revert', { version: change?.version, before: change?.before }); }
  advance() { return this.ask('object.advance'); }
  invite(options) { return options?.right || options?.for || options?.expires ? this.ask('members.invite', options) : this.ask('peer.invite'); }
  offer(to) { return this.ask('object.offer', { to }); }
  drop() { return this.ask('object.drop'); }
  original(version) { return this.ask('object.original', { version }); }
  whenSynced() { return this.ask('object.whenSynced'); }

  members() { return this.ask('members.all'); }
  lateGuests() { return this.ask('members.late'); }
  addMember(card, right) { return this.ask('members.add', { card, right }); }
  removeMember(keyId) { return this.ask('members.remove', { key: keyId }); }
  links() { return this.ask('members.links'); }
  closeLink(keyId) { return this.ask('members.close', { key: keyId }); }
  memberChanges() { return this.ask('members.changes'); }
  undoMemberChanges(keyId, { preview = false } = {}) { return this.ask('members.undo', { key: keyId, preview }); }
  restoreTexts(entry, { preview = false } = {}) { return this.ask('members.restoreTexts', { entry, preview }); }

  /** Tells what this device may do in a private object, now and after each change of that. Answers a function that ends it. */
  onAccess(told) {
    let stop, isOver = false;
    const tell = ({ access, by, onlyHere }) => told({ access, by, onlyHere });
    const listen = () => { if (!isOver) stop = this.#link.listen({ id: this.#about.id, as: 'access' }, tell, ended); };
    const ended = why => { if (this.#goesOn(why)) Promise.resolve(this.#foundAgain()).then(listen).catch(() => {}); };
    if (this.#foundAgain()) this.#finding.then(listen).catch(() => {});
    else listen();
    return () => { isOver = true; stop?.(); };
  }

  /** Waits until something of the object is here, and can be read if an invitation lets in. Answers it as what it is. */
  async whenHere() {
    const told = await this.ask('object.whenHere');
    return this.constructor === ReplicatedObject ? new (kinds[told.type] ?? ReplicatedObject)(this.#link, { ...told, private: this.#about.private, name: this.name }) : this;
  }

  twin() { return new this.constructor(this.#link, { ...this.#about, type: this.type, name: this.name }, this.#about.path); }

  /** An object that is nested in this one. */
  nested(id, type) { return new (kinds[type] ?? ReplicatedObject)(this.#link, { ...this.#about, type }, [...(this.#about.path ?? []), id]); }

  /**
   * Changes, until the loop is left, the signal is given or the store is closed. With `since`, a version, what has changed since then comes first; with `all`,
   * all that is here.
   */
  async *changes({ all = false, since, signal } = {}) {
    for await (const [told, feed] of this.told({ all, since }, signal)) {
      for (const change of this.rounds(told)) {
        const [waiting, reads] = [feed.length, this.#reads.begun];
        let isSeen = false;
        yield watched(change, name => {
          isSeen ||= name !== 'isAnew';
          this.seen?.(name, change);
        });
        if (signal?.aborted) return;
        if (isSeen || this.#reads.answered <= reads) continue;
        feed.skip(waiting);   // the loop has not looked at the change, and has read all
        break;
      }
    }
  }

  /** Changes as the peer tells them, each with the feed of those behind it. */
  async *told(from, signal, as = this.listensAs) {
    for (let isCleared = false; ; [isCleared, from] = [true, { all: true }]) {
      if (this.#foundAgain()) await this.#finding;
      const feed = new Feed(this.#link, { ...this.#about, ...from, as }, signal);
      try {
        if (isCleared) yield [{ ...this.nothing?.(), isAnew: true }, feed];
        for (let told; told = await feed.next();) yield [told, feed];
        return;
      } catch (failure) {
        if (!this.#goesOn(failure)) throw failure;
      } finally {
        feed.close();
      }
    }
  }

  rounds(told) { return [told]; }

  // Once the browser has deleted the store, the name is that of a new object. Calls wait for that one, in their order.
  #foundAgain() {
    const store = this.#link.identity?.keyId;
    if (!this.#find || this.#store === store) return this.#finding;
    const take = ({ id, name }) => {
      [this.#store, this.#about.id, this.id, this.name] = [this.#link.identity?.keyId, id, id, name];
      this.forget?.();
    };
    return this.#finding ??= this.#find().then(take).finally(() => { this.#finding = null; });
  }

  #goesOn(failure) { return failure?.code === 'Cleared' && !!this.#find; }
}

class ReplicatedMap extends ReplicatedObject {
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

class ReplicatedSet extends ReplicatedObject {
  listensAs = 'set';
  add(element) { return this.ask('set.add', { element }); }
  remove(element) { return this.ask('set.remove', { element }); }
  has(element) { return this.ask('set.has', { element }); }
  all({ at } = {}) { return this.askAll('set.all', { at }); }
  nothing() { return { added: [], removed: [] }; }
}

class GrowSet extends ReplicatedObject {
  add(...elements) { return this.ask('growset.add', { elements }); }
  all({ at } = {}) { return this.askAll('growset.all', { at }); }
}

class Register extends ReplicatedObject {
  set(value, options) { return this.ask('register.set', { value, at: options?.at }); }
  clear(options) { return this.ask('register.clear', { at: options?.at }); }
  all({ at } = {}) { return this.askAll('register.value', { at }); }
}

class Counter extends ReplicatedObject {
  add(amount = 1) { return this.ask('counter.add', { amount }); }
  async all({ at } = {}) { return BigInt(await this.askAll('counter.value', { at })); }
}

class ReplicatedRecord extends ReplicatedObject {
  set(fields, options) { return this.ask('record.set', { fields, at: options?.at }); }
  remove(...fields) { return this.ask('record.remove', { fields }); }
  all({ at } = {}) { return this.askAll('record.all', { at }); }
  nothing() { return { fields: [], children: [] }; }
}

/** What has positions. They are meant in what the page shows: what it was told last, with what it has written since, whatever has come meanwhile. */
class Positions extends ReplicatedObject {
  #shown = null;
  #own = [];          // what was written since
  #name = newName();  // for the peer, which knows of writes that the page has not heard of yet

  at(version) {
    const it = this.twin();
    it.#show(version);
    return it;
  }

  // A page that does not look at the splices reads all again.
  seen(name, { version }) { if (name === 'splices') this.#shown = version; }

  nothing() { return { splices: [], version: [this.id] }; }

  forget() { this.#show(null); }

  async read(call, at) {
    const { value, version } = await this.askAll(call, { at });
    if (!at) this.#show(version);
    return value;
  }

  /** Asks about a version, or else about what the page shows. */
  askShown(call, args) { return this.ask(call, { ...args, ...(!args.at && this.#place()) }); }

  async write(call, args) {
    const name = this.#name;
    try {
      const own = await this.ask(call, { ...args, ...this.#place() });
      if (name === this.#name) this.#own = own;
      return own[0];
    } catch (failure) {
      if (name === this.#name) this.#name = newName();   // the next stands on what is there
      throw failure;
    }
  }

  #place() { return this.#shown && { at: [...this.#shown, ...this.#own], by: this.#name }; }

  #show(version) {
    this.#shown = version;
    this.#own = [];
    this.#name = newName();
  }
}

let names = 0;
const page = Math.random().toString(36), newName = () => `${page} ${++names}`;

class ReplicatedText extends Positions {
  insert(index, text) { return this.write('text.insert', { index, text }); }
  async delete(index, count = 1) { await this.write('text.delete', { index, count }); }
  all({ at } = {}) { return this.read('text.all', at); }
  authors({ at } = {}) { return this.ask('text.authors', { at }); }
  edit({ at, splices = [], length, stamp = newStamp() } = {}) { return this.ask('text.edit', { at, splices, length, stamp }); }
  cursor(index, { at, stickToNext } = {}) { return this.askShown('text.cursor', { index, stickToNext, at }); }
  async indexOf(cursor, { at } = {}) { return (await this.askShown('text.indexOf', { cursors: [cursor], at }))[0]; }
}

class ReplicatedList extends Positions {
  insert(index, ...items) { return this.write('list.insert', { index, items }); }
  async delete(index, count = 1) { await this.write('list.delete', { index, count }); }
  move(from, before) { return this.write('list.move', { from, before }); }
  all({ at } = {}) { return this.read('list.all', at); }
  authors({ at } = {}) { return this.ask('list.authors', { at }); }
}

class ReplicatedLog extends ReplicatedObject {
  append(value) { return this.ask('log.append', { value }); }
  all({ at, skip, take } = {}) { return this.askAll('log.all', { at, skip, take }); }
  nothing() { return { added: [], removed: 0 }; }
}

class Capabilities extends ReplicatedObject {
  enroll(publicKey) { return this.ask('capabilities.enroll', { publicKey }); }
  define(capability, managedBy) { return this.ask('capabilities.define', { capability, managedBy }); }
  grant(key, capability) { return this.ask('capabilities.grant', { key, capability }); }
  revoke(key, capability) { return this.ask('capabilities.revoke', { key, capability }); }
  all({ at } = {}) { return this.askAll('capabilities.all', { at }); }
}

class Space extends ReplicatedObject {
  add(name, type, options) { return this.ask('space.add', { ...options, name, type }); }
  transact({ require, ...rest }) {
    // A counter's bounds are texts, since they can be larger than a number of JavaScript holds.
    return this.ask('space.transact', { ...rest, require: require?.map(([member, kind, value]) => [member, kind, /^at(Least|Most)$/.test(kind) ? String(value) : value ?? true]) });
  }
  all({ at } = {}) { return this.askAll('space.all', { at }); }
  nothing() { return { members: [], fates: 0 }; }
  review() { return this.ask('space.review'); }
  explain(entry) { return this.ask('space.explain', { entry }); }
  retry(entry) { return this.ask('space.retry', { entry }); }
  seal() { return this.ask('space.seal'); }
  dismiss(entry) { return this.ask('space.dismiss', { entry }); }
}

const kinds = {
  capabilities: Capabilities, counter: Counter, growset: GrowSet, list: ReplicatedList, log: ReplicatedLog, record: ReplicatedRecord,
  register: Register, set: ReplicatedSet, space: Space, text: ReplicatedText,
};
