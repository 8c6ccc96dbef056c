// How a page talks to the peer, which runs in a worker: of this page, or of another tab.

import { AddBatch } from './add-batch.js';
import { isReleaseCached } from './cached-release.js';
import { bounded } from './unread.js';

/** Something was refused, or cannot be done. */
export class HhsError extends Error {
  constructor(code, message) {
    super(message);
    this.name = 'HhsError';
    this.code = code;
  }
}

/** Calls and what they wait for, whoever answers them. */
export class Link {
  #calls = new Map();
  #listeners = new Map();
  #onPeers = new Set();
  #onCleared = new Set();
  #wishes = new Map();
  #last = 0;
  #idempotent = new Set();
  #ending = new AbortController();
  #left;
  #isEarly = false;   // the page uses the store, and no runtime has answered yet
  #batch = null;   // the latest calls of `add`, until the running script ends or makes another call

  /** The keys of the store. Another store has others. */
  identity;

  /** Name and times of what this page writes. Each call has them, since tabs share a peer. */
  stamps;

  /** @type {{ runtime: URL, store: string } | undefined} The runtime's folder and the store's name, unless the data is only in memory. */
  site;

  /** Called when a dial of the app's server needs the current login. The argument is `'opened'` if a WebSocket was accepted unexpectedly. */
  onDial;

  /** Called for each write of this page to an object. */
  onWrite;

  /** A function for each editor, which writes its last letters before the store is closed. */
  editors = new Set();

  /** The writing of those letters before a text is closed. A later opening waits for it, so that it does not overtake the closing. */
  editsBeforeClose;

  /** @type {import('./stored-results.js').StoredResults | undefined} */
  results;

