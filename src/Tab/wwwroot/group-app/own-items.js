// Finds and deletes a person's items. An item is hers if its field `by` is her id, or its key ends with her id.
import { messageOf } from './sentences.js';

/** @import { Group, Operation } from './group.js' */
/** @import { App } from './start.js' */
/** @typedef {{ map: string, key: string, item: any }} Item */
/** @typedef {{ map: string, reason: string, count: number }} Kept Items that could not be deleted, for one reason. */

/** One deletion can enable another, as a loan's does that of the tool. A deletion can also lose against another member's change. */
const PassesMax = 8;

/**
 * @param {Group} group
 * @returns {Promise<Item[]>}
 */
export async function allItems(group) {
  const maps = Object.entries(await group.space.read());
  return maps.flatMap(([map, items]) => Object.entries(items).map(([key, item]) => ({ map, key, item })));
}

/** @type {(person: string) => (found: Item) => boolean} */
export const belongsTo = person => ({ key, item }) => item.by === person || key.endsWith(person);

/** @type {(group: Group, person: string) => Promise<Item[]>} */
export const itemsOf = async (group, person) => (await allItems(group)).filter(belongsTo(person));

/** @type {(group: Group, app: App, found: Item) => Promise<readonly Operation[]>} */
export const deletionOf = async (group, app, { map, key, item }) => await app.deleteItem?.(group, map, key, item) ?? [[map, 'delete', key]];

/**
 * Deletes her items in some maps, and waits until that is final. It can be repeated after an interruption.
 * @param {Group} group
 * @param {App} app
 * @param {string} person
 * @param {string[]} maps
 * @returns {Promise<Kept[]>}
 */
export async function deleteItems(group, app, person, maps) {
  /** @type {Map<string, string>} */
  const reasons = new Map();
  /** An app's transaction may leave its item in place, and must not count twice. */
  const done = new Set();
  const remaining = async () => (await itemsOf(group, person)).filter(({ map }) => maps.includes(map));
  let items = await remaining();
  for (let pass = 0; pass < PassesMax; pass++) {
    /** @type {[id: string, entry: string][]} */
    const written = [];
    for (const item of items.filter(one => !done.has(idOf(one)))) {
      try {
        reasons.delete(idOf(item));
        const entry = await deleteItem(group, app, item);
        if (entry) written.push([idOf(item), entry]);
      } catch (failure) {
        if (/** @type {import('../hhs.js').HhsError} */ (failure).code !== 'RuleFails') throw failure;
        reasons.set(idOf(item), messageOf(failure));
      }
    }
    if (written.length === 0) break;
    for (const [id, entry] of written) {
      if (await group.space.whenFinal(entry)) done.add(id);
    }
    items = await remaining();
  }
  return summarize(items, reasons);
}

/** @param {Item} item */
const idOf = ({ map, key }) => `${map} ${key}`;

/**
 * @param {Group} group
 * @param {App} app
 * @param {Item} found
 * @returns {Promise<string | undefined>} The transaction's entry, if there is one.
 */
async function deleteItem(group, app, { map, key }) {
  const item = await group.map(map).get(key);   // an earlier deletion may have changed it
  if (!item) return undefined;
  const operations = await deletionOf(group, app, { map, key, item });
  return operations.length > 0 ? (await group.space.transact({ do: operations })).entry : undefined;
}

/**
 * @param {Item[]} items
 * @param {Map<string, string>} reasons
 */
function summarize(items, reasons) {
  /** @type {Map<string, Kept>} */
  const kept = new Map();
  for (const item of items) {
    const { map } = item;
    const reason = reasons.get(idOf(item)) ?? 'The app keeps this.';
    const count = (kept.get(`${map} ${reason}`)?.count ?? 0) + 1;
    kept.set(`${map} ${reason}`, { map, reason, count });
  }
  return [...kept.values()];
}
