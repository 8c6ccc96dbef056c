// The page's side of offline-first.js, the service worker that serves a cached release.

const Script = 'offline-first.js';

/** Whether the page's files come from that service worker, which checks them and keeps those of one release together. */
export function isReleaseCached() {
  try {
    return navigator.serviceWorker.controller?.scriptURL.endsWith(`/${Script}`) ?? false;
  } catch {
    return false;   // the page may have no service worker
  }
}

/**
 * Resolves when the site's newest release is cached. Without a network, an earlier one is enough.
 * @param {URL} folder
 */
export async function keepRelease(folder) {
  if (!location.href.startsWith(folder.href)) throw new Error(`${Script} serves only the pages in its own folder, which is ${folder}`);
  const script = new URL(Script, folder).href;
  const known = (await navigator.serviceWorker.getRegistration(folder))?.active;
  const worker = known?.scriptURL === script ? known : await install(script);
  const { port1, port2 } = new MessageChannel();
  worker.postMessage('update', [port2]);
  const trouble = await new Promise(resolve => {
    port1.onmessage = ({ data }) => resolve(data);
    // A newer script has replaced the worker, and it does so only with a whole release.
    worker.addEventListener('statechange', () => worker.state === 'redundant' && resolve(''));
  });
  if (trouble) throw new Error(trouble);
}

/** @param {string} script */
async function install(script) {
  const registration = await navigator.serviceWorker.register(script, { updateViaCache: 'none' });
  const worker = /** @type {ServiceWorker} */ (registration.installing ?? registration.waiting ?? registration.active);
  while (worker.state !== 'activated') {
    if (worker.state === 'redundant') throw new Error('the files of release.json could not be fetched, or do not have its hashes');
    await new Promise(next => worker.addEventListener('statechange', next, { once: true }));
  }
  return worker;
}
