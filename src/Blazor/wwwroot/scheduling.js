// Starts tasks of the browser with messages. Timers would wait 4 ms, and in a hidden tab up to a second.

/** @type {(() => void)[]} */
const queued = [];
const { port1, port2 } = new MessageChannel();
port1.onmessage = () => queued.shift()?.();

/** @param {() => void} work */
function post(work) {
  queued.push(work);
  port2.postMessage(null);
}

/** @returns {Promise<void>} Resolves when the browser has had a chance to paint, and to handle input and messages. */
export const nextTask = () => new Promise(post);

/**
 * .NET runs its thread pool from a timer without delay, so each write in a hidden tab would take seconds, while other tabs wait for the store.
 * This replaces only those timers of the runtime, and only while the tab is hidden. Real delays and the page's own timers stay throttled.
 * @param {{ safeSetTimeout?: (work: () => void, delayMs: number) => number }} module The runtime's Emscripten module.
 */
export function keepPaceWhenHidden(module) {
  const setTimer = module.safeSetTimeout;
  if (!setTimer) return;
  module.safeSetTimeout = (work, delayMs) => {
    if (delayMs > 0 || !document.hidden) return setTimer(work, delayMs);
    post(work);
    return -1;   // the id of no timer. The runtime cancels only its timer queue's tick, and an extra tick finds nothing due
  };
}
