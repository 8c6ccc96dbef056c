// A service worker, by which the site opens without a network. A page asks for it by keepOffline() of hhs.js.
// With a network the newest files are taken; those whose names say their version are asked for once.
const store = 'hhs offline';
const hasVersion = url => /\/_framework\/.+\.\w{10}\.\w+$/.test(url);
const unversioned = ['worker.js', 'store.js', 'noble.js', '_framework/dotnet.js'];   // of the runtime; the last one names all others
const ofRuntime = url => unversioned.find(file => url.endsWith(`/${file}`));

oninstall = () => skipWaiting();
onactivate = event => event.waitUntil(clients.claim());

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
  let answer, trouble;
  try {
    answer = await take(event, cache);
    if (answer.status < 500) return answer;
  } catch (failure) {
    trouble = failure;
  }
  let kept = await cache.match(request.url, { ignoreSearch: isPage });
  if (isPage) for (const start of startPages(request.url)) kept ??= await cache.match(start);
  if (kept || answer) return kept || answer;
  throw trouble;
}

// The folders above a page, the nearest first. An app is started at one of them, and its page there stands for addresses that were never visited.
function startPages(page) {
  const folders = [];
  for (let at = new URL('.', page); at.href.startsWith(registration.scope) && !folders.includes(at.href); at = new URL('..', at)) folders.push(at.href);
  return folders;
}

// A server may have no page there, or send people elsewhere. A browser takes no answer for a page that hides a redirection.
async function keepStartPage(cache, start) {
  const answer = await fetch(start).catch(() => null);
  if (!answer?.ok || new URL(answer.url).origin !== location.origin) return;
  await cache.put(answer.url, new Response(answer.body, answer));
  if (answer.url !== start) await cache.put(start, Response.redirect(answer.url));
}

// A page gets what was fetched, whether there is room to keep it or not.
async function take(event, cache) {
  const { url } = event.request, answer = await fetch(event.request), file = ofRuntime(url);
  if (file) event.waitUntil(cache.match(url).then(kept => kept && keepRuntime(url.slice(0, -file.length))).catch(() => {}));
  else if (answer.status === 200) event.waitUntil(cache.put(url, answer.clone()).catch(() => {}));
  return answer;
}

// A page, the files that it has loaded, and the runtime. That one comes last: where it is kept all was, and stays while there is no network.
async function keep({ runtime, files }) {
  const cache = await caches.open(store), wanted = new Set(files.map(file => file.split('#')[0]).filter(file => new URL(file).origin === location.origin && !ofRuntime(file)));
  try {
    await Promise.all([...wanted].map(async file => {
      const answer = await fetch(file);
      if (answer.ok) await cache.put(file, answer);   // a page may name files that are not there
    }));
    await Promise.all(startPages(files[0]).filter(start => !wanted.has(start)).map(start => keepStartPage(cache, start)));
    await keepRuntime(runtime);
    // Apps have names with versions, too: what the site has no more would pile up.
    for (const { url } of await cache.keys()) if (!wanted.has(url) && !hasVersion(url) && (await fetch(url, { method: 'HEAD' })).status === 404) await cache.delete(url);
  } catch (failure) {
    if (!(failure instanceof TypeError) || !await cache.match(new URL(unversioned.at(-1), runtime))) throw failure;
  }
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
  return answer;
}
