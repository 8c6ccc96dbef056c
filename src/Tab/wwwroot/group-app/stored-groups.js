/** @import { Hhs, Space } from '../hhs.js' */

/** The groups in this browser, and the one that was open last. */
export class StoredGroups {
  /**
   * @param {Hhs} hhs
   * @param {string} name The app's name.
   */
  constructor(hhs, name) {
    this.hhs = hhs;
    this.name = name;
  }

  /** The group of this tab comes first, or else the last one of any tab. */
  async ids() {
    const last = this.#storages.map(storage => storage.getItem(this.name)).find(Boolean);
    const ids = [];
    for (const { id, name } of await this.hhs.objects()) {
      if (id === last) ids.unshift(id);
      else if (name !== null || await this.#isJoined(id)) ids.push(id);
    }
    return ids;
  }

  /**
   * Returns null if this browser lacks the group, or cannot read it.
   * @param {string} id
   */
  async open(id) {
    if (!(await this.ids()).includes(id)) return null;
    const object = await this.hhs.open(id);
    return object.type === 'space' ? /** @type {Space} */ (object) : null;
  }

  /** @param {Space} space */
  remember(space) {
    for (const storage of this.#storages) storage.setItem(this.name, space.id);
  }

  /** A name for a new group. */
  async freeName() {
    const taken = (await this.hhs.objects()).map(({ name }) => name);
    let name = this.name;
    for (let number = 2; taken.includes(name); number++) name = `${this.name}-${number}`;
    return name;
  }

  /**
   * An object has no name after a refused join, and after an interrupted one, which the library finishes by itself.
   * @param {string} id
   */
  async #isJoined(id) {
    const object = await this.hhs.open(id);
    return object.type === 'space' && (await object.status()).access !== 'none';
  }

  // A browser that blocks site data throws at any use of these.
  get #storages() { return this.hhs.notKept ? [] : [sessionStorage, localStorage]; }
}
