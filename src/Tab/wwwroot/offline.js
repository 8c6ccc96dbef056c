// A service worker, by which the site opens without a network. A page asks for it by keepOffline() of hhs.js.
// With a network the newest files are taken; those whose names say their version are asked for once.
// It keeps the app, and never a user's answers, which would outlast the logout: see keepFile.
const store = 'hhs offline';
const hasVersion = url => /\/_framework\/.+\.\w{10}\.\w+$/.test(url);
const indexedDbFiles = ['indexeddb.js', 'indexeddb-database.js', 'indexeddb-file.js', 'indexeddb-quota.js', 'indexeddb-store.js'];
// Of the runtime. The last one names all others.
const unversioned = ['worker.js', 'store.js', 'noble.js', 'results-file.js', ...indexedDbFiles, '_framework/dotnet.js'];
const ofRuntime = url => unversioned.find(file => url.endsWith(`/${file}`));
const isCode = ({ headers }) => /^[^;]*(javascript|css|font|wasm)/i.test(headers.get('content-type'));
const isHtml = ({ headers }) => /^[^;]*html/i.test(headers.get('content-type'));
const isPersonal = ({ headers }) => /no-store|private/i.test(headers.get('cache-control')) || /cookie|authorization|\*/i.test(headers.get('vary'));
const Personal = "its server marks it as one user's, by Cache-Control: no-store or private, or by Vary: Cookie";
const StubStart = 'import { internalModules }';   // as npm/bundler/bundle.mjs writes it
const SortOutMs = 10_000;   // pages wait meanwhile
const SlowMs = 1000, ProbeMs = 4000, StallMs = 3000, SilentMs = 30_000;
let probing, silentUntil = 0;

oninstall = () => skipWaiting();
onactivate = event => event.waitUntil(Promise.all([clients.claim(), sortOut().catch(() => {})]));

onmessage = event => event.waitUntil(keep(event.data).then(() => '', String).then(trouble => event.ports[0].postMessage(trouble)));

onfetch = event => {
  const { request } = event;
  if (request.method !== 'GET' || new URL(request.url).origin !== location.origin) return;
  if (hasVersion(request.url)) event.respondWith(once(event));
  else if (request.destination) event.respondWith(newest(event));   // a file of the site, not what an app fetches
};

async function once(event) {
  const cache = await caches.open(store), kept = await cache.match(event.request.url);
  return kept ?? take(event, cache);
}

async function newest(event) {
  const { request } = event, cache = await caches.open(store), isPage = request.mode === 'navigate';
  const kept = await (isPage ? pageFor(cache, request.url) : cache.match(request.url).then(whole => whole && rangeOf(whole, request)));
  if (!kept) return take(event, cache);
  // Only the page waits for a silent network. Otherwise each level of imports would wait again.
  if (isPage) silentUntil = 0;
  else if (performance.now() < silentUntil) return kept;
  const answer = await unlessSilent(take(event, cache, answer => requireBody(answer, request, cache)).catch(() => null));
  if (!answer || answer.status >= 500 || [408, 429].includes(answer.status)) return kept;
  if (!isPage) return answer.status >= 400 || (isHtml(answer) && !isHtml(kept)) ? kept : answer;
  // A page, a redirection or a 401 may be the way to log in, so the user sees it.
  return answer.status > 401 && await probe() !== 'site' ? kept : answer;
}

/**
 * Safari plays sound and video only if a request for a range gets that range (RFC 9110, section 14). offline-first.js has a copy of this function,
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

// A slow answer is worth waiting for as long as the server answers other requests.
async function unlessSilent(answering) {
  const slow = Symbol(), early = await Promise.race([answering, new Promise(next => setTimeout(next, SlowMs, slow))]);
  if (early !== slow) return early;
  return Promise.race([answering, probe().then(server => server === 'none' ? null : answering)]);
}

/**
 * Throws if the body of an answer stalls or breaks off. Once the browser has the answer, the kept copy cannot replace it any more.
 * @param {Response} answer
 * @param {Request} request
 * @param {Cache} cache
 * @returns {Promise<void>}
 */
async function requireBody(answer, request, cache) {
  const isAppFile = request.mode !== 'navigate' || await cache.match(request.url);
  if (isAppFile) {
    await complete(answer).catch(failure => {
      silentUntil = performance.now() + SilentMs;
      throw failure;
    });
  } else if (isHtml(answer)) {
    // A page that is not kept may be streamed with pauses, so it is passed on unfinished if the site answers other requests.
    const isSlow = await Promise.race([readToEnd(answer.clone(), Infinity), new Promise(next => setTimeout(next, SlowMs, true))]);
    if (isSlow && await probe() !== 'site') throw new TypeError('the page does not arrive');
  }
}

