import { button } from './controls.js';
import { h } from './dom.js';

/** @import { Hhs, Space } from '../hhs.js' */
/** @import { Child } from './dom.js' */
/** @typedef {[map: string, action: string, key: string, ...value: object[]]} Operation */

/** The open co-op, as the views use it. No view knows the rules: it asks the space whether they allow a change. */
export class Coop {
  /** The member's id, which rules know as `author`. */
  me = '';
  access = 'none';
  /** @type {Map<string, { name: string }>} */
  people = new Map();
  /** The text of the co-op's own rules, which can be older than this page. */
  rules = '';

  /**
   * @param {Hhs} hhs
   * @param {Space} space
   */
  constructor(hhs, space) {
    this.hhs = hhs;
    this.space = space;
  }

  get canWrite() { return ['write', 'manage', 'own'].includes(this.access); }

  /** Reads the state that all views need. */
  async refresh() {
    this.me = await this.space.author();
    this.access = (await this.space.status()).access;
    this.people = await this.map('People').all();
    this.rules = await this.space.rules();
  }

  /**
   * Leaves out the properties that an older co-op's rules would refuse as unknown.
   * @param {string} map
   * @param {object} item
   */
  declared(map, item) {
    const { fields } = JSON.parse(this.rules).maps[map];
    return Object.fromEntries(Object.entries(item).filter(([name]) => name in fields));
  }

  /**
   * @param {string} name A map of rules.json, which also declares the fields of its items.
   * @returns {import('../hhs.js').RuledMap<any>}
   */
  map(name) { return this.space.map(name); }

  /** @param {string} person */
  nameOf(person) { return this.people.get(person)?.name ?? 'A newcomer'; }

  /** @param {readonly Operation[]} operations */
  async allows(operations) { return this.canWrite && (await this.space.check({ do: operations })).isAllowed; }

  /**
   * A button that makes one transaction, or nothing if the rules would refuse it.
   * @param {Child} label
   * @param {Operation[]} operations
   * @param {string} [tag]
   * @param {import('../hhs.js').SpaceTransaction['require']} [require] Conditions without which the transaction is rolled back.
   */
  async action(label, operations, tag, require = []) {
    return await this.allows(operations) && button(label, () => this.space.transact({ require, do: operations }), tag);
  }

  /**
   * Shows whether an item can still be rolled back.
   * @param {string} map
   * @param {string} key
   */
  async finality(map, key) {
    return await this.map(map).isFinal(key) ? h('span.badge.final', {}, 'final') : h('span.badge.pending', {}, 'not final');
  }

  /**
   * The author, the time that the author claims, and the finality of an item.
   * @param {string} map
   * @param {string} key
   * @param {{ by: string, at: number }} item
   */
  byline(map, key, { by, at }) {
    const time = new Date(at).toLocaleString([], { day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit' });
    return h('div.row', {}, this.avatar(by), h('div.grow', {}, h('b', {}, this.nameOf(by)), h('small', {}, time)), this.finality(map, key));
  }

  /** @param {string} person */
  avatar(person) {
    const hue = [...person].reduce((sum, letter) => sum * 31 % 360 + letter.charCodeAt(0), 0);
    return h('span.avatar', { style: `--hue: ${hue}`, 'aria-hidden': true }, [...this.nameOf(person)][0]);
  }
}
