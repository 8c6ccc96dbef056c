// The peer itself: judges, stores and syncs. A worker, so that the page stays quick, and so that the browser's file system answers at once.
import { cryptoCalls } from './noble.js';   // first, because it prepares `crypto` for the runtime's loader
import { dotnet } from './_framework/dotnet.js';
import * as opfs from './store.js';

const ports = new Map(), listeners = new Map();
const pendingCalls = new Set();
/** @type {string[]} */
const unsentWarnings = [];   // the latest ones, until a page listens
const UnsentWarningsMax = 32;
let storage = opfs;   // or an IndexedDbStore
let results, resultsPrefix, identity;   // the ResultsFile, if a page has asked for one; only a store in OPFS has a prefix for it
/** @type {Map<string, number>} The generation of each group whose screens may be stored. Each erasure begins a new one. */
const generations = new Map();
let idempotent;   // the names of the calls that may be repeated; set when the peer has started
let page, started, login, serverAddress, onLogin, last = 0;
let lastCheck = 'unanswered';   // the result of the page's last request to the app's server: a key of LoginTroubles
let loginAssembly;   // its address, if it is left out of the runtime's download
let nextDialAt = 0;   // set while that server redirects to a login page

// Where a part of it does not come, the runtime may wait for ever. All that it gives up for has a status.
const broken = new Promise((_, failed) => addEventListener('unhandledrejection', ({ reason }) => { if (reason?.status !== undefined) failed(reason); }));
broken.catch(() => {});

dotnet.withModuleConfig({ onConfigLoaded: leaveOutLogin });

onmessage = async ({ data }) => {
  const { tab, n } = data;
  try {
    if (data.load) return postMessage({ loaded: await load().catch(failure => `${failure}`) });   // whoever needs it hears why not
    if (data.start) started = Promise.race([crash(), start(data.start)]);
    if (data.call === 'results.start' || data.call === 'results.saveScreen') started = started.then(startResults);   // later messages wait, to keep their order
    await started;
    if (data.call === 'login.begin') data.args = takeLogin(JSON.parse(data.args));
    if (data.call === 'login.token') {
      takeLogin({ ...login, ...JSON.parse(data.args) });
      postMessage({ tab, n, answer: '+{}' });
    }
    else if (data.call === 'results.generation') postMessage({ tab, n, answer: `+${generations.get(JSON.parse(data.args).group) ?? null}` });
    else if (data.call?.startsWith('results.')) {
      if (data.call === 'results.save') results?.save(JSON.parse(data.args));
      if (data.call === 'results.saveScreen') saveScreen(JSON.parse(data.args));
      postMessage({ tab, n, answer: '+{}' });
    }
    else if (data.call) {
      const pending = { tab, n, call: data.call, firstCommit: storage.nextCommit };
      pendingCalls.add(pending);
      if (!idempotent.includes(data.call)) opfs.expectAnswer();
      const run = () => page.Call(data.call, data.args);
      const before = opfs.erasure, answer = await (results ? results.observe(data.call, data.args, run) : run());
      if (opfs.erasure !== before) await opfs.erasure;
      postMessage(await storage.isOurs() ? { tab, n, answer } : { lost: true });
      pendingCalls.delete(pending);
    }
    else if (data.listen && JSON.parse(data.listen).as === 'resultTickets') {
      const send = ticket => postMessage({ tab, n, change: `+${JSON.stringify({ ticket })}` });
      const { name, isState } = JSON.parse(data.listen);
      if (results) listeners.set(++last, { tab, n, stop: results.issueTickets(name, send, isState) });
      else send(null);
    }
    else if (data.listen && JSON.parse(data.listen).as === 'warnings') {
      listeners.set(++last, { tab, n, takesWarnings: true, stop: () => {} });
      sendWarnings();
    }
    else if (data.listen) {
      listeners.set(++last, { tab, n, blob: data.blob });
      page.Listen(last, data.listen);
    }
    else if (data.ignore) ignore(its => its.tab === tab && its.n === n);
    else if (data.gone) ignore(its => its.tab === data.gone);
    else if (data.startSync) page.StartSync();
    else if (data.connect) connect(data.connect);
    else if (data.close) {
      await page.Close();
      results?.write();
      storage.afterCommit(() => postMessage({ closed: true }));
    }
  } catch (failure) {
    const why = String(failure?.message ?? failure);
    postMessage(data.call ? { tab, n, answer: `-Failed ${why}` } : data.listen ? { tab, n, change: `-Failed ${why}` } : { failed: why });
  }
};

