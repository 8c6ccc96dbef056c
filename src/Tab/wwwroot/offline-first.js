// A service worker that serves the site from a complete cached release, without asking the server. A page asks for it by keepOffline({ cacheFirst: true }).
//
// release.json lists a release's files with their hashes. Each release has a cache of its own, which gets that list last.
// So a cache with the list is whole, and a download that breaks off changes nothing. Source: docs/platforms/browser.md#start-from-the-cache.
//
// Each page and worker is pinned to the release with which it has begun, so that it does not get a mixture.
// A pin is an empty entry in that release's cache, because browsers stop an idle service worker.

/**
 * @typedef {{ name: string, cache: Cache, text: string, files: Map<string, string>, checkFirst: boolean }} Release `files` has the hash of each URL.
 * @typedef {Event & { waitUntil(work: Promise<unknown>): void }} WorkerEvent
 * @typedef {WorkerEvent & { request: Request, clientId: string, resultingClientId: string, respondWith(answer: Promise<Response>): void }} RequestEvent
 */

/** @typedef {{ claim(): Promise<void>, matchAll(options: object): Promise<{ id: string }[]> }} Clients */

/** @type {{ skipWaiting(): Promise<void>, clients: Clients, addEventListener(type: string, listener: (event: any) => void): void }} */
const serviceWorker = /** @type {any} */ (self);
const listUrl = new URL('release.json', location.href).href;
const cachePrefix = `hhs release ${listUrl} `;
const pinPrefix = `${listUrl}?pin=`;
const ListMs = 4000, ReloadMs = 30_000, DownloadMs = 240_000, IdleMs = 20_000;
const PinsMax = 64;
const Gone = '';

/** @type {Promise<Release | undefined> | undefined} */
let newest;
/** @type {Map<string, Promise<Release | undefined>>} The latest pins, by the id of their page or worker. */
const pins = new Map();
let checks = 0;

serviceWorker.addEventListener('install', (/** @type {WorkerEvent & { addRoutes?(route: object): Promise<void> }} */ event) => {
  // Without a route, Chromium also requests each page from the server while this worker starts.
  event.addRoutes?.({ condition: { requestMode: 'navigate' }, source: 'fetch-event' }).catch(() => {});
  event.waitUntil(update().then(() => serviceWorker.skipWaiting()));
});

serviceWorker.addEventListener('activate', (/** @type {WorkerEvent} */ event) => {
  newest = undefined;   // the worker before this one may have cached another
  event.waitUntil(serviceWorker.clients.claim().then(pinOpenClients));
});

serviceWorker.addEventListener('message', (/** @type {WorkerEvent & MessageEvent} */ event) => {
  event.waitUntil(update().then(() => '', String).then(trouble => event.ports[0].postMessage(trouble)));
});

serviceWorker.addEventListener('fetch', (/** @type {RequestEvent} */ event) => {
  const { method, mode, url, cache } = event.request;
  if (method !== 'GET' || new URL(url).origin !== location.origin) return;
  const skipsRelease = !event.request.destination && !url.endsWith('.js') && ['no-cache', 'no-store', 'only-if-cached', 'reload'].includes(cache);
  if (!skipsRelease) event.respondWith(mode === 'navigate' ? servePage(event) : serveFile(event));
});

/** @param {RequestEvent} event */
async function servePage(event) {
  const isReload = ['no-cache', 'reload'].includes(event.request.cache);
  if (isReload || (await findNewest())?.checkFirst) {
    const updating = update().catch(() => {});
    event.waitUntil(updating);
    await Promise.race([updating, delay(ReloadMs)]);
  } else {
    event.waitUntil(updateLater());
  }
  return serveFile(event);
}

