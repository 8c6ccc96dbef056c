// Listeners for a whole store or family, which belong to no single object.

import { Feed, HhsError } from './link.js';
import { reused } from './live.js';
import { UnknownUnsaved } from './stored-results.js';

/** @typedef {import('./link.js').Link & { isSignedOut?: boolean, isErased?: boolean }} Link */
/** @typedef {import('./hhs.js').StoreSyncState} StoreSyncState */

/**
 * Yields each message of a listener, and whether it is the latest one. It listens again after the browser has deleted the store.
 * @param {Link} link
 * @param {object} args
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<{ message: any, isFirst: boolean, isLatest: boolean }>} `isFirst` replaces all earlier messages.
 */
export async function* listen(link, args, signal) {
  while (true) {
    const feed = new Feed(link, args, signal);
    try {
      for (let isFirst = true; ; isFirst = false) {
        const message = await feed.next();
        if (!message) return;
        yield { message, isFirst: isFirst || message.isAnew === true, isLatest: feed.length === 0 };
      }
    } catch (failure) {
      if (!(failure instanceof HhsError) || failure.code !== 'Cleared') throw failure;
    } finally {
      feed.close();
    }
  }
}

/**
 * Reports the sync state of all collections together, until the signal or the end of the store.
 * @param {Link} link
 * @param {(state: StoreSyncState) => void} report
 * @param {AbortSignal} signal
 * @param {boolean} [hasServer] Without one, the state is that of the sync with peers.
 */
export async function followStoreSync(link, report, signal, hasServer = true) {
  const args = hasServer ? { as: 'storeSync' } : { as: 'storeSync', withPeers: true };
  let rejected, lastUnsaved = UnknownUnsaved;
  try {
    for await (const { message, isLatest } of listen(link, args, signal)) {
      if (!isLatest || signal.aborted) continue;
      const { status, trouble, unsaved, loading, progress } = message;
      const downloads = Object.fromEntries(message.downloads.map((/** @type {{ name: string }} */ { name, ...its }) => [name, its]));
      rejected = reused(rejected, message.rejected);
      lastUnsaved = unsaved;
      report({ status, trouble, unsaved, loading, rejected, progress, downloads });
    }
  } catch (failure) {
    if (!link.ending.aborted && !link.isSignedOut) reportError(failure);
  }
  if (!link.isSignedOut || signal.aborted) return;
  report({ status: 'signedOut', trouble: null, unsaved: link.isErased ? 0 : lastUnsaved, loading: 0, rejected: [], progress: null, downloads: {} });
}