// The runtime reports some failures of its start only as unhandled rejections, and then never finishes starting.
const crash = () => new Promise((_, failed) => addEventListener('unhandledrejection', ({ reason }) => {
  // The runtime retries a failed download. If it gives up, `broken` has the name of the file.
  const isDownload = reason?.status !== undefined || (reason instanceof TypeError && /fetch|network|load failed/i.test(reason.message));
  if (!isDownload) failed(new Error(`the runtime does not start: ${reason?.message ?? reason}`));
}));

// The token stays here, for the next dial. A socket has the claims of the login that opened it, so a new login needs a new one.
function takeLogin({ protocols, since, hasToken, isRedirected, ...args }) {
  const isNew = !!protocols && !!login && login.since !== since;
  serverAddress = args.address ?? serverAddress;
  if (protocols) login = { address: args.address, protocols, since, hasToken };
  lastCheck = args.user ? 'accepted' : args.isExpired ? 'refused' : 'unanswered';
  nextDialAt = isRedirected ? nextDialAt || performance.now() + RedirectedDialMs : 0;
  onLogin?.(true);
  return JSON.stringify({ ...args, isNew });
}

// Asks the page to check the login, with a fresh token. The result is whether the page has answered in time. If not, the dial uses the last token.
let renewing;
function renewToken() {
  return renewing ??= new Promise(done => {
    onLogin = done;
    setTimeout(done, TokenMs);
    postMessage({ dials: true });
  }).finally(() => { onLogin = renewing = null; });
}

/**
 * A browser does not tell why a WebSocket has failed, but a plain request to the app's server does.
 * @param {string} address
 * @returns {Promise<string>}
 */
async function whyDialFailed(address) {
  if (address !== serverAddress) return navigator.onLine === false ? 'you are offline' : NoAnswer;
  return LoginTroubles[await renewToken() ? lastCheck : 'unanswered'];
}

/** @param {string} message */
function warn(message) {
  console.warn(`hhs: ${message}`);
  if (unsentWarnings.push(message) > UnsentWarningsMax) unsentWarnings.shift();
  sendWarnings();
}

function sendWarnings() {
  const receivers = [...listeners.values()].filter(its => its.takesWarnings);
  if (receivers.length === 0) return;
  for (const message of unsentWarnings.splice(0)) {
    for (const { tab, n } of receivers) postMessage({ tab, n, change: `+${JSON.stringify({ message })}` });
  }
}

function ignore(isMeant) {
  for (const [number, its] of listeners) {
    if (!isMeant(its)) continue;
    listeners.delete(number);
    if (its.stop) its.stop();
    else page.Ignore(number);
  }
}

function tell(number, change, blob) {
  const its = listeners.get(number);
  if (number === 0) postMessage({ n: 0 });   // connections
  else if (its) storage.afterCommit(() => postMessage({ tab: its.tab, n: its.n, change, blob }));
}

// Transfers of attachments, by the numbers of their listeners.
const blobCalls = {
  size: number => listeners.get(number)?.blob.size ?? 0,
  read: async (number, at, view) => {
    try {
      view.set(new Uint8Array(await listeners.get(number).blob.slice(at, at + view.length).arrayBuffer()));
      return '';
    } catch (failure) {
      return `${failure.name}: ${failure.message}`;
    } finally {
      view.dispose();
    }
  },
  collect: (number, bytes) => {
    const its = listeners.get(number), { port1, port2 } = new MessageChannel();
    if (its) (its.parts ??= []).push(bytes);
    port2.postMessage(null);   // comes behind the page's calls, and sooner than a timer
    return new Promise(next => { port1.onmessage = () => next(port1.close()); });
  },
  finish: async (number, answer) => {
    if (!await storage.isOurs()) return postMessage({ lost: true });
    const its = listeners.get(number);
    tell(number, answer, new Blob(answer[0] === '+' && its?.parts || []));
    storage.afterCommit(() => ignore(other => other === its));
  },
};

