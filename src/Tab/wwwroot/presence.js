// Presence: who has an object open now, and what they say. Nothing of it is stored.
import { HhsError, write } from './link.js';

const ofLinks = new WeakMap();

/** The presence of a root object: one for each open store, however many handles the page has. */
export function presenceOf(link, { id, private: isPrivate }) {
  if (!ofLinks.has(link)) ofLinks.set(link, new Map());
  const all = ofLinks.get(link);
  if (!all.has(id)) all.set(id, new Presence(link, { id, ...(isPrivate && { private: true }) }));
  return all.get(id);
}

/** The peer shows the page as long as the page listens. So a closed tab goes by itself, and a tab that takes over the store is told again. */
class Presence {
  #link;
  #about;
  #value = null;      // as set
  #taken = null;      // as the peer has taken it last
  #isUnsent = false;
  #waiting = [];      // calls of set() whose value is unsent
  #isSending = false;
  #stop = null;       // while it listens
  #isHeld = false;    // whether the peer has answered that
  #subscribers = new Set();
  #known = new Map();
  #people = Nobody;
  #editors = 0;
  #isSetByApp = false;

  constructor(link, about) {
    const session = Array.from(crypto.getRandomValues(new Uint8Array(16)), byte => byte.toString(16).padStart(2, '0')).join('');
    [this.#link, this.#about] = [link, { ...about, session }];
  }

  get people() { return this.#people; }

  get hasOthers() { return this.#people.some(person => !person.isMe); }

  set(fields) {
    this.#isSetByApp = fields !== null;
    return this.#say(fields);
  }

  /** Shows the page for an editor. The last editor that leaves takes the person away, if the app has set nothing. */
  attend() {
    const say = fields => this.#say(fields).catch(() => {});
    this.#editors++;
    say({});
    return { point: cursor => say({ cursor }), leave: () => say(--this.#editors > 0 || this.#isSetByApp ? { cursor: null } : null) };
  }

  async #say(fields) {
    const value = fields === null ? null : merged(this.#value ?? this.#named(), fields);
    if (value === null && !this.#stop) return void (this.#value = null);
    [this.#value, this.#isUnsent] = [value, true];
    const sent = new Promise((done, failed) => this.#waiting.push({ done, failed }));
    this.#listen();
    this.#send();
    return sent;
  }

  subscribe(told) { return this.#subscribe({ told }); }

  async *changes({ signal } = {}) {
    let latest, wake, isOver = false, trouble;
    const end = why => { [isOver, trouble] = [true, why]; wake?.(); }, abort = () => end();
    const stop = this.#subscribe({ told: people => { latest = people; wake?.(); }, ended: end });
    signal?.addEventListener('abort', abort);
    try {
      while (!signal?.aborted && !isOver) {
        const people = latest;
        latest = undefined;
        if (people) yield people;
        else await new Promise(next => { wake = next; });
      }
      if (trouble) throw trouble;
    } finally {
      signal?.removeEventListener('abort', abort);
      stop();
    }
  }

  #named() {
    const name = this.#link.stamps?.name;
    return name ? { name: [...name].slice(0, NameMax).join('') } : {};
  }

  #subscribe(subscriber) {
    this.#subscribers.add(subscriber);
    if (this.#isHeld) this.#tell(subscriber);
    this.#listen();
    return () => {
      this.#subscribers.delete(subscriber);
      this.#rest();
    };
  }

  // Each by itself, since one that throws must stop no other.
  #tell(subscriber) { queueMicrotask(() => { if (this.#subscribers.has(subscriber)) subscriber.told(this.#people); }); }

  #listen() {
    try {
      this.#stop ??= this.#link.listen({ ...this.#about, as: 'presence' }, news => this.#hear(news), why => this.#end(why));
    } catch (closed) {
      this.#end(closed);
    }
  }

  #hear({ isWhole, changed, gone }) {
    const before = this.#known;
    if (isWhole) this.#known = new Map();
    for (const session of gone) this.#known.delete(session);
    for (const { session, isMe, value } of changed) {
      const person = { session, isMe, value: value ?? {} }, same = before.get(session);
      this.#known.set(session, isWhole && JSON.stringify(same) === JSON.stringify(person) ? same : person);
    }
    this.#people = [...this.#known.values()];
    for (const subscriber of this.#subscribers) this.#tell(subscriber);
    if (!isWhole) return;
    this.#isHeld = true;
    this.#isUnsent ||= this.#value !== null;
    this.#send();
  }

  // One call at a time, with the latest value: a pointer moves far more often than anybody is told.
  async #send() {
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#isHeld && this.#isUnsent) {
      const [value, waiting] = [this.#value, this.#waiting.splice(0)];
      this.#isUnsent = false;
      const refused = await this.#link.call('presence.set', { ...this.#about, value }).then(() => null, why => why);
      if (!refused) this.#taken = value;
      const isMistake = ['OverLimit', 'Malformed'].includes(refused?.code);
      if (isMistake && !this.#isUnsent) this.#value = this.#taken;
      for (const { done, failed } of waiting) isMistake ? failed(refused) : done();
      await new Promise(next => setTimeout(next, PauseMs));
    }
    this.#isSending = false;
    this.#rest();
  }

  #rest() {
    if (this.#subscribers.size > 0 || this.#value !== null || this.#isSending) return;
    this.#stop?.();
    this.#forget();
  }

  #end(why) {
    const hadPeople = this.#people.length > 0, isHeard = [...this.#subscribers].some(({ ended }) => ended);
    if (why && !isHeard && !['Closed', 'Cleared'].includes(why.code)) console.warn(`hhs: nobody is shown: ${why.message}`);
    this.#forget();
    for (const subscriber of this.#subscribers) {
      if (subscriber.ended) subscriber.ended(why);
      else if (hadPeople) this.#tell(subscriber);
    }
  }

  #forget() {
    [this.#stop, this.#isHeld, this.#isUnsent, this.#taken, this.#known, this.#people] = [null, false, false, null, new Map(), Nobody];
    for (const { done } of this.#waiting.splice(0)) done();
  }
}

// A copy: the caller may go on changing what it gave.
function merged(before, fields) {
  if (typeof fields !== 'object' || Array.isArray(fields)) throw new HhsError('InvalidOperation', 'presence takes an object with fields, or null');
  write(fields);   // refuses what is no JSON
  const value = Object.fromEntries(Object.entries({ ...before, ...fields }).filter(([, field]) => field !== null && field !== undefined));
  const { length } = new TextEncoder().encode(write(value));
  if (length > BytesMax) throw new HhsError('OverLimit', `presence has at most 1,024 bytes of JSON, not ${length}: put large values into the object`);
  return JSON.parse(JSON.stringify(value));
}

const Nobody = Object.freeze([]);
const BytesMax = 1024, NameMax = 47, PauseMs = 25;
