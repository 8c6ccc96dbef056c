import { attempt } from './draft-texts.js';
import { isOldFormat } from './upgrade.js';

/** @import { Group, Hhs } from '../hhs.js' */
/** @import { RetiredSpace } from './upgrade.js' */
/** @typedef {Awaited<ReturnType<Hhs['objects']>>} Objects */

/**
 * The id of the group that was open last in this tab, or else in any tab. It needs no runtime.
 * @param {string} appName
 */
export function lastGroupId(appName) {
  try {
    return sessionStorage.getItem(appName) ?? localStorage.getItem(appName);
  } catch {
    return null;   // the browser blocks site data
  }
}

/** The groups in this browser. A space of the old format counts as one, until this device has followed its upgrade. */
export class StoredGroups {
  /**
   * @param {Hhs} hhs
   * @param {string} name The app's name.
   */
  constructor(hhs, name) {
    this.hhs = hhs;
    this.name = name;
  }

  async all() {
    const objects = await this.hhs.objects();
    const opened = await Promise.all(objects.map(({ id }) => this.#open(id, objects)));
    const groups = opened.filter(group => group !== null);
    return [...new Map(groups.map(group => [group.id, group])).values()];
  }

  /** The group that was open last, or else any. */
  async last() {
    const id = lastGroupId(this.name);
    return (id && await this.open(id)) || (await this.all()).at(0) || null;
  }

  /**
   * Returns null if this browser lacks the group, or cannot read it. The id of an upgraded space gives its group.
   * @param {string} id
   */
  async open(id) { return this.#open(id, await this.hhs.objects()); }

  /** True if this browser asks to come into a group whose sealer waits after a restore. */
  async awaitsSealer() {
    const objects = await Promise.all((await this.hhs.objects()).map(({ id }) => this.hhs.open(id)));
    const groups = /** @type {Group[]} */ (/** @type {unknown} */ (objects)).filter(group => group.type === 'group');
    const statuses = await Promise.all(groups.map(group => group.status()));
    return statuses.some(({ isReady, troubles }) => !isReady && troubles.some(trouble => trouble.kind === 'waiting'));
  }

  /** @param {Group} group */
  remember(group) {
    for (const storage of [sessionStorage, localStorage]) attempt(() => storage.setItem(this.name, group.id));
  }

  /** A name for a new group. */
  async freeName() {
    const taken = (await this.hhs.objects()).map(({ name }) => name);
    let name = this.name;
    for (let number = 2; taken.includes(name); number++) name = `${this.name}-${number}`;
    return name;
  }

  /**
   * A name for a group to join. A join that waits or was refused keeps its name, so each group needs its own.
   * @param {string} id
   */
  async nameFor(id) {
    const stored = (await this.hhs.objects()).find(object => object.id === id);
    return stored?.name ?? `${this.name}-${id.replace(/\W/g, '').slice(0, 12)}`;
  }

  /**
   * @param {string} id
   * @param {Objects} objects
   * @returns {Promise<Group | null>}
   */
  async #open(id, objects) {
    const stored = objects.find(object => object.id === id);
    if (!stored) return null;
    const group = /** @type {Group} */ (/** @type {unknown} */ (await this.hhs.open(id)));
    if (group.type !== 'group') return null;
    const status = await group.status();
    if (!isOldFormat(status)) return status.isReady ? group : null;

    // A space has no name after a refused join, and after an interrupted one, which the library finishes by itself.
    if (stored.name === null && status.access === 'none') return null;
    const successors = await /** @type {RetiredSpace} */ (group).successors();
    return await this.#successor(successors, stored.name, objects) ?? Object.assign(group, { name: stored.name });
  }

  /**
   * The library moves a space's name to its group last, after it has copied this device's unsent writes.
   * @param {string[]} movedTo
   * @param {string | null} spaceName
   * @param {Objects} objects
   */
  async #successor(movedTo, spaceName, objects) {
    const stored = objects.find(({ id, name }) => movedTo.includes(id) && (name !== null || spaceName === null));
    if (!stored) return null;
    const object = /** @type {Group} */ (/** @type {unknown} */ (await this.hhs.open(stored.id)));
    return object.type === 'group' ? readable(object) : null;
  }
}

/**
 * A group is stored before its join is decided, and stays after a refusal.
 * @param {Group} group
 */
async function readable(group) {
  return (await group.status()).isReady ? group : null;
}