// Ahead of its turn, while there is a network. Nothing runs yet.
async function load() {
  const parts = [];   // those that dotnet.download() leaves out
  dotnet.withModuleConfig({
    onConfigLoaded: ({ resources }) => {
      leaveOutLogin({ resources });
      for (const { name } of [...resources.jsModuleNative, ...resources.jsModuleRuntime]) parts.push(import(`./_framework/${name}`));
      const [wasm] = resources.wasmNative, url = new URL(`_framework/${wasm.name}`, location.href).href;
      wasm.pendingDownload = { name: wasm.name, url, response: whole(url, wasm.hash) };
      parts.push(wasm.pendingDownload.response);
    },
  });
  await Promise.race([dotnet.download().then(() => Promise.all(parts)), broken]);
  if (await opfs.usesIndexedDb().catch(() => false)) await importIndexedDb();
  if ((await listFiles().catch(() => [])).some(name => name.includes(ResultsInfix))) await import('./results-file.js').catch(() => {});
}

/**
 * A page without a server does not need the login's code. link.js names the worker of a page that has one.
 * @param {{ resources: { assembly: { name: string }[] } }} config
 */
function leaveOutLogin({ resources }) {
  const index = resources.assembly.findIndex(({ name }) => name.startsWith('Hhs.Login.'));
  if (self.name === 'hhs with login' || index < 0) return;
  const [{ name }] = resources.assembly.splice(index, 1);
  loginAssembly = `_framework/${name}`;
}

/**
 * The request is synchronous, because the runtime asks for an assembly in the middle of a call. See LoginAssembly.cs.
 * @returns {Uint8Array}
 */
function downloadLogin() {
  const request = new XMLHttpRequest();
  request.open('GET', loginAssembly, false);
  request.responseType = 'arraybuffer';
  request.send();
  if (request.status !== 200) throw new Error(`${loginAssembly} is not there: ${request.status}`);
  return new Uint8Array(request.response);
}

// The names of these files have no version, so the browser's cache may have those of an earlier release.
async function importIndexedDb() {
  const refresh = file => fetch(file, { cache: 'no-cache', signal: AbortSignal.timeout(RefreshMs) }).then(answer => answer.blob());
  await Promise.allSettled(IndexedDbFiles.map(refresh));
  return import('./indexeddb.js');
}

/** Returns why nothing can be kept, or the empty string. */
async function openStore(store, how) {
  if (await opfs.isPlainChoice(store)) return opfs.open(store, how);
  const opened = await (await importIndexedDb()).open(store, how, onCommitFailed);
  if (opened === null) return opfs.open(store, how);
  if (typeof opened === 'string') return opened;
  storage = opened;
  return '';
}

async function listFiles() {
  const names = [];
  for await (const name of (await navigator.storage.getDirectory()).keys()) names.push(name);
  return names;
}

// The module is imported late, because an app's own service worker may not cache it. A file that this worker cannot keep current must go.
async function openResults(isWanted) {
  const folder = await navigator.storage.getDirectory(), existing = (await listFiles()).filter(name => name.startsWith(resultsPrefix));
  if (existing.length === 0 && !isWanted) return;
  try {
    results = await (await import('./results-file.js')).ResultsFile.open(folder, resultsPrefix, existing);
  } catch (failure) {
    console.info(`hhs: results are not stored: ${failure}`);
    for (const name of existing) await folder.removeEntry(name);
  }
}

// Every worker opens an existing file, because each one can receive an erasure.
async function openStoreWithResults(store, how) {
  const why = await openStore(store, how);
  if (why !== '' || storage !== opfs) return why;
  resultsPrefix = encodeURIComponent(store) + ResultsInfix;
  await openResults(false);
  return '';
}

// A tab of an earlier release would leave the results behind after an erasure. So they are stored only beside a store that such a tab refuses.
async function startResults() {
  if (results || !resultsPrefix || !page.TryMigrate()) return;
  await openResults(true).then(() => results?.begin({ identity, idempotent })).catch(reportError);
}

