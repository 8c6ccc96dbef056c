// The last letters of a page that is left. Its worker ends with it, and localStorage alone is written at once. The next tab with the store writes them.

/** Keeps those of the unanswered calls that write a text. Each has a stamp, so one that was written already is not written again. */
export function keepEdits(store, tab, identity, calls) {
  const edits = calls.filter(({ call }) => call === 'text.edit').map(({ args }) => JSON.parse(args)).filter(({ splices }) => splices?.length > 0);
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
    const outcomes = keyId === link.identity.keyId ? await Promise.allSettled(edits.map(edit => link.call('text.edit', edit))) : [];
    if (!outcomes.some(({ reason }) => ['Closed', 'NotStored', 'TimedOut'].includes(reason?.code))) localStorage.removeItem(key);
  }
}

export const editsPrefix = store => `hhs edits ${encodeURIComponent(store)} `;
