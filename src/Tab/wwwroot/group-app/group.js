import { button } from './controls.js';
import { h } from './dom.js';
import { latest, list } from './list.js';
import { displayNames, Nameless } from './names.js';
import { changesAnything } from './operations.js';
import { isAlwaysOnSealer } from './sealer.js';

/** @import { Access, Hhs, Member, Query, RuledMap, Sealing, Space, SpaceTransaction } from '../hhs.js' */
/** @import { Child } from './dom.js' */
/** @typedef {[map: string, action: 'put' | 'update' | 'increment' | 'delete', key: string, ...value: object[]]} Operation */

const CatchUpMs = 60_000;

/** The open group, as the screens get it. No screen repeats the rules: it asks whether they allow a change. */
export class Group {
  /** The member's id, which rules know as `author`. */
  me = '';
  /** @type {Access} */
  access = 'none';
  /** @type {Member[]} The present members, ordered by name, without the confirmed always-on sealer. */
  members = [];
  /** @type {Member[]} */
  allMembers = [];
  /** @type {Member[]} For a manager: the guests whose link was revoked while they joined. */
  lateGuests = [];
  /** @type {Map<string, { name: string }>} The names of present and former members. */
  people = new Map();
  /** @type {Sealing} */
  sealing = { device: '', person: '', isThisDevice: false, isMember: true, unsealed: 0 };
  /** The text of the group's own rules, which can be older than this page. */
  rules = '';
  isOnline = false;
  /** Whether the relay takes changes now. A full relay does not. */
  canSend = false;
  /** The number of changes that are only on this device. */
  unsent = 0;
  /** The number of changes that a damaged store has lost. */
  missing = 0;
  /** @type {ReturnType<typeof displayNames>} */
  #names = new Map();

  /**
   * @param {Hhs} hhs
   * @param {Space} space
   */
  constructor(hhs, space) {
    this.hhs = hhs;
    this.space = space;
  }

  get isOwner() { return this.access === 'own'; }
  get canManage() { return this.isOwner || this.access === 'manage'; }
  get canWrite() { return this.canManage || this.access === 'write'; }

  /** Reads the state that all screens need. */
  async refresh() {
    const { hhs, space } = this;
    const [me, status, people, allMembers, sealing, rules, peers] = await Promise.all([
      space.author(), space.status(), this.map('People').all(), space.members(), space.sealing(), space.rules(), hhs.peers(),
    ]);
    Object.assign(this, { me, people, allMembers, sealing, rules, access: status.access, missing: status.missingEntries });
    this.isOnline = peers.some(peer => peer.isConnected);
    this.canSend = peers.some(peer => peer.isConnected && !peer.trouble) || (this.isOnline && this.unsent === 0);
    this.#names = displayNames(this);
    this.members = allMembers.filter(member => !isAlwaysOnSealer(this, member));
    this.members.sort((one, other) => this.nameOf(one.person).localeCompare(this.nameOf(other.person)));
    this.lateGuests = this.canManage ? await space.lateGuests() : [];
  }

  /**
   * Waits for the changes that the relay has.
   * @returns {Promise<boolean>} False if the device is offline, or they do not arrive in time.
   */
  async catchUp() {
    if (!this.isOnline) return false;
    const timeout = new Promise(resolve => setTimeout(resolve, CatchUpMs, false));
    return Promise.race([this.space.whenSynced().then(() => true), timeout]);
  }

  /**
   * @param {string} name A map of rules.json.
   * @returns {RuledMap<any>}
   */
  map(name) { return this.space.map(name); }

  /** A key for a new item in a transaction. It passes the rule `key.endsWith(author)`. */
  newKey() {
    const [random] = crypto.getRandomValues(new BigUint64Array(1));
    return `${random.toString(16)}:${this.me}`;
  }

  /**
   * Changes several items together, or none.
   * @param {readonly Operation[]} operations
   */
  transact(operations) { return this.space.transact({ do: operations }); }

  /** @param {readonly Operation[]} operations */
  async allows(operations) { return this.canWrite && (await this.space.check({ do: operations })).isAllowed; }