/** Returns an error, or the empty string. */
function eraseResults(name, keepsId) {
  try {
    results?.erase(name, keepsId);
    return '';
  } catch (failure) {
    return `${failure}`;
  }
}

/**
 * Returns an error, or the empty string.
 * @param {string} group
 * @param {number | null} generation
 */
function setGeneration(group, generation) {
  const mustErase = generation === null || generation !== (generations.get(group) ?? generation);
  generations.delete(group);
  const error = mustErase ? eraseResults(group, true) : '';
  if (generation !== null && error === '') generations.set(group, generation);
  return error;
}

// A screen that was begun before an erasure may arrive after it. With a login, only the server can permit a stored result.
function saveScreen({ group, generation, key, json }) {
  if (generations.get(group) === generation && !serverAddress) results?.saveScreen(group, key, json);
}

// Fails the pending writes, and has the page start a new worker. The page sends idempotent calls again by itself.
function onCommitFailed({ reason, firstLost, isRepeated }) {
  console.info(`hhs: ${reason}`);
  if (isRepeated && !idempotent) return postMessage({ failed: reason });
  const refusals = [];
  for (const { tab, n, call, firstCommit } of pendingCalls) {
    const answer = firstCommit >= firstLost ? `-NotStored ${reason}` : `-Unknown ${reason}. This write may be stored: read before you write again`;
    if (isRepeated || !idempotent.includes(call)) refusals.push({ tab, n, answer });
  }
  for (const { tab, n, blob } of listeners.values()) if (blob) refusals.push({ tab, n, change: `-NotStored ${reason}` });
  postMessage({ lost: true, hasCommitFailed: true, refusals });   // one message, so that a retry cannot reach this worker
}

async function whole(url, integrity) {
  const answer = await fetch(url, { integrity, cache: 'force-cache' });
  return new Response(await answer.arrayBuffer(), { headers: { 'content-type': 'application/wasm' } });
}

/**
 * These files have their versions in their names, so they can skip the service worker.
 * The native runtime comes from the HTTP cache if possible, because Chromium keeps compiled code only beside that copy.
 * @param {string} type
 * @param {string} url
 * @param {string} integrity
 */
async function fetchCached(type, url, integrity) {
  const reading = type === 'dotnetwasm' ? fetch(url, { integrity, cache: 'only-if-cached', mode: 'same-origin' }) : caches.match(url, { ignoreVary: true });
  const cached = await reading.catch(() => undefined);
  return cached?.ok ? cached : fetch(url);
}

// Tells a page how much has come, so that people see it go on.
let bytes = 0;
async function watched(url, integrity) {
  const answer = await fetch(url, { integrity, cache: 'force-cache' });
  answer.clone().body?.pipeTo(new WritableStream({ write: ({ length }) => postMessage({ come: Math.min((bytes += length) / RuntimeBytes, 1) }) })).catch(() => {});
  return answer;
}

async function start({ store, notKept, isWatched, isCached, delaysSync = false, ...how }) {
  // The service worker has checked the files of a cached release, and they come too quickly for a progress bar.
  if (isCached) dotnet.withResourceLoader((type, name, url, integrity) => type === 'dotnetjs' ? null : fetchCached(type, url, integrity));
  else if (isWatched) dotnet.withResourceLoader((type, name, url, integrity) => type === 'dotnetjs' ? null : watched(url, integrity));
  // What runs often is compiled. That costs more than it gains as early as the runtime begins with it: a first sync took a third more of the processor.
  const made = dotnet.withRuntimeOptions(['--jiterpreter-minimum-trace-hit-count=20000']).create();
  const [runtime, why] = await Promise.race([Promise.all([made, notKept ?? openStoreWithResults(store, how)]), broken]);
  runtime.setModuleImports('worker', { tell, eraseResults, setGeneration, downloadLogin, note: warn });
  runtime.setModuleImports('file', storage.calls);
  runtime.setModuleImports('crypto', cryptoCalls(runtime));
  runtime.setModuleImports('blobs', blobCalls);
  runtime.setModuleImports('ports', portCalls);
  page = (await runtime.getAssemblyExports('Hhs.Tab.dll')).Hhs.Tab.Page;
  const hasKeyFile = why === '' && await storage.openKey(store, page.Load());
  const names = page.Open(hasKeyFile, delaysSync);
  identity = JSON.parse((await page.Call('peer.id', '{}')).slice(1));
  if (why === '') await storage.markAsMade(store);
  idempotent = names.split(' ');
  results?.begin({ identity, idempotent });
  postMessage({ ready: true, notKept: why, idempotent, identity });
  // A browser does not tell a page that the data of its site were deleted.
  if (why === '') setInterval(async () => { if (!await storage.isThere()) postMessage({ lost: true }); }, LookMs);
}

