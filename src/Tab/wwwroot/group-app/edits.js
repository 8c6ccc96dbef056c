// Keeps a form's write from overwriting a value that its screen has not shown, also if the write syncs days later.
// Each drawing remembers the items that it has read. A form's `put` or `update` of such an item writes only the properties that differ,
// and requires that those still have the shown values. If they do not, the write waits in the review.
import { isEqual } from './operations.js';

/** @import { GroupMap, SpaceTransaction } from '../hhs.js' */
/** @import { Group, Operation } from './group.js' */
/** @typedef {Record<string, unknown>} Item */
/** @typedef {Map<string, Item | null>} Items By `idOf`. Null is an item that does not exist. */
/** @typedef {NonNullable<SpaceTransaction['require']>[number]} Condition */

/**
 * @typedef {object} Sender A form whose work runs.
 * @property {boolean} isInTurn Whether it waits for the other such forms. The kit's own forms do not, because they can take a minute.
 * @property {(id: string) => void} beforeEdit Throws if the form must not change this existing item.
 * @property {(entry: string) => void} onWritten Gets each transaction that has conditions.
 */

/** @typedef {{ sender?: Sender, items: Items, endTurn?: () => void }} Work A button's work has no sender. */

export const JustChanged = 'Another member or device has just changed this. Check your entries, and save again.';
const ConditionFieldsMax = 64;
const WrittenMax = 3;

/** @type {Items} */
let reading = new Map();
/** @type {Items} */
let shown = new Map();
/** @type {Work[]} */
let running = [];
/** @type {Work | undefined} The form that has not written yet. */
let inTurn;
let turns = Promise.resolve();
/** @type {[map: string, key: string][]} */
let written = [];

export function beginDrawing() { reading = new Map(); }

/** Call it when the drawing's forms and handlers are in the page. */
export function endDrawing() { shown = new Map(reading); }

export const shownItems = () => shown;

/** The items that the user has added last. A list shows them also beyond its page. */
export const writtenItems = () => written;

/** @param {string} reason */
export const isFailedCondition = reason => /condition does not hold/.test(reason);

/**
 * A write does not tell which form it comes from. So a form starts its work only when the one before has written or ended.
 * @param {Sender} sender
 * @param {() => unknown} action
 */
export async function runForm(sender, action) {
  /** @type {Work} */
  const work = { sender, items: new Map(shown) };
  if (sender.isInTurn) {
    const earlier = turns;
    turns = new Promise(resolve => { work.endTurn = resolve; });
    await earlier;
    inTurn = work;
  }
  await run(work, action);
}

/** @param {() => unknown} action */
export const runButton = action => run({ items: new Map() }, action);

/**
 * The library's map, with the reads and writes that this file must see.
 * @param {Group} group
 * @param {string} name
 * @returns {GroupMap<any>}
 */
export function watchedMap(group, name) {
  /** @type {GroupMap<any>} */
  const map = group.space.map(name);

  /** @param {Map<string, Item>} items */
  function noted(items) {
    for (const [key, item] of items) note(name, key, item);
    return items;
  }

  /** @type {Partial<GroupMap<any>>} */
  const watched = {
    add: async item => noteWritten(name, await map.add(item)),
    all: async options => noted(await map.all(options)),
    find: async query => noted(await map.find(query)),
    get: async key => note(name, key, await map.get(key)),
    async put(key, item, options) {
      await (currentWork()?.sender ? transact(group, [[name, 'put', key, item]]) : map.put(key, item, options));
      noteWritten(name, key);
    },
    async update(key, item, options) {
      return currentWork()?.sender ? Boolean(await transact(group, [[name, 'update', key, item]])) : map.update(key, item, options);
    },
  };
  return new Proxy(map, {
    get(_, member) {
      const value = Reflect.get(Object.hasOwn(watched, member) ? watched : map, member);
      return typeof value === 'function' ? value.bind(map) : value;   // the map has private fields
    },
  });
}

/**
 * @param {Group} group
 * @param {readonly Operation[]} operations
 */