  /**
   * A button that makes one transaction, or nothing if the rules would refuse it or it would change nothing.
   * @param {string} label
   * @param {Operation[]} operations
   * @param {string} [tag]
   * @param {SpaceTransaction['require']} [require] Conditions without which the transaction is rolled back.
   */
  async action(label, operations, tag, require = []) {
    const isUseful = await this.allows(operations) && await changesAnything(this, operations);
    return isUseful && button(label, () => this.space.transact({ require, do: operations }), tag);
  }

  /**
   * Draws the first items of a query, and a button for more. An item that cannot be drawn does not hide the others.
   * @param {string} map
   * @param {Query<any>} query Its `take` is the size of a page.
   * @param {(item: any, key: string) => Promise<HTMLElement>} draw
   * @param {string} [emptyText]
   */
  list(map, query, draw, emptyText) { return list(this, map, query, draw, emptyText); }

  /**
   * A `list` with the newest items first. Each item needs the field `at`, with the time of its writing.
   * @param {string} map
   * @param {Query<any>} query
   * @param {(item: any, key: string) => Promise<HTMLElement>} draw
   * @param {string} [emptyText]
   */
  latest(map, query, draw, emptyText) { return latest(this, map, query, draw, emptyText); }

  /**
   * Leaves out the properties that an older group's rules would refuse as unknown.
   * @param {string} map
   * @param {object} item
   */
  declared(map, item) {
    const { fields } = JSON.parse(this.rules).maps[map];
    return Object.fromEntries(Object.entries(item).filter(([name]) => name in fields));
  }

  /** @param {string} person */
  nameOf(person) { return this.#names.get(person)?.shown ?? Nameless; }

  /** @param {string} person */
  hasNamesake(person) { return this.#names.get(person)?.hasNamesake ?? false; }

  /**
   * A form's field whose value is one member's id. By default, it starts with the user.
   * @param {string} name
   * @param {string} label
   * @param {{ value?: string, members?: Member[] }} [options] The initial choice, and the members to offer.
   */
  chooseMember(name, label, { value, members = this.members } = {}) {
    const options = choicesOf(members, value ? [value] : []).map(person =>
      h('option', { value: person, 'data-key': person, selected: person === (value ?? this.me) }, this.nameOf(person)));
    return h('label.field', { 'data-key': name }, h('small', {}, label), h('select', { name, required: '' }, options));
  }

  /**
   * A form's field whose value is an array of members' ids. By default, it starts with all.
   * @param {string} name
   * @param {string} label
   * @param {{ value?: string[], members?: Member[] }} [options] The initial choice, and the members to offer.
   */
  chooseMembers(name, label, { value, members = this.members } = {}) {
    const boxes = choicesOf(members, value ?? []).map(person => {
      const box = h('input', { type: 'checkbox', name, value: person, checked: value?.includes(person) ?? true });
      return h('label', { 'data-key': person }, box, ' ', this.nameOf(person));
    });
    return h('fieldset', {}, h('legend', {}, label), boxes);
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
   * @param {{ by: string, at?: number }} item
   */
  byline(map, key, { by, at }) {
    const time = at ? new Date(at).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' }) : '';
    return this.personRow(by, time, this.finality(map, key));
  }

  /**
   * A member's avatar and name, with a small text below, and more contents at the right.
   * @param {string} person
   * @param {string} details
   * @param {...Child} children
   */
  personRow(person, details, ...children) {
    return h('div.row', { 'data-key': person },
      this.avatar(person),
      h('div.grow', {}, h('b', {}, this.nameOf(person)), h('small', {}, details)),
      ...children);
  }

  /** @param {string} person */
  avatar(person) {
    const hue = [...person].reduce((sum, letter) => sum * 31 % 360 + letter.charCodeAt(0), 0);
    return h('span.avatar', { style: `--hue: ${hue}`, 'aria-hidden': true }, [...this.nameOf(person)][0]);
  }
}

/**
 * A chosen person stays a choice after leaving the group, or an edit would silently drop her.
 * @param {Member[]} members
 * @param {string[]} chosen
 */
const choicesOf = (members, chosen) => [...new Set([...members.map(member => member.person), ...chosen])];
