// The last letters of a page that is left. Its worker ends with it, and localStorage alone is written at once. The next tab with the store writes them.

/**
 * The text on which each unanswered edit of a group's text was typed, by its stamp. The group will not know the edit's version at the next visit.
 * @type {Map<string, string>}
 */
export const shownBefore = new Map();

/** Keeps those of the unanswered calls that write a text. Each has a stamp, so one that was written already is not written again. */
export function keepEdits(store, tab, identity, calls) {
  const edits = calls.filter(({ call }) => call === 'text.edit').map(({ args }) => JSON.parse(args)).filter(({ splices }) => splices?.length > 0);
  for (const edit of edits) edit.shown = shownBefore.get(edit.stamp);
  try {
    if (edits.length > 0) localStorage.setItem(editsPrefix(store) + tab, JSON.stringify({ keyId: identity?.keyId, edits }));
  } catch (failure) {
    reportError(failure);
  }
}

/** Writes what pages have kept. Only a failure that may pass leaves it for the next time. */
export async function writeKeptEdits(store, link) {
  for (const key of Object.keys(localStorage).filter(key => key.startsWith(editsPrefix(store)))) {
    const { keyId, edits = [] } = JSON.parse(localStorage.getItem(key)) ?? {};
    const outcomes = keyId === link.identity.keyId ? await Promise.allSettled(edits.map(edit => write(link, edit))) : [];
    if (!outcomes.some(({ reason }) => ['Closed', 'NotStored', 'TimedOut'].includes(reason?.code))) localStorage.removeItem(key);
  }
}

/**
 * @param {import('./link.js').Link} link
 * @param {{ shown?: string, stamp: string, splices: import('./rebase.js').Splice[] }} kept
 */
async function write(link, { shown, ...edit }) {
  try {
    await link.call('text.edit', edit);
  } catch (failure) {
    if (shown === undefined || failure.code !== 'Declined') throw failure;
    const { rebase } = await import('./rebase.js');
    await rebase(call => link.call('text.edit', { ...edit, length: undefined, splices: [], ...call }), shown, edit.splices, edit.stamp);
  }
}

export const editsPrefix = store => `hhs edits ${encodeURIComponent(store)} `;