  /** Aborted when the page has closed its store. */
  get ending() { return this.#ending.signal; }

  /** Calls that change nothing, or the same as before, as the peer names them: asked again when nobody knows whether they were done. */
  get idempotent() { return [...this.#idempotent]; }
  set idempotent(names) { this.#idempotent = new Set(names); }

  async call(call, args) {
    this.#checkOpen();
    // An undo step needs the entries of its own call.
    const answered = call === 'map.add' && !args.step ? this.#addToBatch(args) : this.#sendCall(call, args);
    if (args?.id !== undefined && this.#isWrite(call)) this.onWrite?.();
    return answered;
  }

  #sendCall(call, args) {
    const json = write({ stamps: this.stamps, ...args });
    this.#sendBatch();
    const { message, answered } = this.#register(call, json, args?.id !== undefined);
    this.send(message);
    return answered;
  }

  #register(call, args, isOfObject) {
    const its = { message: { n: ++this.#last, call, args }, isOfObject };
    its.answered = new Promise((done, failed) => { Object.assign(its, { done, failed }); });
    this.#calls.set(its.message.n, its);
    return its;
  }

  #addToBatch({ item, ...args }) {
    const json = write({ item }), target = write({ stamps: this.stamps, ...args });
    if (!this.#batch?.accepts(target)) {
      this.#sendBatch();
      this.#batch = new AddBatch(target);
      queueMicrotask(() => this.#sendBatch());
    }
    return this.#batch.add(json);
  }

  #sendBatch() { if (this.#batch) this.send(this.#registerBatch()); }

  // Turns the open batch into an ordinary pending call, and returns its message.
  #registerBatch() {
    const batch = this.#batch, its = this.#register('map.addBatch', batch.args, true), { done: finish } = its;
    this.#batch = null;
    // The callers are told at once. Through a further promise, later calls would fail first, and so be repeated first in a new store.
    its.done = results => finish(batch.resolve(results, errorOf));
    its.failed = error => finish(batch.reject(error));
    return its.message;
  }

  /** Says how something is to be from now on, also to whoever takes over. */
  wish(about, call, args) {
    this.hearWish(about, { call, args });
    return this.call(call, args);
  }

  hearWish(about, wish) {
    // All tabs share one peer. A tab without this option must not turn it off for the peer of the tab that takes over.
    const verifiesAll = this.#wishes.get(about)?.args?.verifyAllSignatures;
    this.#wishes.set(about, verifiesAll ? { ...wish, args: { ...wish.args, verifyAllSignatures: true } } : wish);
  }

  get wishes() { return [...this.#wishes]; }

  /** `blob`: a file that is being added. */
  listen(args, told, ended, blob) {
    this.#checkOpen();
    this.#sendBatch();
    const n = ++this.#last, listen = write(args);
    this.#listeners.set(n, { args, told, ended, blob });
    this.send({ n, listen, blob });
    return () => { if (this.#listeners.delete(n)) this.send({ n, ignore: true }); };
  }

  onPeers(told) {
    this.#onPeers.add(told);
    return () => this.#onPeers.delete(told);
  }

  onCleared(told) {
    this.#onCleared.add(told);
    return () => this.#onCleared.delete(told);
  }

  /** @param {(message: string) => void} told */
  onWarning(told) {
    const listen = () => this.listen({ as: 'warnings' }, (/** @type {{ message: string }} */ { message }) => told(message), () => {});
    let stop = listen();
    const stopRenewing = this.onCleared(() => { stop = listen(); });
    return () => {
      stopRenewing();
      stop();
    };
  }

  take({ n, answer, change, heard, blob, dials }) {
    const call = this.#calls.get(n), listener = this.#listeners.get(n);
    if (dials) this.onDial?.(dials);
    else if (n === 0) this.#onPeers.forEach(told => told());
    else if (heard && call) call.isHeard = true;
    else if (answer !== undefined && call) {
      this.#calls.delete(n);
      if (answer[0] === '+') call.done(read(answer.slice(1)));
      else call.failed(errorOf(answer));
    } else if (change !== undefined && listener) {
      if (change[0] === '+') {
        const told = read(change.slice(1));
        listener.told({ ...(Array.isArray(told) ? { items: told } : told), ...(listener.isAnew && { isAnew: true }), ...(blob && { blob }) });
        listener.isAnew &&= told.length === 0;   // of a map without items the page hears nothing
      } else {
        this.#listeners.delete(n);
        listener.ended(this.#left ? undefined : errorOf(change));
      }
    }
  }

  /** Takes the store's keys from an earlier visit. Calls and listeners wait in their order, and `beginAnew` sends them. */
  beginEarly({ identity, idempotent }) { [this.identity, this.idempotent, this.#isEarly] = [identity, idempotent, true]; }

  /** The answers that writes to objects wait for. */
  get pendingWrites() { return [...this.#calls.values()].filter(its => its.isOfObject && this.#isWrite(its.message.call)).map(its => its.answered); }

  /** Whoever answered has gone, and another does from now on. Whoever listens is told all anew. */
  beginAnew(identity) {
    const isCleared = this.isOtherStore(identity);
    [this.identity, this.#isEarly] = [identity, false];
    if (this.#batch) this.#registerBatch();
    for (const [n, call] of [...this.#calls]) {
      const isRepeatable = !call.isHeard || this.#idempotent.has(call.message.call);
      if (isRepeatable && !(isCleared && call.isOfObject)) {
        call.isHeard = false;
        this.send(call.message);
      } else {
        this.#calls.delete(n);
        call.failed(isRepeatable ? cleared() : new HhsError('Unknown', isCleared ? NotInNewStore : FateUnknown));
      }
    }
    if (isCleared) return this.#tellCleared();
    for (const [n, listener] of this.#listeners) {
      listener.isAnew = true;
      this.send({ n, listen: write({ ...listener.args, all: true }), blob: listener.blob });
    }
  }

  isOtherStore(identity) { return !!(identity && this.identity) && identity.keyId !== this.identity.keyId; }

  #tellCleared() {
    console.info(`hhs: ${cleared().message}`);
    const listeners = [...this.#listeners.values()];
    this.#listeners.clear();
    for (const told of this.#onCleared) queueMicrotask(told);   // one that throws stops no other
    for (const { ended } of listeners) ended(cleared());
  }

  get unanswered() { return [...this.#calls.values()].map(({ message }) => message); }

  /** Whoever was asked cannot say any more what was done. */
  assumeHeard() { for (const call of this.#calls.values()) call.isHeard = true; }

  /** What waits fails; what is asked later may not. */
  refuse(why) {
    if (this.#batch) this.#registerBatch();
    for (const { failed } of this.#calls.values()) failed(why);
    this.#calls.clear();
  }

  close() { return this.#left ??= this.#close(); }

  async #close() {
    this.#sendBatch();
    const isWrite = ({ message: { call } }) => this.#isWrite(call);
    const mustHideResults = this.#isEarly && this.isSignedOut;   // the runtime may take long to start
    if (!mustHideResults) await Promise.allSettled([...this.#calls.values()].filter(isWrite).map(its => its.answered));
    this.#ending.abort(closed());
    await this.leave();
    this.end();
  }

  /** @param {string} call */
  #isWrite(call) { return !this.#idempotent.has(call) || call === 'text.edit'; }   // that one can be repeated, by its stamp

  #checkOpen() {
    if (this.#left || this.ending.aborted) throw this.ending.reason ?? closed();
  }

  /** Nobody answers any more. Without a reason, loops over changes end as if there were no more. */
  end(why) {
    this.#ending.abort(why);
    this.refuse(this.ending.reason);
    for (const { ended } of this.#listeners.values()) ended(why);
    this.#listeners.clear();
  }
}

/** The random part of the stamp of a call's entries. A peer that finds it in the log knows that the call is sent again. */
export const newStamp = () => btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(6))));

const closed = () => new HhsError('Closed', 'the page has closed this store: open it again');
export const cleared = () => new HhsError('Cleared', 'the browser has deleted the data of this site, and the page goes on with an empty store');
const FateUnknown = 'the tab that kept the store was closed or suspended: it is not known whether this write counts. Read before you write again';
const NotInNewStore = 'the browser has deleted the data of this site, and this write with them. The page goes on with an empty store';

/** The changes of an object that have come, and that a loop has yet to take. */
export class Feed {
  #waiting = [];
  #wake;
  #isOver = false;
  #trouble;
  #signal;
  #stop;
  #abort = () => this.#end();

  /** With `merge`, a function of unread.js, a slow loop gets many changes as one. */
  constructor(link, { merge = null, ...args }, signal) {
    this.#signal = signal;
    this.#stop = link.listen(args, change => {
      this.#waiting.push(change);
      if (merge) this.#waiting = bounded(this.#waiting, merge);
      this.#wake?.();
    }, why => this.#end(why));
    signal?.addEventListener('abort', this.#abort);
  }

  get length() { return this.#waiting.length; }

  /** The next change; nothing at the end. */
  async next() {
    while (!this.#signal?.aborted) {
      if (this.#waiting.length > 0) return this.#waiting.shift();
      if (this.#trouble) throw this.#trouble;
      if (this.#isOver) return;
      await new Promise(next => { this.#wake = next; });
    }
  }

  /** Leaves out the first changes, up to one that tells all anew. */
  skip(count) {
    const anew = this.#waiting.findIndex(change => change.isAnew);
    this.#waiting.splice(0, anew < 0 ? count : Math.min(anew, count));
  }

  close() {
    this.#signal?.removeEventListener('abort', this.#abort);
    this.#stop();
  }

  #end(why) {
    [this.#isOver, this.#trouble] = [true, why];
    this.#wake?.();
  }
}

/** A copy of a change that calls back with the name of each property that is read. */
export function watched(change, read) {
  const copy = {};
  for (let [name, value] of Object.entries(change)) {
    Object.defineProperty(copy, name, { enumerable: true, configurable: true, get: () => { read(name); return value; }, set: other => { value = other; } });
  }
  return copy;
}

/** The worker in which a peer runs. */
export class PeerWorker {
  /** What it says. */
  take = () => {};
  isAlive = true;
  /** After `load`: the promise of whether all files have come. */
  isLoaded;
  #worker;
  #opened;
  #loaded;
  #end;
  #onLoading;

  constructor(runtime, onLoading, hasServer) {
    this.#onLoading = onLoading;
    this.over = new Promise(over => { this.#end = over; });
    this.#opened = new Promise((done, failed) => {
      const fail = why => {
        this.end();
        failed(new HhsError('Failed', why));
      };
      try {
        this.#worker = new Worker(new URL('worker.js', runtime), { type: 'module', name: hasServer ? 'hhs with login' : 'hhs' });
      } catch (failure) {
        return fail(failure.message);
      }
      this.#worker.onmessage = ({ data }) => {
        if (data.ready) {
          this.#worker.onerror = null;   // what fails from now on fails alone
          done(data);
        }
        else if ('failed' in data) fail(data.failed);
        else if (data.closed) this.end();
        else if ('loaded' in data) this.#loaded(!data.loaded);   // it has the reason of a failure
        else if ('come' in data) onLoading(data.come);
        else if (this.isAlive) this.take(data);
      };
      this.#worker.onerror = event => fail(`the runtime does not load from ${runtime}: ${event.message ?? 'worker.js, or what it needs, is not there'}`);
      this.over.then(() => failed(closed()));
    });
    this.#opened.catch(() => {});   // for whoever opens it
  }

  /** Fetches the runtime ahead of its turn. Done when no network is needed any more, or there is none. */
  load() {
    this.send({ load: true });
    return this.isLoaded = Promise.race([this.over, new Promise(loaded => { this.#loaded = loaded; })]);
  }

  open(how) {
    this.send({ start: { ...how, isWatched: !!this.#onLoading, isCached: isReleaseCached() } });
    return this.#opened;
  }

  send(message, transfer = []) { this.#worker?.postMessage(message, transfer); }

  /** Ends once all is stored. */
  close() {
    this.send({ close: true });
    return this.over;
  }

  end() {
    this.isAlive = false;
    this.#worker?.terminate();
    this.#end();
  }
}

/** A peer of this page alone, of which nothing is kept. */
export class OwnLink extends Link {
  #worker;

  constructor(runtime, notKept, onLoading, hasServer) {
    super();
    this.#worker = new PeerWorker(runtime, onLoading, hasServer);
    this.#worker.take = message => this.take(message);
    this.ready = this.#worker.open({ notKept }).then(ready => {
      this.idempotent = ready.idempotent;
      return ready;
    });
  }

  send(message) { this.#worker.send(message); }

  /**
   * Connects this peer to another one of the page. It connects again after a timeout, which a busy or frozen worker causes.
   * @param {OwnLink} other
   * @param {string} keyId The key id of the other peer.
   */
  meet(other, keyId) {
    const { port1, port2 } = new MessageChannel();
    let isRepeated = false;
    const repeat = () => {
      if (isRepeated || !this.#worker.isAlive || !other.#worker.isAlive) return;
      isRepeated = true;   // both ends may time out
      this.meet(other, keyId);
    };
    this.#connect(port1, keyId, repeat);
    other.#connect(port2, null, repeat);
  }

  /**
   * Gives the worker one end of a connection.
   * @param {MessagePort} port
   * @param {string | null} dialled The key id that must answer; null for the end that answers.
   * @param {() => void} onTimedOut
   */
  #connect(port, dialled, onTimedOut) {
    const { port1: endings, port2: ending } = new MessageChannel();
    endings.onmessage = ({ data: isTimedOut }) => {
      endings.close();
      if (isTimedOut) onTimedOut();
    };
    this.#worker.send({ connect: { port, dialled, ending } }, [port, ending]);
  }

  leave() { return this.#worker.close(); }
}

// The data has no null: this stands for it, as in the maps of other programs.
export function write(value = {}) {
  try {
    return JSON.stringify(value, function (name, part) {
      const why = whyNot(this[name]);
      if (why) throw new TypeError(`'${name}' ${why}`);
      if (part === null || (part === undefined && Array.isArray(this))) return { null: true };
      if (typeof part === 'number' && !Number.isFinite(part)) throw new TypeError(`${part} is no number that can be stored`);
      return part;
    });
  } catch (failure) {
    throw new HhsError('InvalidOperation', failure.message);
  }
}

// What would come back as something else: nobody would notice before it is needed.
function whyNot(part) {
  if (typeof part === 'bigint') return 'is a BigInt: store a number, or its text';
  if (typeof part === 'string') return /\p{Surrogate}/u.test(part) ? 'has half a character, a surrogate without its partner' : null;
  if (typeof part !== 'object' || part === null) return null;
  const type = Object.prototype.toString.call(part).slice(8, -1);
  if (type === 'Date') return 'is a Date: store its text, toISOString()';
  if (!['Object', 'Array', 'String', 'Number', 'Boolean'].includes(type)) return `is a ${type}: store texts, numbers, booleans, arrays and plain objects`;
  return part.null === true && Object.keys(part).length === 1 ? "is an object with nothing but 'null' in it, which stands for null" : null;
}

const withNull = (_, part) => part !== null && typeof part === 'object' && part.null === true && Object.keys(part).length === 1 ? null : part;
const read = json => JSON.parse(json, json.includes('{"null":true}') ? withNull : undefined);   // a reviver makes parsing several times slower

/** Arguments as they are now, for a call that is sent later. */
export const copyOf = args => read(write(args));

function errorOf(answer) {
  const [code] = answer.slice(1).split(' ', 1);
  if (code === 'RuleFails') {
    const { message: detailed, ...rule } = read(answer.slice(code.length + 2));
    return Object.assign(new HhsError(code, detailed ?? rule.reason), { rule });
  }
  // .NET's own texts are left out of the runtime: in their place are the names of the texts, and what they would tell.
  const message = answer.slice(code.length + 2).replace(/^ArgumentOutOfRange_\w+, (\w+), ([^\s,]+).*/s, "'$1' is out of range: $2").replace(/ Arg_ParamName_Name, .*/s, '');
  return new HhsError(code, message);
}
