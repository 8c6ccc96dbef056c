// The objects of a store, with a class for each type. Maps are in map.js. Types: hhs.d.ts.

import { checkedOptions } from './create-options.js';
import { cleared, Feed, HhsError, newStamp, watched } from './link.js';
import { reused } from './live.js';
import { presenceOf } from './presence.js';
import { UnknownUnsaved } from './stored-results.js';
import { StoredState } from './stored-state.js';
import { stepsOf } from './undo.js';

export class ReplicatedObject {
  #link;
  #about;
  #find;            // opens it by its name; none for one that was opened by its id
  #store;           // the key id of the store in which it was found
  #finding = null;
  #reads = { begun: 0, answered: 0 };   // calls of all(), by number

  constructor(link, { id, type, name, private: isPrivate, find, isOfServer = false, groupText, submission }, path = []) {
    [this.#link, this.#find, this.#store] = [link, find, link.identity?.keyId];
    this.#about = { id, ...(path.length > 0 && { path }), ...(isPrivate && { private: true }), ...(isOfServer && { isOfServer }) };
    if (groupText) this.#about.groupText = groupText;
    if (submission) this.#about.submission = submission;
    this.id = path.at(-1) ?? id;
    this.type = type;
    this.name = name ?? null;
  }

  /** The same for all that stand for one object. */
  get place() { return { link: this.#link, id: this.#about.id, path: this.#about.path ?? [], table: this.#about.groupText }; }

  /** Whether the app's server has the object, so that unsaved writes can leave its log. */
  get isOfServer() { return this.#about.isOfServer === true; }

  /** Whether it is one field of an item in a group, which keeps only its latest versions. */
  get isOfGroup() { return this.#about.groupText !== undefined; }

  ask(call, args) {
    if (this.#isGone) return Promise.reject(cleared());
    const send = () => {
      const answer = stepsOf(this.#link).call(call, { ...args, ...this.#about });
      this.#results?.onAsked(this.name, call);
      if (this.#results) answer.then(() => this.#results.onAnswered(this.name), () => {});
      return answer;
    };
    return (this.#foundAgain()?.then(send) ?? send()).catch(failure => this.#goesOn(failure) ? this.ask(call, args) : Promise.reject(failure));
  }

  /** The values of `read`, after the stored one. Only types with a `storedForm` store theirs. */
  view(terms, read, signal) {
    const form = this.storedForm;
    return form && this.#results ? this.#results.follow({ name: this.name, terms, ...form }, read, signal) : read(signal);
  }

  // Only the server's collections have stored results. A private object is never one of them.
  get #results() { return this.isOfServer && this.name ? this.#link.results : undefined; }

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
  /** @returns {Promise<Capabilities>} */
  async permissions() { return new Capabilities(this.#link, await this.ask('object.permissions')); }
  invite(options) { return options?.right || options?.for || options?.expires ? this.ask('members.invite', options) : this.ask('peer.invite'); }
  offer(to) { return this.ask('object.offer', { to }); }
  drop() { return this.ask('object.drop'); }
  dropIfSynced() { return this.ask('object.drop', { ifSynced: true }); }
  original() { return this.ask('object.original', {}); }
  whenSynced() { return this.ask('object.whenSynced'); }
  isDelivered(entry) { return this.ask('object.isDelivered', { entry }); }

  members() { return this.ask('members.all'); }
  lateGuests() { return this.ask('members.late'); }
  addMember(card, right) { return this.ask('members.add', { card, right }); }
  removeMember(keyId) { return this.ask('members.remove', { key: keyId }); }
  setMemberRight(keyId, right) { return this.ask('members.setRight', { key: keyId, right }); }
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

  /** Tells the state of the sync with the app's server or with peers, now and after each change of it. Answers a function that ends it. */
  onSync(told) {
    const ending = new AbortController();
    let lastUnsaved = UnknownUnsaved;
    const report = state => {
      lastUnsaved = state.unsaved;
      told(state);
    };
    const signedOut = () => this.#link.isErased ? SignedOut : { ...SignedOut, unsaved: lastUnsaved };
    this.#followSync(report, ending.signal)
      .catch(failure => failure.code === 'Dropped' ? ending.signal.aborted || told({ ...Dropped, trouble: failure.message }) : Promise.reject(failure))
      .catch(failure => this.#link.ending.aborted || this.#link.isSignedOut || reportError(failure))
      .then(() => { if (this.#link.isSignedOut && !ending.signal.aborted) told(signedOut()); });
    return () => ending.abort();
  }

  dismissRejected() { return this.ask('login.dismiss'); }

  async close() {
    if (!this.isOfServer) throw new HhsError('InvalidOperation', 'only a collection of your server can be closed: use drop() for other objects');
    if (this.type === 'text') await (this.#link.editsBeforeClose = Promise.all([...this.#link.editors].map(finish => finish())));
    await this.ask('login.close', { name: this.name });
  }

  /** Gives a refused write the properties of `compare`, which all entries of `rejected` have. */
  rejectedWrite({ key, item, removed, reason }) { return { key, item, removed, reason }; }

  /** The rejected writes as this object shows them. */
  ownRejected(writes) { return writes; }

  async #followSync(told, signal) {
    const tell = state => signal.aborted || told(state);
    const stored = this.#results && new StoredState(this.#link, this.#results, this.name, tell);
    try {
      for await (const state of this.#syncStates(signal)) {
        stored?.onCurrent(stop => this.#syncStates(stop));
        tell(state);
      }
    } finally {
      stored?.close();
    }
  }

  async *#syncStates(signal) {
    let runs, rejected, shown;
    for await (const [{ isAnew, refused, ignoredReason, ...state }, feed] of this.told({}, signal, 'sync')) {
      if (feed.length > 0 || !state.status) continue;
      if (runs !== JSON.stringify(state.rejected)) rejected = (await Promise.all(state.rejected.map(run => this.compare(...run)))).flat();
      runs = JSON.stringify(state.rejected);
      const writes = [
        ...rejected.map(write => ({ ...write, reason: ignoredReason, code: 'not-allowed' })),
        ...refused.map(({ key, item, removed, reason, ...detail }) => ({ ...this.rejectedWrite({ key, item, removed, reason }), ...detail })),
      ];
      shown = reused(shown, this.ownRejected(writes));
      yield { ...state, rejected: shown };
    }
  }

  /** Waits until something of the object is here, and can be read if an invitation lets in. Answers it as what it is. */
  async whenHere() {
    const told = await this.ask('object.whenHere');
    return this.constructor === ReplicatedObject ? new (kinds[told.type] ?? ReplicatedObject)(this.#link, { ...told, private: this.#about.private, name: this.name }) : this;
  }

  twin() { return new this.constructor(this.#link, { ...this.#about, type: this.type, name: this.name }, this.#about.path); }

  /** The same object as an instance of another class. It follows its name into a new store, as this one does. */
  viewAs(Kind, more) {
    const view = new Kind(this.#link, { ...this.#about, type: this.type, name: this.name, find: this.#find, ...more }, this.#about.path);
    view.#store = this.#store;
    return view;
  }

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
    for (let isCleared = false; ; [isCleared, from] = [true, { ...from, since: undefined, all: true }]) {
      if (this.#isGone) throw cleared();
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

  // Without a name, a call would wait for peers to bring the object again.
  get #isGone() { return !this.#find && this.#store !== this.#link.identity?.keyId; }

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

const SignedOut = Object.freeze({ access: 'none', status: 'signedOut', trouble: null, unsaved: 0, rejected: [] });
const Dropped = { ...SignedOut, status: 'offline' };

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

export class ReplicatedText extends Positions {
  #writing = null;   // the last write to a group's text, until it is answered

  // A group answers only after its commit. The next write must wait for that, because its index counts the earlier ones.
  write(call, args) {
    if (!this.isOfGroup) return super.write(call, args);
    const write = this.#writing?.then(() => super.write(call, args)) ?? super.write(call, args);
    const done = this.#writing = write.catch(() => {}).then(() => { if (this.#writing === done) this.#writing = null; });
    return write;
  }

  insert(index, text) { return this.write('text.insert', { index, text }); }
  async delete(index, count = 1) { await this.write('text.delete', { index, count }); }
  all({ at } = {}) { return this.read('text.all', at); }
  authors({ at } = {}) { return this.ask('text.authors', { at }); }
  edit({ at, splices = [], length, stamp = newStamp() } = {}) { return this.ask('text.edit', { at, splices, length, stamp }); }
  rejectedWrite({ item, reason }) { return { splices: [{ index: 0, removed: 0, inserted: item ?? '' }], version: [], item, reason }; }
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
  storedForm = {};
  append(value) { return this.ask('log.append', { value }); }
  all({ at, skip, take } = {}) { return this.askAll('log.all', { at, skip, take }); }
  nothing() { return { added: [], removed: 0 }; }
  rejectedWrite({ item, reason }) { return { added: [{ index: -1, value: item }], removed: 0, item, reason }; }
}

class Capabilities extends ReplicatedObject {
  enroll(publicKey) { return this.ask('capabilities.enroll', { publicKey }); }
  define(capability, managedBy) { return this.ask('capabilities.define', { capability, managedBy }); }
  grant(key, capability) { return this.ask('capabilities.grant', { key, capability }); }
  revoke(key, capability) { return this.ask('capabilities.revoke', { key, capability }); }
  /** @param {string} key @param {string} capability */
  async grantNow(key, capability) { await this.ask('capabilities.grantNow', { key, capability }); }
  /** @param {string} key @param {string} capability */
  async revokeNow(key, capability) { await this.ask('capabilities.revokeNow', { key, capability }); }
  all({ at } = {}) { return this.askAll('capabilities.all', { at }); }
}

export class Space extends ReplicatedObject {
  get capabilities() { return this.viewAs(Capabilities); }
  async add(name, type, options) { return this.ask('space.add', { ...checkedOptions(options, { name, type }), name, type }); }
  transact(transaction) { return this.ask('space.transact', transactionArguments(transaction)); }
  all({ at } = {}) { return this.askAll('space.all', { at }); }
  async values({ at } = {}) {
    const members = await this.askAll('space.values', { at });
    const sumOf = text => Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
    return Object.fromEntries(members.map(({ name, isCounter, value }) => [name, isCounter ? sumOf(value) : value]));
  }
  items(member) { return this.ask('space.items', { member }); }
  nothing() { return { members: [], fates: 0 }; }
  review() { return this.ask('space.review'); }
  explain(entry) { return this.ask('space.explain', { entry }); }
  whenFinal(entry) { return this.ask('space.whenFinal', { entry }); }
  retry(entry) { return this.ask('space.retry', { entry }); }
  seal() { return this.ask('space.seal'); }
  dismiss(entry) { return this.ask('space.dismiss', { entry }); }
}

/** @param {import('./hhs.js').SpaceTransaction} transaction */
export function transactionArguments({ require, ...rest }) {
  // A counter's bounds are texts, since they can be larger than a number of JavaScript holds.
  return { ...rest, require: require?.map(([member, kind, value]) => [member, kind, /^at(Least|Most)$/.test(kind) ? String(value) : value ?? true]) };
}

export const kinds = {
  capabilities: Capabilities, counter: Counter, growset: GrowSet, list: ReplicatedList, log: ReplicatedLog, record: ReplicatedRecord,
  register: Register, set: ReplicatedSet, space: Space, text: ReplicatedText,
};
