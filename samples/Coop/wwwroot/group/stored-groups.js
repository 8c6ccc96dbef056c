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

  /** The last group comes first. A refused invitation leaves an object without a name, which is no group. */
  async ids() {
    const last = this.#storage?.getItem(this.name);
    const objects = await this.hhs.objects();
    const others = objects.filter(({ id, name }) => id !== last && name !== null);
    return [...objects.filter(({ id }) => id === last), ...others].map(({ id }) => id);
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
    this.#storage?.setItem(this.name, space.id);
  }

  /** A name for a new group. */
  async freeName() {
    const taken = (await this.hhs.objects()).map(({ name }) => name);
    let name = this.name;
    for (let number = 2; taken.includes(name); number++) name = `${this.name}-${number}`;
    return name;
  }

  // A browser that blocks site data throws at any use of localStorage.
  get #storage() { return this.hhs.notKept ? null : localStorage; }
}
