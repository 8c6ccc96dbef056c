// Spaces with rules, and their maps. The peer's side is RuledSpaceCalls.cs. Types: hhs.d.ts.

import { checkedOptions } from './create-options.js';
import { copyOf, HhsError } from './link.js';
import { ReplicatedMap, versionProperty } from './map.js';
import { Space, transactionArguments } from './objects.js';

/** @typedef {import('./hhs.js').SpaceTransaction} SpaceTransaction */

/** The class of all spaces, because a name alone does not tell whether a space has rules. For one without, the peer refuses these calls. */
export class RuledSpace extends Space {
  /** @type {Map<string, RuledMap>} */
  #maps = new Map();

  author() { return this.ask('ruled.author'); }
  rules() { return this.ask('ruled.rules'); }
  sealing() { return this.ask('ruled.sealing'); }

  /** @param {SpaceTransaction} transaction */
  check(transaction) { return this.ask('ruled.check', transactionArguments(transaction)); }

  /** @param {unknown} rules */
  async hasRules(rules) { return this.ask('ruled.hasRules', { rules: textOf(rules) }); }

  /**
   * @param {unknown} rules
   * @param {{ key?: string }} [options]
   */
  async setRules(rules, options) { return this.ask('ruled.setRules', { rules: textOf(rules), key: options?.key }); }

  /**
   * @param {string} words
   * @param {string} [keyId]
   * @param {{ force?: boolean }} [options]
   */
  appointSealer(words, keyId, options) { return this.ask('ruled.appoint', { words, key: keyId, force: options?.force }); }

  /**
   * Equal names return the same object, so that a component can call it at each render.
   * @param {string} name
   * @param {{ version?: string }} [options]
   */
  map(name, options) {
    if (typeof name !== 'string' || name === '') throw new HhsError('InvalidOperation', "map takes the name of a map in the rules, such as 'Posts'");
    const versionIn = versionProperty(options?.version), id = JSON.stringify([name, versionIn]);
    if (!this.#maps.has(id)) {
      this.#maps.set(id, this.viewAs(RuledMap, { space: this, ruledMap: name, versionIn }));
      this.#warnIfUnknown(name);
    }
    return this.#maps.get(id);
  }

  /**
   * The map's own calls report a failure.
   * @param {string} member
   */
  async #warnIfUnknown(member) {
    const warning = await this.ask('ruled.checkMap', { member }).catch(() => '');
    if (warning) console.warn(`hhs: '${this.name ?? this.id}': ${warning}`);
  }
}

/** One map of a space with rules. The peer applies the argument `ruledMap` to the calls of an ordinary map. */
class RuledMap extends ReplicatedMap {
  #map;
  #space;

  /**
   * @param {import('./link.js').Link} link
   * @param {{ space: RuledSpace, ruledMap: string }} told
   * @param {string[]} [path]
   */
  constructor(link, told, path) {
    super(link, told, path);
    this.#map = told.ruledMap;
    this.#space = told.space;
  }

  // The hooks tell the maps of one space apart as they do the tables of a map.
  get place() { return { ...super.place, table: this.#map, space: this.#space }; }

  /**
   * The plain key comes first, because rules that accept it may refuse a longer one. Apps do the same in RuledMap.cs.
   * @param {unknown} item
   */
  async add(item) {
    const copy = copyOf({ item }).item;   // The caller may change its object before the second attempt.
    try {
      return await super.add(copy);
    } catch (failure) {
      const isRefused = failure instanceof HhsError && failure.code === 'RuleFails';
      if (!isRefused || !(await super.ask('ruled.rules')).includes(OwnKeyRule)) throw failure;
    }
    const [random] = crypto.getRandomValues(new BigUint64Array(1));
    const key = `${random.toString(16).padStart(16, '0')}:${await super.ask('ruled.author')}`;
    await this.put(key, copy);
    return key;
  }

  /** @param {string} key */
  delete(key) { return this.remove(key); }

  /** @param {string} key */
  isFinal(key) { return super.ask('ruled.isFinal', { member: this.#map, key }); }

  /** @returns {never} */
  table() { throw this.#refusal('table'); }

  /** @returns {Promise<never>} */
  async transact() { throw this.#refusal('transact'); }

  /**
   * @param {string} call
   * @param {object} [args]
   */
  ask(call, args) {
    return MapCalls.test(call) ? super.ask(call, { ...args, ruledMap: this.#map }) : Promise.reject(this.#refusal(call));
  }

  /**
   * @param {object} from
   * @param {AbortSignal} [signal]
   * @param {string} [as]
   */
  told(from, signal, as) { return super.told({ ...from, ruledMap: this.#map }, signal, as); }

  /** @param {string} call */
  #refusal(call) {
    return new HhsError('InvalidOperation', `${call} does not apply to ${this.#map}, a map with rules: call it on the whole of '${this.name ?? this.id}'`);
  }
}

/**
 * Returns the options of a creating call as the peer takes them. A space with rules is always private.
 * @param {unknown} options
 * @param {Record<string, unknown>} own The arguments of the call.
 */
export function withRulesText(options, own) {
  const { rules, ...others } = checkedOptions(options, own);
  return rules === undefined || rules === null || rules === false ? others : { private: true, ...others, rules: textOf(rules) };
}

/** @param {unknown} rules */
export function textOf(rules) {
  if (typeof rules === 'string') return rules;
  if (Object.prototype.toString.call(rules) === '[object Object]') return JSON.stringify(rules, null, 2);
  throw new HhsError('InvalidOperation', "'rules' is to be a JSON text, or the object that it stands for");
}

const OwnKeyRule = 'key.endsWith(author)';
const MapCalls = /^(map\.(add|all|count|find|get|increment|put|remove|save|update)|object\.(compare|conflicts|status|whenHere|whenSynced))$/;
