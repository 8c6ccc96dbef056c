import { button, dangerButton } from './controls.js';
import { h } from './dom.js';
import { transact, watchedMap } from './edits.js';
import { latest, list } from './list.js';
import { displayNames, Nameless } from './names.js';
import { changesAnything, isEqual, lossOfTyping } from './operations.js';
import { compareNames } from './queries.js';
import { isOldFormat, whenFollowed } from './upgrade.js';

/** @import { Access, Group as LibraryGroup, GroupStatus, GroupMap, SpaceTransaction } from '../hhs.js' */
/** @import { Child } from './dom.js' */
/** @import { ListQuery } from './list-items.js' */
/** @import { StoredGroups } from './stored-groups.js' */
/** @typedef {Awaited<ReturnType<LibraryGroup['members']>>[number]} Member */
/** @typedef {[map: string, action: 'put' | 'update' | 'increment' | 'delete', key: string, ...value: object[]]} Operation */

const CatchUpMs = 60_000;
const ConnectMs = 10_000;

/** The open group, as the screens get it. No screen repeats the rules: it asks whether they allow a change. */
export class Group {
  /** The member's id, which rules know as `author`. */
  me = '';
  /** @type {Access} */
  access = 'none';
  /** @type {GroupStatus} */
  status = { access: 'none', sealer: '', isSealer: false, isReady: false, unsent: 0, unsealed: 0, format: 2, troubles: [] };
  /** @type {Member[]} The present members, ordered by name. */
  members = [];
  /** @type {Map<string, { name: string }>} The names of present and former members. */
  people = new Map();
  /** @type {import('../hhs.js').GroupRoster | null} Null in a space of the old format. */
  roster = null;
  /** The text of the group's own rules, which can be older than this page. */
  rules = '';
  isOnline = false;
  /** Whether this visit's first attempt to connect has no result yet. */
  isConnecting = true;
  /** Whether the relay takes changes now. A full relay does not. */
  canSend = false;
  /** The number of changes that are only on this device. */
  unsent = 0;
  /** @type {[map: string, key: string][] | null} In a drawing outside the page, lists have only these items. */
  onlyItems = null;
  /** @type {ReturnType<typeof displayNames>} */
  #names = new Map();
  /** @type {{ review?: ReturnType<LibraryGroup['review']>, final?: Promise<Record<string, Record<string, unknown>>> }} Read at most once for a drawing. */
  #cache = {};

  /**
   * @param {StoredGroups} stored All groups in this browser.
   * @param {LibraryGroup} space An upgrade replaces it.
   */
  constructor(stored, space) {
    this.stored = stored;
    this.hhs = stored.hhs;
    this.space = space;
    this.me = space.me;
  }

  get isOwner() { return this.access === 'own'; }
  get canManage() { return this.isOwner || this.access === 'manage'; }
  get canWrite() { return !this.isOldFormat && (this.canManage || this.access === 'write'); }

  /** Whether this is a space with rules that this device has not left for its group yet. It is read-only. */
  get isOldFormat() { return isOldFormat(this.status); }

  /** Reads the state that all screens need. */
  async refresh() {
    const { hhs, space } = this;
    const [status, people, members, rules, peers, roster] = await Promise.all([
      space.status(), this.map('People').all(), space.members({ names: false }), space.rules(), hhs.peers(),
      space.roster().catch(() => null),   // the screens also work without it
    ]);
    Object.assign(this, { me: space.me, status, people, members, rules, roster, access: status.access, unsent: status.unsent });
    this.isOnline = peers.some(peer => peer.isConnected);
    if (peers.some(peer => peer.isConnected || peer.trouble)) this.isConnecting = false;
    this.canSend = this.isOnline && !status.troubles.some(isFull);
    this.#cache = {};
    this.#names = displayNames(this);
    this.members.sort((one, other) => compareNames(this.nameOf(one.person), this.nameOf(other.person)));
  }

  /**
   * A copy for one attempt to send a stored form. See sending.js.
   * @param {string} id
   * @param {[map: string, key: string][]} items The items of lists around the form.
   */
  forAttempt(id, items) {
    const space = /** @type {any} */ (this.space).attempt(id);
    const copy = Object.assign(new Group(this.stored, space), this, { space, onlyItems: items });
    copy.#names = this.#names;
    return copy;
  }

  /**
   * Reports each change of the items, the members or the status, until the store closes.
   * @param {() => void} onChange
   */
  async follow(onChange) {
    if (isOldFormat(await this.space.status())) await this.#followUpgrade(onChange);
    await reportChanges(this.space, onChange);
  }