/** @param {RequestEvent} event */
async function serveFile(event) {
  const { request, clientId, resultingClientId } = event;
  // A link adds a query to a page, and a manifest adds one to its icon.
  const url = request.mode === 'navigate' || request.destination === 'image' ? request.url.split(/[?#]/)[0] : request.url;
  const chosen = request.mode === 'navigate' || !clientId ? findNewest() : findPinned(clientId);
  if (resultingClientId) event.waitUntil(pin(resultingClientId, chosen));
  const release = await chosen;
  const cached = release?.files.has(url) && await release.cache.match(url, { ignoreVary: true }).catch(() => undefined);
  return cached ? rangeOf(cached, request) : fetch(request);
}

/**
 * Safari plays sound and video only if a request for a range gets that range (RFC 9110, section 14). offline.js has a copy of this function,
 * because a service worker that imports a script costs one more request at each visit.
 * @param {Response} whole
 * @param {Request} request
 */
async function rangeOf(whole, request) {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(request.headers.get('range') ?? '') ?? [];
  if (!first && !last) return whole;
  const body = await whole.blob(), { size, type } = body;
  const start = first ? Number(first) : Math.max(0, size - Number(last));
  const end = first && last ? Math.min(Number(last) + 1, size) : size;
  if (start >= end) return new Response(null, { status: 416, headers: { 'content-range': `bytes */${size}` } });
  const headers = { 'accept-ranges': 'bytes', 'content-range': `bytes ${start}-${end - 1}/${size}`, 'content-length': `${end - start}` };
  return new Response(body.slice(start, end, type), { status: 206, headers });
}

/**
 * @param {string} client
 * @param {Promise<Release | undefined>} release
 */
async function pin(client, release) {
  await (await rememberPin(client, release))?.cache.put(pinPrefix + client, new Response()).catch(() => {});   // the disk may be full
}

/**
 * @param {string} client
 * @param {Promise<Release | undefined>} release
 */
function rememberPin(client, release) {
  pins.set(client, release);
  if (pins.size > PinsMax) pins.delete([...pins.keys()][0]);
  return release;
}

/**
 * Returns the newest release for a client without a pin.
 * @param {string} client
 */
function findPinned(client) {
  return pins.get(client) ?? rememberPin(client, readNewest(pinPrefix + client).then(release => release ?? findNewest(), findNewest));
}

// The page of a first visit has come from the server, so no request has pinned it.
async function pinOpenClients() {
  await Promise.all((await openClients()).map(client => pin(client, findPinned(client))));
}

const openClients = async () => (await serviceWorker.clients.matchAll({ type: 'all' })).map(({ id }) => id);

/** @param {Cache} cache */
const pinsIn = async cache => (await cache.keys()).map(({ url }) => url).filter(url => url.startsWith(pinPrefix));

/**
 * The latest pins stay too, because a page is not listed as open while it loads, or while it is in the back/forward cache.
 * @param {Cache} cache
 */
async function deleteOldPins(cache) {
  const open = new Set((await openClients()).map(client => pinPrefix + client));
  for (const old of (await pinsIn(cache)).slice(0, -PinsMax)) if (!open.has(old)) await cache.delete(old);
}

// A page asks for the update once it has started. A broken release never does, and must be replaced too.
async function updateLater() {
  const before = checks;
  await delay(IdleMs);
  if (checks === before) await update().catch(() => {});
}

/** @returns {Promise<Release | undefined>} */
function findNewest() {
  return newest ??= readNewest().catch(() => undefined);
}

/** @param {string} [entry] Only a release whose cache has this URL counts. */
async function readNewest(entry = listUrl) {
  for (const name of (await cacheNames()).reverse()) {
    const cache = await caches.open(name), list = await cache.match(listUrl);
    if (list && (entry === listUrl || await cache.match(entry))) return releaseOf(name, cache, await list.text());
  }
  return undefined;
}

/**
 * @param {string} name
 * @param {Cache} cache
 * @param {string} text
 * @returns {Release}
 */
function releaseOf(name, cache, text) {
  const { files, checkFirst } = JSON.parse(text);
  const hashes = new Map(Object.entries(files).map(([path, hash]) => [new URL(path, listUrl).href, String(hash)]));
  return { name, cache, text, files: hashes, checkFirst: checkFirst === true };
}

// The lock also covers a newer script, which installs itself while this one runs.
async function update() {
  checks++;
  const text = await fetchList();
  await navigator.locks.request(cachePrefix, async () => {
    if (text === Gone) await Promise.all((await cacheNames()).map(name => caches.delete(name)));
    const before = await readNewest();
    newest = Promise.resolve(before);
    if (text === Gone) throw new Error(`${listUrl} is not there`);
    if (text === null && !before) throw new Error(`${listUrl} cannot be fetched`);
    if (before) await deleteOldPins(before.cache);
    if (text === null || (text === before?.text && await isWhole(before))) return;
    newest = Promise.resolve(await download(text, before));
  });
}

/** Returns null without a network, or if a portal or a maintenance page answers. A site that has no list any more must not stay cached for ever. */
async function fetchList() {
  try {
    const answer = await fetch(listUrl, { cache: 'no-cache', signal: AbortSignal.timeout(ListMs) });
    if (answer.status === 404) return Gone;
    const text = await answer.text();
    return answer.ok && JSON.parse(text).files ? text : null;
  } catch {
    return null;
  }
}

/** @param {Release} release */
const isWhole = async ({ cache, files }) => (await cache.keys()).filter(({ url }) => !url.startsWith(pinPrefix)).length > files.size;

/**
 * The release before stays, because pages begin with it until the new one is whole.
 * @param {string} text
 * @param {Release | undefined} before
 */
async function download(text, before) {
  await deleteUnusedCaches(before?.name);
  const name = cachePrefix + crypto.randomUUID(), release = releaseOf(name, await caches.open(name), text);
  const signal = AbortSignal.timeout(DownloadMs);
  await Promise.all([...release.files].map(async ([url, hash]) => {
    const unchanged = before?.files.get(url) === hash && await before.cache.match(url, { ignoreVary: true });
    await release.cache.put(url, unchanged || await fetchChecked(url, hash, signal));
  }));
  await release.cache.put(listUrl, new Response(text));
  return release;
}

/**
 * The browser's own cache mostly has the file from the page's first visit. The hash tells whether that copy is the right one.
 * @param {string} url
 * @param {string} integrity
 * @param {AbortSignal} signal
 */
async function fetchChecked(url, integrity, signal) {
  const attempt = (/** @type {RequestCache} */ cache) => fetch(url, { cache, integrity, signal, redirect: 'error' });
  const answer = await attempt('force-cache').catch(() => attempt('reload')).catch(() => null);
  if (!answer?.ok) throw new Error(`${url} cannot be fetched, or does not have the hash that release.json gives`);
  return answer;
}

/** @param {string} [kept] */
async function deleteUnusedCaches(kept) {
  const open = new Set((await openClients()).map(client => pinPrefix + client));
  for (const name of await cacheNames()) {
    const isUsed = name === kept || (await pinsIn(await caches.open(name))).some(url => open.has(url));
    if (!isUsed) await caches.delete(name);
  }
}

/** The oldest comes first. */
const cacheNames = async () => (await caches.keys()).filter(name => name.startsWith(cachePrefix));

/** @param {number} ms */
const delay = ms => new Promise(next => setTimeout(next, ms));