/**
 * The answer, once its whole body has arrived. Audio and video are passed on at once, since they may be large.
 * @param {Response} answer
 * @returns {Promise<Response>}
 */
async function complete(answer) {
  if (/^(audio|video)\//i.test(answer.headers.get('content-type'))) return answer;
  try {
    await readToEnd(answer.clone(), StallMs);
    return answer;
  } catch (failure) {
    answer.body.cancel().catch(() => {});   // frees the connection
    throw failure;
  }
}

/**
 * Reads a body and discards it. A pause of `stallMs` throws a TypeError, as other network errors do.
 * @param {Response} answer
 * @param {number} stallMs
 * @returns {Promise<void>}
 */
async function readToEnd({ body }, stallMs) {
  const reader = body?.getReader();
  for (let isDone = !reader; !isDone;) {
    let timer;
    const stall = new Promise(next => { if (stallMs < Infinity) timer = setTimeout(next, stallMs); });
    const part = await Promise.race([reader.read(), stall]).finally(() => clearTimeout(timer));
    if (!part) {
      reader.cancel().catch(() => {});
      throw new TypeError('the answer has stalled');
    }
    isDone = part.done;
  }
}

// Requests this script to learn who answers: the 'site', an 'other' server such as a captive portal or a maintenance page, or 'none'.
function probe() {
  const signal = AbortSignal.timeout(ProbeMs);
  return probing ??= fetch(location.href, { cache: 'no-store', redirect: 'manual', signal }).then(async answer => {
    await answer.blob();   // headers alone do not show that the network works
    return answer.ok && isCode(answer) ? 'site' : 'other';
  }).catch(() => {
    if (signal.aborted) silentUntil = performance.now() + SilentMs;
    return 'none';
  }).finally(() => { probing = null; });
}

async function pageFor(cache, page) {
  let kept;
  for (const address of [page, ...startPages(page)]) kept ??= await cache.match(address);
  return kept;
}

// A page without its query, and the folders above it, the nearest first. An app is started at one of them, which stands for addresses that were never visited.
function startPages(page) {
  const folders = [];
  for (let at = new URL('.', page); at.href.startsWith(registration.scope) && !folders.includes(at.href); at = new URL('..', at)) folders.push(at.href);
  return [...new Set([page.split(/[?#]/)[0], ...folders])];
}

// A server may have no page there, or send people elsewhere. A browser takes no answer for a page that hides a redirection.
async function keepStartPage(cache, start, html, get) {
  const answer = await get(start).catch(() => null);
  if (!answer?.ok || new URL(answer.url).origin !== location.origin || !isHtml(answer)) return;
  await keepFile(cache, answer.url, new Response(answer.clone().body, answer), await answer.text() === html);
  if (answer.url !== start && html !== null && await cache.match(answer.url)) await cache.put(start, Response.redirect(answer.url));
}

// A page gets what was fetched, whether there is room to keep it or not.
async function take(event, cache, check) {
  const { url, mode } = event.request, answer = await fetch(event.request), file = ofRuntime(url);
  await check?.(answer);
  if (file) event.waitUntil(cache.match(url).then(kept => kept && keepRuntime(url.slice(0, -file.length))).catch(() => {}));
  else if (mode !== 'navigate' || isHtml(answer)) event.waitUntil(keepFile(cache, url, answer.clone()).catch(() => {}));
  return answer;
}

// The app is its code, and the pages that call keepOffline().
// Servers often leave a user's pages and pictures unmarked, so all else is kept as a visitor without a login gets it.
async function keepFile(cache, url, answer, isAppPage = false) {
  if (answer.status !== 200) return;   // a page may name files that are not there
  if (hasVersion(url)) return isHtml(answer) ? undefined : cache.put(url, answer);
  const kept = await cache.match(url);
  // A portal answers every address with its own page, which must neither replace nor delete a file of the app.
  if (kept && !isCode(answer) && ((isCode(kept) && isHtml(answer)) || ((isHtml(answer) || isCode(kept)) && await probe() !== 'site'))) return;
  if (isPersonal(answer)) return cache.delete(url);
  if (isAppPage || isCode(answer)) return cache.put(url, answer);
  const isKept = kept && await kept.text() === await answer.text();
  const forAll = isKept ? null : await publicAnswer(url);
  if (forAll) await cache.put(url, forAll);
}

async function publicAnswer(url, signal) {
  const answer = await fetch(url, { credentials: 'omit', cache: 'no-cache', redirect: 'manual', signal }).catch(() => null);
  return answer?.status === 200 && !isPersonal(answer) ? answer : null;
}

// Earlier releases have kept every answer. A page that needs the login comes back with its next keepOffline().
async function sortOut() {
  const cache = await caches.open(store), signal = AbortSignal.timeout(SortOutMs);
  await Promise.allSettled((await cache.keys()).filter(({ url }) => !hasVersion(url) && !ofRuntime(url)).map(async ({ url }) => {
    const kept = await cache.match(url);
    if (isCode(kept) && !isPersonal(kept)) return;
    await cache.delete(url);
    const forAll = isPersonal(kept) ? null : await publicAnswer(url, signal);
    if (forAll) await cache.put(url, forAll);
  }));
}

// A page, the files that it has loaded, and the runtime. That one comes last: where it is kept all was, and stays while there is no network.
async function keep({ runtime, files }) {
  const cache = await caches.open(store), wanted = new Set(files.map(file => file.split('#')[0]).filter(file => new URL(file).origin === location.origin && !ofRuntime(file)));
  const hasRuntime = await cache.match(new URL(unversioned.at(-1), runtime));
  if (hasRuntime && await probe() !== 'site') return;   // as without a network: the kept app stays
  const get = file => hasRuntime ? fetch(file).then(complete) : fetch(file);   // with a kept app, a stall counts as no network
  try {
    const [page, ...others] = wanted, answer = await get(page), html = answer.redirected ? null : await answer.clone().text();
    if (!answer.redirected) await keepFile(cache, page, answer, true);   // else the login has ended
    await Promise.all(others.map(async file => keepFile(cache, file, await get(file))));
    await keepStubs(cache, wanted);
    await Promise.all(startPages(page).filter(start => !wanted.has(start)).map(start => keepStartPage(cache, start, html, get)));
    await keepRuntime(runtime);
    if (isPersonal(answer) && !await pageFor(cache, page)) throw new Error(`${page} is not kept: ${Personal}`);
    // Apps have names with versions, too: what the site has no more would pile up.
    for (const { url } of await cache.keys()) if (!wanted.has(url) && !hasVersion(url) && (await fetch(url, { method: 'HEAD' })).status === 404) await cache.delete(url);
  } catch (failure) {
    if (!(failure instanceof TypeError) || !await cache.match(new URL(unversioned.at(-1), runtime))) throw failure;
  }
}

/**
 * The published hhs.js contains its modules, and their own addresses have stubs that forward to it. This page may load none of them.
 * If another page got the whole modules of an earlier release from the cache, it would have two copies of their state. So the stubs replace those.
 * @param {Cache} cache
 * @param {Set<string>} wanted The files that the page has loaded. The stubs are added.
 * @returns {Promise<void>}
 */
async function keepStubs(cache, wanted) {
  const isBesideBundle = url => url.endsWith('.js') && wanted.has(new URL('hhs.js', url).href);
  const scripts = (await cache.keys()).map(({ url }) => url).filter(url => isBesideBundle(url) && !wanted.has(url) && !ofRuntime(url));
  await Promise.all(scripts.map(async url => {
    const answer = await fetch(url, { cache: 'no-cache' }).then(complete);
    // Any other script stays as it is, because its new version may import files that are not kept.
    if (!(await answer.clone().text()).startsWith(StubStart)) return;
    await keepFile(cache, url, answer);
    wanted.add(url);
  }));
}

// All or nothing: an update that breaks off leaves the one before.
async function keepRuntime(folder) {
  const cache = await caches.open(store), names = unversioned.map(file => new URL(file, folder).href), loader = names.at(-1);
  const answers = await Promise.all(names.map(name => whole(name, { cache: 'no-cache' })));
  const parts = [...(await answers.at(-1).clone().text()).matchAll(/"name": ?"([^"]+\.(?:js|wasm))"/g)].map(([, name]) => new URL(name, loader).href);
  await Promise.all(parts.map(async part => { if (!await cache.match(part)) await cache.put(part, await whole(part)); }));
  for (const [i, name] of names.entries()) await cache.put(name, answers[i]);
  for (const { url } of await cache.keys()) if (hasVersion(url) && url.startsWith(new URL('.', loader)) && !parts.includes(url)) await cache.delete(url);
}

async function whole(file, how) {
  const answer = await fetch(file, how);
  if (!answer.ok) throw new Error(`${file} is not there: ${answer.status}`);
  if (isHtml(answer)) throw new Error(`${file} is not there: the server answers with a page`);
  return answer;
}