// Connections, by number: WebSockets, and ports to other peers in the same page.
let numbers = 0;

const portCalls = {
  next: () => ++numbers,
  dial: (n, address) => new Promise(async done => {
    // Each OpenID Connect challenge sets cookies, also for a WebSocket. Frequent dials would make the headers too large to log in.
    if (nextDialAt && address === serverAddress) {
      if (performance.now() < nextDialAt) return done(LoginTroubles.refused);
      nextDialAt = performance.now() + RedirectedDialMs;
    }
    if (login?.hasToken && address === login.address) {
      ports.set(n, { postMessage() {}, close() {} });   // so that a hang-up during the wait is noticed
      await renewToken();
      if (!ports.delete(n)) return done('the dial was cancelled');
    }
    let socket;
    try { socket = new WebSocket(address, address === login?.address ? login.protocols : []); } catch (failure) { return done(failure.message); }
    socket.binaryType = 'arraybuffer';
    ports.set(n, { postMessage: frame => frame && socket.send(frame), close: () => socket.close(), unsent: () => socket.bufferedAmount });
    let isOpen = false;
    socket.onopen = () => {
      isOpen = true;
      // A login that the page has not seen may be another user's.
      if (address === serverAddress && lastCheck !== 'accepted') postMessage({ dials: 'opened' });
      done('');
    };
    socket.onmessage = ({ data }) => page.Arrived(n, new Uint8Array(data));
    socket.onclose = () => { ports.delete(n); if (!isOpen) done(whyDialFailed(address)); page.Arrived(n, null); };
  }),
  send: (n, frame) => {
    const port = ports.get(n);
    if (!port) return;
    port.heldBytes = (port.heldBytes ?? 0) + frame.length;
    storage.afterCommit(() => {
      port.heldBytes -= frame.length;
      port.postMessage(frame);
    });
  },
  unsent: n => (ports.get(n)?.unsent?.() ?? 0) + (ports.get(n)?.heldBytes ?? 0),
  hang: (n, isTimedOut) => {
    const port = ports.get(n);
    ports.delete(n);
    storage.afterCommit(() => { port?.postMessage(null); port?.close(isTimedOut); });
  },
};

function connect({ port, dialled, ending }) {
  const n = ++numbers;
  ports.set(n, {
    postMessage: frame => port.postMessage(frame),
    close: isTimedOut => {
      port.close();
      ending.postMessage(isTimedOut);
    },
  });
  port.onmessage = ({ data }) => page.Arrived(n, data);
  page.Connect(n, dialled ?? '');
}

// A browser does not tell a page why a connection was refused.
const NoAnswer = `nobody answers there, or not to pages of this site: a node or relay must list ${location.origin} in hhs.transport.origins`;
const LoginTroubles = {
  accepted: 'the server answers requests, but the WebSocket fails: a proxy probably does not forward WebSockets',
  refused: 'the server does not accept your login: log in again',
  unanswered: 'you are offline, or the server does not answer',
};
const IndexedDbFiles = ['indexeddb.js', 'indexeddb-database.js', 'indexeddb-file.js', 'indexeddb-quota.js', 'indexeddb-store.js'];
const ResultsInfix = '.results@';   // as in stored-results.js. No encoded name of a store has an @
const LookMs = 2000, RefreshMs = 5000, TokenMs = 3000, RedirectedDialMs = 300_000;
const RuntimeBytes = 7_500_000;   // a little more than there are
