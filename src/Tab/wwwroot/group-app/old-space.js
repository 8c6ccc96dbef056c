// A space with rules, as the first template has made them, behind those calls of a group that the screens use.

/** @import { Group, GroupStatus, Right, Space } from '../hhs.js' */

/** The members that a space and a group have in common. */
const SharedCalls = /** @type {const} */ ([
  'closeLink', 'dismiss', 'explain', 'hasRules', 'invite', 'links', 'map', 'retry', 'review', 'rules', 'setRules', 'transact', 'whenFinal', 'whenSynced',
]);

/** The machine that ran `hhs sealer` has joined under this name. */
const MachineName = 'Always-on sealer';

/** No event reports an upgrade. */
const PollMs = 2000;

export class OldSpace {
  /** Whether an owner has upgraded the space. It is read-only then, until this device has followed. */
  isUpgraded = false;
  #space;
  #findGroup;
  #unsent = 0;

  /**
   * @param {Space} space
   * @param {{ name: string | null, me: string }} about
   * @param {() => Promise<Group | null>} findGroup Returns the group that replaces the space, once this device has followed.
   */
  constructor(space, { name, me }, findGroup) {
    this.#space = space;
    this.#findGroup = findGroup;
    this.id = space.id;
    this.name = name;
    this.me = me;
    for (const call of SharedCalls) Object.assign(this, { [call]: space[call].bind(space) });
  }

  /** @param {import('../hhs.js').SpaceTransaction} transaction */
  async whyRefused(transaction) { return (await this.#space.check(transaction)).reason; }

  read() { return this.#space.values(); }

  async readFinal() {
    const { members: maps } = await this.#space.all();
    return Object.fromEntries(await Promise.all(maps.map(async ({ name }) => [name, await this.#space.items(name, { final: true })])));
  }

  /**
   * @param {string} map
   * @param {string} key
   */
  isFinal(map, key) { return this.#space.map(map).isFinal(key); }

  /** The machine is no person. Its name alone must not count, or a member could leave the lists of payers and voters by taking it. */
  async members() {
    const [members, { person }] = await Promise.all([this.#space.members(), this.#space.sealing()]);
    const item = /** @type {{ name?: string } | null} */ (await this.#space.map('People').get(person));
    return members.filter(member => member.person !== person || member.right !== 'write' || item?.name !== MachineName);
  }

  /**
   * @param {string} person
   * @param {Exclude<Right, 'own'>} right
   */
  async setRight(person, right) { await this.#space.setMemberRight(person, right); }

  /** @param {string} person */
  async remove(person) { await this.#space.removeMember(person); }

  /** @returns {Promise<GroupStatus>} */
  async status() {
    const [{ access, movedTo }, { device, isThisDevice, unsealed }] = await Promise.all([this.#space.status(), this.#space.sealing()]);
    this.isUpgraded = movedTo.length > 0;
    return { access, sealer: device, isSealer: isThisDevice, isReady: true, unsent: this.#unsent, unsealed, troubles: [] };
  }

  /**
   * Reports each change until the space is upgraded.
   * @param {() => void} onChange
   * @returns {Promise<Group>} The group that replaces it.
   */
  async follow(onChange) {
    const ending = new AbortController();
    const stopAccess = this.#space.onAccess(onChange);
    const stopSync = this.#space.onSync(({ unsaved }) => {
      this.#unsent = unsaved;
      onChange();
    });
    this.#reportChanges(onChange, ending.signal).catch(console.warn);   // the wait below reports a closed store
    try {
      return await this.#whenUpgraded(onChange);
    } finally {
      stopAccess();
      stopSync();
      ending.abort();
    }
  }

  /**
   * @param {() => void} onChange
   * @param {AbortSignal} signal
   */
  async #reportChanges(onChange, signal) {
    const changes = this.#space.changes({ all: true, signal })[Symbol.asyncIterator]();
    while (!(await changes.next()).done) onChange();
  }

  /** @param {() => void} onChange */
  async #whenUpgraded(onChange) {
    while ((await this.#space.status()).movedTo.length === 0) await pause();
    onChange();
    for (;;) {
      const group = await this.#findGroup();
      if (group) return group;
      await pause();
    }
  }
}

const pause = () => new Promise(resolve => setTimeout(resolve, PollMs));
