// Merges the messages that a slow reader of watch() has not taken yet. The result leads the reader to the same items.

/** @typedef {{ key: string, item?: unknown, removed?: boolean }} ItemChange */
/** @typedef {{ name: string, isFirst?: boolean, items?: ItemChange[] }} Update It has no items if the map has left the device. */

/**
 * Returns the messages themselves, or one message in their place if they are too many.
 * @template {{ isAnew?: boolean }} T
 * @param {T[]} messages One with `isAnew` replaces all earlier ones.
 * @param {(messages: T[]) => T} merge
 */
export function bounded(messages, merge) {
  if (messages.length <= UnreadMax) return messages;
  const restart = messages.map(message => message.isAnew).lastIndexOf(true);
  if (restart < 0) return [merge(messages)];
  return [{ ...merge(messages.slice(restart)), isAnew: true }];
}

/** @param {object[]} messages The results of a query, each of which is complete. */
export const keepLatest = messages => messages.at(-1);

/** @param {{ items: ItemChange[] }[]} messages The changes of a map. */
export const mergeItems = messages => ({ items: lastOfEachKey(messages.flatMap(message => message.items)) });

/** @param {{ updates: Update[] }[]} messages The changes of a family's maps. */
export function mergeUpdates(messages) {
  /** @type {Map<string, Update>} */
  const byName = new Map();
  for (const update of messages.flatMap(message => message.updates)) byName.set(update.name, combine(byName.get(update.name), update));
  return { updates: [...byName.values()] };
}

/**
 * @param {Update | undefined} earlier
 * @param {Update} later
 * @returns {Update}
 */
function combine(earlier, later) {
  if (!earlier || !later.items || later.isFirst) return later;
  if (!earlier.items) return { ...later, isFirst: true };
  return { ...earlier, items: lastOfEachKey([...earlier.items, ...later.items]) };
}

/** @param {ItemChange[]} changes */
const lastOfEachKey = changes => [...new Map(changes.map(change => [change.key, change])).values()];

// A merge reads all unread items, so it does not run for each message.
const UnreadMax = 16;
