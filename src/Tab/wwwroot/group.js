// Groups: encrypted maps with rules, whose sealer makes writes final. The peer's side is GroupCalls.cs and GroupRuleCalls.cs. Types: group.d.ts.

import { copyOf, HhsError, newStamp } from './link.js';
import { ReplicatedMap, versionProperty } from './map.js';
import { ReplicatedText, Space, transactionArguments } from './objects.js';
import { pushOf } from './push.js';
import { storeScreen } from './stored-screen.js';

/**
 * @typedef {import('./hhs.js').SpaceTransaction} SpaceTransaction
 * @typedef {{ signal?: AbortSignal }} WatchOptions
 */

export class Group {
  #link;
  #space;
  #push;

  /**
   * @param {import('./link.js').Link} link
   * @param {{ id: string, name: string | null, me: string, submission?: string[] }} told
   */
  constructor(link, { id, name, me, submission }) {
    this.#link = link;
    this.#space = new GroupSpace(link, /** @type {any} */ ({ id, name, type: 'group', submission }));
    this.id = id;
    this.name = name ?? null;
    this.type = 'group';
    this.me = me;
    this.#push = pushOf(link, this.#space);
  }

  /**
   * @param {string} name
   * @param {{ version?: string }} [options]
   */
  map(name, options) { return this.#space.map(name, options); }

  /** @param {SpaceTransaction} transaction */
  transact(transaction) { return this.#space.transact(withTimes(transaction, OperandDepth)); }

  /** @param {SpaceTransaction} transaction */
  async whyRefused(transaction) { return (await this.#space.ask('rules.check', transactionArguments(withTimes(transaction, OperandDepth)))).reason; }

  read() { return this.#space.values(); }
  readFinal() { return this.#space.ask('group.readFinal'); }

  /**
   * @param {string} map
   * @param {string} key
   */
  isFinal(map, key) { return this.#space.ask('rules.isFinal', { member: map, key }); }

  /** @param {string} entry */
  whenFinal(entry) { return this.#space.whenFinal(entry); }

  /** @param {string} entry */
  explain(entry) { return this.#space.explain(entry); }

  review() { return this.#space.review(); }

  /** @param {WatchOptions} [options] */
  watchReview(options) { return this.#watch('any', () => this.review(), options?.signal); }

  /** @param {string} entry */
  retry(entry) { return this.#space.retry(entry); }

  /** @param {string} entry */
  async dismiss(entry) { await this.#space.dismiss(entry); }

  /**
   * Each listener gets one batch. So a slow reader piles nothing up, and a tab that takes over the store repeats no write.
   * @param {{ after?: string | null, signal?: AbortSignal }} [options]
   */
  async *feed(options) {
    let { after, signal } = /** @type {{ after?: string, signal?: AbortSignal }} */ (knownOptions(options, ['after', 'signal']));
    while (true) {
      const writes = await this.#writesAfter(after ?? undefined, signal);
      if (!writes) return;
      for (const write of writes) {
        if (signal?.aborted) return;
        after = write.position;
        yield write;
      }
    }
  }

  /** @param {{ id: string | null, isGap: boolean, map?: string, key?: string }} write */
  async revert(write) {
    if (write?.isGap) throw new HhsError('InvalidOperation', 'a gap is no write, so it cannot be taken back');
    return this.#space.ask('group.revert', { write: write?.id, member: write?.map, key: write?.key });
  }

  rules() { return this.#space.ask('rules.text'); }

  /** @param {unknown} rules */
  async hasRules(rules) { return this.#space.ask('rules.hasRules', { rules: textOf(rules) }); }

  /**
   * @param {unknown} rules
   * @param {{ key?: string }} [options]
   */
  async setRules(rules, options) { return this.#space.ask('rules.setRules', { rules: textOf(rules), key: options?.key }); }

  /** @param {{ names?: boolean }} [options] */
  async members(options) { return this.#space.ask('members.all', { withoutNames: knownOptions(options, ['names']).names === false }); }

  roster() { return this.#space.ask('group.roster'); }

  /** @param {{ right?: string }} [options] */
  invite(options) { return this.#space.ask('members.invite', options); }

  links() { return this.#space.links(); }

  /** @param {string} link */
  async closeLink(link) { await this.#space.closeLink(link); }

  /**
   * @param {string} person
   * @param {string} right
   * @param {{ words?: string }} [options]
   */
  async setRight(person, right, options) { await this.#space.ask('group.setRight', { person, right, words: options?.words }); }

  /**
   * @param {string} person
   * @param {{ words?: string }} [options]
   */
  async remove(person, options) { await this.#space.ask('group.remove', { person, words: options?.words }); }

  forget() { return this.#space.ask('group.forget'); }

  async resume() { await this.#space.ask('group.resume'); }

  /** @param {{ words?: string }} [options] */
  async raiseFormat(options) { await this.#space.ask('group.raiseFormat', knownOptions(options, ['words'])); }

  /** @param {{ sealer?: string, words?: string }} [options] */
  async takeOver(options) { await this.#space.ask('group.takeOver', knownOptions(options, ['sealer', 'words'])); }

  /** @param {{ doubts: string[] }} seen */
  async endDoubts(seen) { await this.#space.ask('group.endDoubts', { doubts: seen?.doubts }); }

  /** @param {{ lose?: boolean }} [options] */
  async reload(options) { await this.#space.ask('group.reload', knownOptions(options, ['lose'])); }

  /** @param {{ title?: string, text?: string, url?: string }} [options] */
  async notify(options) {
    const { title = document.title, text = 'There is something new.', url = location.pathname } = knownOptions(options, ['title', 'text', 'url']);
    const address = new URL(String(url), location.href);
    if (address.origin !== location.origin) throw new HhsError('InvalidOperation', "'url' is to be an address of this site");
    return this.#push.turnOn({ title: String(title), text: String(text), url: address.href });
  }

  stopNotifying() { return this.#push.turnOff(); }

  notifications() { return this.#push.state(); }

  get presence() { return this.#space.presence; }

  status() { return this.#space.ask('group.status'); }

  /** @param {WatchOptions} [options] */
  watchStatus(options) { return this.#watch('groupStatus', message => message.status, options?.signal); }

  /** @param {(state: object) => void} report */
  onSync(report) { return this.#space.onSync(report); }

  /**
   * @param {string} key
   * @param {(generation: number | null) => unknown} draw
   */
  storeScreen(key, draw) { return storeScreen(this.#link, this.id, key, draw); }

  whenSynced() { return this.#space.whenSynced(); }

  async whenHere() {
    await this.#space.whenHere();
    return this;
  }

  // The package's screens follow the upgrade of a space with rules by the next two members.

  /** @returns {Promise<string[]>} The ids of the groups that replace this one. */
  async successors() { return (await this.#space.status()).movedTo; }

  drop() { return this.#space.drop(); }

  // The package sends a stored form exactly once by the next two members. The peer's side is Submissions.cs.

  /**
   * The same group for one attempt to send a form. Its writes are refused once another attempt with that id has written.
   * @param {string} id
   */
  attempt(id) { return new Group(this.#link, { id: this.id, name: this.name, me: this.me, submission: [id, newStamp()] }); }

  /** @returns {Promise<boolean>} Whether another attempt has written. */
  isSubmitted() { return this.#space.ask('group.isSubmitted'); }

  // The hooks follow a group by the next two members, as they do any object.

  get place() { return this.#space.place; }

  /**
   * @param {object} from
   * @param {AbortSignal} [signal]
   * @param {string} [as]
   */
  told(from, signal, as) { return this.#space.told(from, signal, as); }

  /**
   * @param {string | undefined} after
   * @param {AbortSignal} [signal]
   * @returns {Promise<{ position: string }[] | null>} Null when the signal is given or the store is closed.
   */
  async #writesAfter(after, signal) {
    for await (const [{ writes }] of this.told({ after }, signal, 'groupFeed')) if (writes) return writes;
    return null;
  }

  /**
   * Yields each value that differs from the one before. A tab that takes over the store repeats the last message.
   * @param {string} as
   * @param {(message: any) => unknown} read
   * @param {AbortSignal} [signal]
   */
  async *#watch(as, read, signal) {
    let shown;
    for await (const [message, feed] of this.told({ all: true }, signal, as)) {
      if (feed.length > 0) continue;
      const value = await read(message), text = JSON.stringify(value);
      if (signal?.aborted) return;
      if (text !== shown) yield value;
      shown = text;
    }
  }
}

/** The peer presents a group's items as a space, which this class extends by the maps. */
class GroupSpace extends Space {
  /** @type {Map<string, GroupMap>} */
  #maps = new Map();

  /**
   * Equal names return the same object, so that a component can call it at each render.
   * @param {string} name
   * @param {{ version?: string }} [options]
   */
  map(name, options) {
    if (typeof name !== 'string' || name === '') throw new HhsError('InvalidOperation', "map takes the name of a map in the rules, such as 'Posts'");
    const versionIn = versionProperty(options?.version), id = JSON.stringify([name, versionIn]);
    if (!this.#maps.has(id)) {
      this.#maps.set(id, this.viewAs(GroupMap, { space: this, groupMap: name, versionIn }));
      this.#warnIfUnknown(name);
    }
    return this.#maps.get(id);
  }

  /**
   * The map's own calls report a failure.
   * @param {string} member
   */
  async #warnIfUnknown(member) {
    const warning = await this.ask('rules.checkMap', { member }).catch(() => '');
    if (warning) console.warn(`hhs: '${this.name ?? this.id}': ${warning}`);
  }
}

/** One map of a group. The peer applies the argument `groupMap` to the calls of an ordinary map. */
class GroupMap extends ReplicatedMap {
  #map;
  #space;
  /** @type {Map<string, ReplicatedText>} */
  #texts = new Map();

  /**
   * @param {import('./link.js').Link} link
   * @param {{ space: GroupSpace, groupMap: string }} told
   * @param {string[]} [path]
   */
  constructor(link, told, path) {
    super(link, told, path);
    this.#map = told.groupMap;
    this.#space = told.space;
  }

  // The hooks tell the maps of one group apart as they do the tables of a map.
  get place() { return { ...super.place, table: this.#map, space: this.#space }; }

  /**
   * The plain key comes first, because rules that accept it may refuse a longer one. Apps do the same in GroupMap.cs.
   * @param {unknown} item
   */
  async add(item) {
    const copy = copyOf({ item: withTimes(item, 1) }).item;   // The caller may change its object before the second attempt.
    try {
      return await super.add(copy);
    } catch (failure) {
      const isRefused = failure instanceof HhsError && failure.code === 'RuleFails';
      if (!isRefused || !(await super.ask('rules.text')).includes(OwnKeyRule)) throw failure;
    }
    const [random] = crypto.getRandomValues(new BigUint64Array(1));
    const key = `${random.toString(16).padStart(16, '0')}:${await super.ask('rules.author')}`;
    await this.put(key, copy);
    return key;
  }

  /** @param {object} [query] */
  find(query) { return super.find(withTimes(query, OperandDepth)); }

  /** @param {object} [query] */
  count(query) { return super.count(withTimes(query, OperandDepth)); }

  /**
   * @param {object} [query]
   * @param {WatchOptions} [options]
   */
  watch(query, options) { return super.watch(withTimes(query, OperandDepth), options); }

  /** @param {string} key */
  delete(key) { return this.remove(key); }

  /**
   * @param {string} key
   * @param {{ before?: string | null }} [options]
   */
  async move(key, options) {
    const { before = null } = knownOptions(options, ['before']);
    await this.#space.transact({ do: [before === null ? [this.#map, 'move', key] : [this.#map, 'move', key, before]] });
  }

  /** @param {string} key */
  isFinal(key) { return super.ask('rules.isFinal', { member: this.#map, key }); }

  /**
   * @param {string} key
   * @param {{ skip?: number }} [options]
   */
  async history(key, options) { return super.ask('group.history', { member: this.#map, key, ...knownOptions(options, ['skip']) }); }

  /**
   * Equal arguments return the same object, so that a component can call it at each render.
   * @param {string} key
   * @param {string} field
   */
  text(key, field) {
    if (typeof key !== 'string' || typeof field !== 'string' || field.includes('/')) {
      throw new HhsError('InvalidOperation', "text takes the key of an item and the name of a property, such as text('roof', 'notes')");
    }
    const groupText = `${this.#map}/${field}/${key}`;
    if (!this.#texts.has(groupText)) this.#texts.set(groupText, this.#space.viewAs(ReplicatedText, { type: 'text', groupText }));
    return this.#texts.get(groupText);
  }

  /** @param {string} key */
  eraseHistory(key) { return super.ask('group.eraseHistory', { member: this.#map, key }); }

  /** @returns {never} */
  table() { throw this.#refusal('table'); }

  /** @returns {Promise<never>} */
  async transact() { throw this.#refusal('transact'); }

  /**
   * @param {string} call
   * @param {object} [args]
   */
  ask(call, args) {
    return MapCalls.test(call) ? super.ask(call, { ...withTimes(args, 2), groupMap: this.#map }) : Promise.reject(this.#refusal(call));
  }

  /**
   * @param {object} from
   * @param {AbortSignal} [signal]
   * @param {string} [as]
   */
  told(from, signal, as) { return super.told({ ...from, groupMap: this.#map }, signal, as); }

  /** @param {string} call */
  #refusal(call) {
    return new HhsError('InvalidOperation', `${call} does not apply to ${this.#map}, a map with rules: call it on the whole of '${this.name ?? this.id}'`);
  }
}

/**
 * Returns the options of `hhs.group` as the peer takes them.
 * @param {unknown} options
 */
export function groupArguments(options) {
  const { rules, sealer, invitation } = knownOptions(options, ['rules', 'sealer', 'invitation']);
  return { rules: rules === undefined || rules === null ? undefined : textOf(rules), sealer, invitation };
}

/**
 * Returns the options of a call, and refuses any other. A misspelled `sealer` would make this page the sealer.
 * @param {unknown} options
 * @param {string[]} names
 */
export function knownOptions(options, names) {
  const given = /** @type {Record<string, unknown>} */ (options ?? {});
  if (Object.prototype.toString.call(given) !== '[object Object]') {
    throw new HhsError('InvalidOperation', `the options are to be an object, such as { ${names[0]} }`);
  }
  const unknown = Object.keys(given).find(name => !names.includes(name));
  if (unknown === undefined) return given;
  const known = new Intl.ListFormat('en-GB').format(names.map(name => `'${name}'`));
  throw new HhsError('InvalidOperation', `'${unknown}' is not an option of a group, which has ${known}`);
}

/** @param {unknown} rules */
function textOf(rules) {
  if (typeof rules === 'string') return rules;
  if (Object.prototype.toString.call(rules) === '[object Object]') return JSON.stringify(rules, null, 2);
  throw new HhsError('InvalidOperation', "'rules' is to be a JSON text, or the object that it stands for");
}

/**
 * Returns a copy in which each valid `Date` is the stored form of a `time`. Deeper parts stay as they are, because only an item's own property can be one.
 * @template T
 * @param {T} value
 * @param {number} depth The levels of arrays and objects to enter.
 * @returns {T}
 */
function withTimes(value, depth) {
  const part = /** @type {any} */ (value), type = Object.prototype.toString.call(part);
  if (type === '[object Date]') return part.toJSON() ?? part;
  if (depth === 0 || part?.toJSON) return part;
  if (type === '[object Array]') return part.map((/** @type {unknown} */ each) => withTimes(each, depth - 1));
  if (type !== '[object Object]') return part;
  return /** @type {T} */ (Object.fromEntries(Object.entries(part).map(([name, each]) => [name, withTimes(each, depth - 1)])));
}

const OperandDepth = 4;   // do.0.3.start in a transaction, and where.start.$in.0 in a query
const OwnKeyRule = 'key.endsWith(author)';
const MapCalls = /^(map\.(add|all|count|find|get|increment|put|remove|save|update)|object\.(compare|conflicts|status|whenHere|whenSynced))$/;