export async function transact({ space }, operations) {
  const work = currentWork();
  for (const [map, action, key] of operations) if (action === 'put') noteWritten(map, key);
  if (!work?.sender) return space.transact({ do: operations });
  const copies = /** @type {Operation[]} */ (structuredClone(operations));   // the caller may change its objects during the reads
  const items = new Map(work.items);
  for (const [map, , key] of copies) {
    if (!items.has(idOf(map, key))) items.set(idOf(map, key), /** @type {Item | null} */ (await space.map(map).get(key) ?? null));
  }
  for (const [map, action, key] of copies) {
    if (action !== 'increment' && items.get(idOf(map, key))) work.sender.beforeEdit(idOf(map, key));
  }
  const transaction = withConditions(copies, items);
  try {
    const account = await space.transact(transaction);
    work.items = items;
    if (transaction.require.length > 0) work.sender.onWritten(account.entry);
    return account;
  } catch (failure) {
    const isLate = failure instanceof Error && isFailedCondition(failure.message);
    throw isLate ? new Error(JustChanged, { cause: failure }) : failure;
  } finally {
    endTurn(work);
  }
}

/** @type {(map: string, key: string) => string} */
const idOf = (map, key) => `${map} ${key}`;

const currentWork = () => inTurn ?? running.at(-1);

/**
 * @param {Work} work
 * @param {() => unknown} action
 */
async function run(work, action) {
  running.push(work);
  try {
    await action();
  } finally {
    running = running.filter(other => other !== work);
    endTurn(work);
  }
}

/** @param {Work} work */
function endTurn(work) {
  if (inTurn === work) inTurn = undefined;
  work.endTurn?.();
}

/**
 * The first read counts, because the form cannot show an older item than that. The copy is safe from an app that changes its item in place.
 * @param {string} map
 * @param {string} key
 * @param {any} item
 */
function note(map, key, item) {
  if (!reading.has(idOf(map, key))) reading.set(idOf(map, key), structuredClone(item) ?? null);
  return item;
}

/** @type {(map: string, key: string) => string} Returns the key. */
function noteWritten(map, key) {
  written = [...written.filter(other => other[1] !== key || other[0] !== map).slice(1 - WrittenMax), [map, key]];
  return key;
}

/**
 * @param {Operation[]} operations
 * @param {Items} items The items as the form knows them. They become those after the operations.
 */
function withConditions(operations, items) {
  const known = new Map(items);
  /** @type {Map<string, Map<string, unknown>>} For each map, the values of `KEY/PROPERTY`. */
  const required = new Map();
  /** @type {Condition[]} */
  const conditions = [];

  /** @type {(operation: Operation) => Operation} */
  function reduce(operation) {
    const [map, action, key, value] = operation;
    const [before, first] = [items, known].map(state => state.get(idOf(map, key)));
    if (action === 'increment') return operation;
    if (action === 'delete' || !before) {
      if (action === 'put' && !first) conditions.push([map, 'lacks', key]);
      items.set(idOf(map, key), action === 'put' ? { ...value } : null);
      return operation;
    }
    const changes = differences(before, /** @type {Item} */ (value), action);
    const values = required.get(map) ?? new Map();
    if (first) for (const name of Object.keys(changes)) values.set(`${key}/${name}`, first[name] ?? null);
    required.set(map, values);
    items.set(idOf(map, key), { ...before, ...changes });
    return [map, 'update', key, changes];
  }

  const reduced = operations.map(reduce);
  for (const [map, values] of required) {
    const fields = [...values];
    while (fields.length > 0) conditions.push([map, 'equals', Object.fromEntries(fields.splice(0, ConditionFieldsMax))]);
  }
  return { require: conditions, do: reduced };
}

/**
 * @param {Item} before
 * @param {Item} given
 * @param {'put' | 'update'} action A `put` also removes the properties that it lacks.
 */
function differences(before, given, action) {
  const names = action === 'put' ? Object.keys({ ...before, ...given }) : Object.keys(given).filter(name => given[name] !== undefined);
  const isLeftEmpty = (/** @type {string} */ name) => given[name] === '' && before[name] === undefined;
  const changed = names.filter(name => !isEqual(before[name], given[name]) && !isLeftEmpty(name));
  return Object.fromEntries(changed.map(name => [name, given[name] ?? null]));
}