  /** @param {() => void} onChange */
  async #followUpgrade(onChange) {
    const ending = new AbortController();
    const stopSync = this.space.onSync(onChange);
    reportChanges(this.space, onChange, ending.signal).catch(console.warn);   // the wait below reports a closed store
    try {
      this.space = await whenFollowed(this.stored, this.space, onChange);
      this.stored.remember(this.space);
    } finally {
      stopSync();
      ending.abort();
    }
  }

  /** Fails at once without a connection, because a change of members would wait a minute, and then stay queued. */
  async requireServer() {
    for (const end = performance.now() + ConnectMs; ; await new Promise(resolve => setTimeout(resolve, 100))) {
      if ((await this.hhs.peers()).some(peer => peer.isConnected)) return;
      if (!this.isConnecting || performance.now() > end) throw new Error('That needs a connection, so nothing has changed. Try again when you are online.');
    }
  }

  /**
   * Waits for the changes that the relay has.
   * @returns {Promise<boolean>} False if the device is offline, or they do not arrive in time.
   */
  async catchUp() {
    if (!this.isOnline) return false;
    const timeout = new Promise(resolve => setTimeout(resolve, CatchUpMs, false));
    const synced = this.space.whenSynced().then(() => true, error => error.code === 'OverLimit' ? false : Promise.reject(error));
    return Promise.race([synced, timeout]);
  }

  /**
   * @param {string} name A map of rules.json.
   * @returns {GroupMap<any>}
   */
  map(name) { return watchedMap(this, name); }

  /** A key for a new item in a transaction. It passes the rule `key.endsWith(author)`. */
  newKey() {
    const [random] = crypto.getRandomValues(new BigUint64Array(1));
    return `${random.toString(16)}:${this.me}`;
  }

  /**
   * Changes several items together, or none.
   * @param {readonly Operation[]} operations
   */
  transact(operations) { return transact(this, operations); }

  /** @param {readonly Operation[]} operations */
  async allows(operations) { return this.canWrite && await this.space.whyRefused({ do: operations }) === null; }

  /**
   * A button that makes one transaction, or nothing if the rules would refuse it or it would change nothing.
   * @param {string} label
   * @param {Operation[]} operations
   * @param {string} [tag] With the class `danger`, the button asks first. That is the default for a transaction that deletes.
   * @param {SpaceTransaction['require']} [require] Conditions without which the transaction is rolled back.
   */
  async action(label, operations, tag, require = []) {
    const isUseful = await this.allows(operations) && await changesAnything(this, operations);
    const deletions = operations.filter(([, action]) => action === 'delete');
    const isDangerous = tag?.split('.').includes('danger') ?? deletions.length > 0;
    const loss = deletions.map(([map]) => lossOfTyping(this, map)).find(Boolean) ?? '';
    const work = () => this.space.transact({ require, do: operations });
    return isUseful && (isDangerous ? dangerButton(label, work, `${label}? This cannot be undone.${loss}`) : button(label, work, tag));
  }

  /**
   * Draws the first items of a query, and a button for more. An item that cannot be drawn does not hide the others.
   * @param {string} map
   * @param {ListQuery} query Its `take` is the size of a page.
   * @param {(item: any, key: string) => Promise<HTMLElement>} draw
   * @param {string} [emptyText]
   */
  list(map, query, draw, emptyText) { return list(this, map, query, draw, emptyText); }

  /**
   * A `list` with the newest items first. Each item needs the field `at`, with the time of its writing.
   * @param {string} map
   * @param {ListQuery} query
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
    return h('label.field.fitted', { 'data-key': name }, h('small', {}, label), h('select', { name, required: '' }, options));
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
   * A mark while an item can still be rolled back, and nothing afterwards.
   * @param {string} map
   * @param {string} key
   */
  async finality(map, key) {
    return !await this.#isFinal(map, key) && h('span.badge.pending', {}, 'not saved yet');
  }

  /**
   * The author, the time that the author claims, and the mark of `finality`.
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

  /**
   * The library's `isFinal` is also false for a final item whose last write by this member was rolled back. All members must see the same mark.
   * @param {string} map
   * @param {string} key
   */
  async #isFinal(map, key) {
    const { space } = this;
    if (await space.isFinal(map, key)) return true;
    // Reading all final items is slow, so the usual case avoids it: a write that is on its way, without any rollback.
    if (this.status.unsealed > 0 && (await (this.#cache.review ??= space.review())).length === 0) return false;
    const [final, item] = await Promise.all([this.#cache.final ??= space.readFinal(), this.map(map).get(key)]);
    return isEqual(item, Object.hasOwn(final[map] ?? {}, key) ? final[map][key] : null);
  }
}

/**
 * @param {LibraryGroup} space
 * @param {() => void} onChange
 * @param {AbortSignal} [signal]
 */
async function reportChanges(space, onChange, signal) {
  // The status goes on after a removal. The hooks' stream `any` reports all other changes without reading them.
  const streams = [space.watchStatus({ signal }), /** @type {any} */ (space).told({ all: true }, signal, 'any')];
  await Promise.all(streams.map(async stream => {
    const changes = stream[Symbol.asyncIterator]();
    while (!(await changes.next()).done) onChange();
  }));
}

/** @param {import('../hhs.js').GroupTrouble} trouble */
const isFull = trouble => trouble.kind === 'full';

/**
 * A chosen person stays a choice after leaving the group, or an edit would silently drop her.
 * @param {Member[]} members
 * @param {string[]} chosen
 */
const choicesOf = (members, chosen) => [...new Set([...members.map(member => member.person), ...chosen])];
