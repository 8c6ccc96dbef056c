// Replicated data in a web page: kept by the browser, written offline, synced with peers that nobody has to trust. Types: hhs.d.ts.

import { Attachments, setFetchMax } from './attachments.js';
import { isReleaseCached, keepRelease } from './cached-release.js';
import { checkedOptions, checkForFamily, checkForServer } from './create-options.js';
import { MapFamily } from './family.js';
import { Group, groupArguments, knownOptions } from './group.js';
import { HhsError, OwnLink } from './link.js';
import { followStoreSync } from './listen.js';
import { LocalUser } from './local-user.js';
import { Login } from './login.js';
import { ItemList, ReplicatedMap, versionProperty } from './map.js';
import { kinds, ReplicatedObject } from './objects.js';
import { guardWaitingWrites, readResults, StoredResults } from './stored-results.js';
import { defaultStore, noStorage, SharedLink } from './tabs.js';
import { stepsOf } from './undo.js';
// Other modules import these. Naming them here saves a round trip if this file is published unbundled.
import './add-batch.js';
import './canvas.js';
import './erasing.js';
import './last-edits.js';
import './login-probe.js';
import './presence.js';
import './push.js';
import './stored-access.js';
import './stored-data.js';
import './stored-saving.js';
import './stored-state.js';
import './unread.js';

export { live } from './live.js';
export { isCurrent } from './stored-results.js';
export { storedScreen } from './stored-screen.js';
export { HhsError, ReplicatedObject };

// objects.js cannot import these classes, because they need map.js, which imports objects.js.
kinds.group = Group;

/** Opens the store of this site, and starts a peer, or joins the one that another tab has started. */
export async function open({
  store, peers = [], via = [], keep = true, allowMemory = false, runtime, onLoading, name, times = true, fetchMax, syncAfter,
  server, token, requireLogin, verifyAllSignatures, storedResults = false,
} = {}) {
  if (typeof (name ?? '') !== 'string' || typeof times !== 'boolean') throw new HhsError('InvalidOperation', "'name' is to be a text, and 'times' true or false");
  if (server && store) throw new HhsError('InvalidOperation', "with a 'server', each user has a store: leave 'store' out");
  if (typeof storedResults !== 'boolean') throw new HhsError('InvalidOperation', "'storedResults' must be true or false");
  if (typeof allowMemory !== 'boolean') throw new HhsError('InvalidOperation', "'allowMemory' must be true or false");
  if (storedResults && !server) throw new HhsError('InvalidOperation', "'storedResults' needs a 'server'");
  const login = server ? new Login(server, token, requireLogin, verifyAllSignatures) : null, from = folder(runtime ?? login?.runtime);
  const refreshed = isReleaseCached() ? Promise.resolve() : refresh(from, storedResults ? ['results-file.js'] : []);
  const [why, ofUser] = await Promise.all([whyNothingIsKept(keep), login?.findStore()]);
  if (why && keep && !allowMemory) throw noStorage(why);
  const usesResults = storedResults && !why, lastVisit = usesResults ? await readResults(ofUser) : undefined;
  if (!lastVisit) await refreshed;
  const storeName = why ? undefined : store ?? ofUser ?? await defaultStore(from);
  if (!login && !why) await LocalUser.finishSignOut(storeName);
  const link = why ? new OwnLink(from, why, onLoading, !!server) : new SharedLink(from, storeName, onLoading, refreshed, allowMemory, !!server);
  if (!why && syncAfter) link.delaySync(syncAfter);
  if (!why) link.site = { runtime: from, store: storeName };
  const localUser = login ? null : new LocalUser(link, storeName);
  if (name || !times) link.stamps = { name, times };
  if (usesResults) link.results = new StoredResults(ofUser, link, login, lastVisit);
  if (lastVisit) link.beginEarly(lastVisit.store);
  else await link.ready;
  // After sleep, too: a connection may look open through which nothing comes any more.
  const dial = () => link.call('peer.dial').catch(() => {});
  addEventListener('online', dial, { signal: link.ending });
  document.addEventListener('visibilitychange', () => document.hidden || dial(), { signal: link.ending });
  const started = start(link, login, { fetchMax, peers, via });
  const openStored = keep ? null : () => open({ server, token, requireLogin, runtime, peers, allowMemory: true });
  const hhs = new Hhs(link, lastVisit?.store.identity ?? await started, login, openStored, localUser);
  hhs.ready = started.then(known => { Object.assign(hhs, known); });
  hhs.ready.catch(failure => failure.code === 'Closed' || reportError(failure));
  if (lastVisit) guardWaitingWrites(link, started);
  return hhs;
}

/** Passes the options of `open` to the runtime, and returns the store's keys and `notKept`. A failure closes the store. */
async function start(link, login, { fetchMax, peers, via }) {
  try {
    const limited = fetchMax === undefined || setFetchMax(link, fetchMax);
    // Not one after the other: after an early start, all must be queued before the app's first call.
    // The keys come first, because their answer would otherwise wait for the handshake with the server.
    const [{ keyId, publicKey }] = await Promise.all([link.call('peer.id'), limited, login?.begin(link)]);
    const { notKept } = await link.ready;
    if (!notKept) await login?.rememberStorage();
    for (const address of peers) await link.wish(`peer ${address}`, 'peer.connect', { address });
    for (const address of via) await link.wish(`door ${address}`, 'peer.standBy', { address });
    return { keyId, publicKey, notKept: notKept || null };
  } catch (refused) {
    await link.close();
    throw refused;
  }
}

// A browser remembers 250 files that a page has loaded if it is not asked for more, and keepOffline() needs them all.
performance.setResourceTimingBufferSize?.(10_000);

/** Lets this page open without a network from now on. Done when all its files are kept. */
export async function keepOffline({ runtime, server, cacheFirst = false } = {}) {
  if (cacheFirst && server) throw new HhsError('InvalidOperation', "'cacheFirst' does not work with a 'server'");
  const served = runtime ? undefined : server && new Login(server).runtime, from = folder(runtime ?? served);
  // MapHhs lets the worker serve folders above its own: here the nearest one that has this page, too.
  let above = new URL(served ? '..' : '.', from);
  while (served && !location.pathname.startsWith(above.pathname)) above = new URL('..', above);
  if (!('serviceWorker' in navigator)) throw new HhsError('Unsupported', 'this browser keeps no sites for offline use, or not this one: that takes https or localhost');
  if (cacheFirst) return keepRelease(from).catch(failure => { throw new HhsError('NotStored', failure.message); });
  const register = async () => {
    // On a silent network, register() would queue behind the browser's own check for an update, which has no timeout.
    const script = new URL('offline.js', from), known = await navigator.serviceWorker.getRegistration(above);
    const isSame = known?.scope === above.href && known.active?.scriptURL === script.href && known.updateViaCache === 'none';
    return isSame ? known : navigator.serviceWorker.register(script, { scope: above.href, updateViaCache: 'none' });
  };
  const registration = await register().catch(failure => { throw new HhsError('NotStored', failure.message); }), { scope } = registration;
  if (!location.href.startsWith(scope)) throw new HhsError('InvalidOperation', `offline.js serves pages in its own folder alone, which is ${scope}`);
  if (document.readyState !== 'complete') await new Promise(loaded => addEventListener('load', loaded, { once: true }));
  await updated(registration);
  const { active } = await navigator.serviceWorker.ready;
  const loaded = performance.getEntriesByType('resource').filter(r => !['fetch', 'xmlhttprequest', 'beacon'].includes(r.initiatorType)).map(r => r.name);
  const { port1, port2 } = new MessageChannel();
  active.postMessage({ runtime: from.href, files: [location.href, ...loaded] }, [port2]);
  const trouble = await new Promise(told => { port1.onmessage = ({ data }) => told(data); });
  if (trouble) throw new HhsError('NotStored', trouble);
}

// A new service worker sorts out what the one before has kept, so the page waits for it.
async function updated(registration) {
  // There may be no network, or one that never answers.
  await Promise.race([registration.update().catch(() => {}), new Promise(next => setTimeout(next, UpdateMs))]);
  const worker = registration.installing ?? registration.waiting ?? registration.active;
  while (worker && !['activated', 'redundant'].includes(worker.state)) await new Promise(next => worker.addEventListener('statechange', next, { once: true }));
}

const UpdateMs = 10_000;
const here = import.meta.url;   // by itself: bundlers rewrite new URL('...', import.meta.url)

function folder(runtime) {
  return runtime ? new URL(new URL(runtime, document.baseURI).href.replace(/\/?$/, '/')) : new URL('.', here);
}

// The names of these files have no version, so a browser may take those of yesterday. Without a network they are as good as any.
const refresh = (runtime, more) => Promise.all(['worker.js', 'store.js', 'noble.js', '_framework/dotnet.js', ...more].map(file =>
  fetch(new URL(file, runtime), { cache: 'no-cache', signal: AbortSignal.timeout(5000) }).then(answer => answer.blob()).catch(() => {})));

async function whyNothingIsKept(keep) {
  if (!keep) return 'it was asked for';
  if (!navigator.locks || !globalThis.BroadcastChannel) return 'browsers keep files for pages that come by https or from localhost';
  return navigator.locks.query().then(() => null, refused => `this browser keeps no files for this page (${refused.name})`);
}

class Hhs {
  #link;
  #login;
  #openStored;   // with keep: false, opens the store that the browser keeps for this user
  #localUser;    // without a login
  #attachments;

  constructor(link, { keyId, publicKey, notKept }, login, openStored, localUser) {
    this.#localUser = localUser;
    [this.#link, this.#login, this.#openStored] = [link, login, openStored];
    this.#attachments = new Attachments(link, login !== null);
    this.keyId = keyId;
    this.publicKey = publicKey;
    this.notKept = notKept || null;
    link.onCleared(() => Object.assign(this, link.identity));
  }

  async map(name, options) {
    const { version, compareAs, ...named } = checkedOptions(options, { name });
    return this.#named(name, 'record', named, ReplicatedMap, { versionIn: versionProperty(version), compareAs });
  }

  async maps(name, options) {
    this.#requireServer('maps');
    checkForFamily(name, checkedOptions(options, { name }));
    const family = new MapFamily(this.#link, normal(name), versionProperty(options?.version), options?.compareAs);
    await this.#storedOr(`${family.name}/`, this.#link.call('family.open', { family: family.name }));
    return family;
  }

  set(name, options) { return this.#named(name, 'set', options); }
  growset(name, options) { return this.#named(name, 'growset', options); }
  record(name, options) { return this.#named(name, 'record', options); }
  register(name, options) { return this.#named(name, 'register', options); }
  counter(name, options) { return this.#named(name, 'counter', options); }
  list(name, options) { return this.#named(name, 'list', options); }
  text(name, options) { return this.#named(name, 'text', options); }
  log(name, options) { return this.#named(name, 'log', options); }
  capabilities(name, options) { return this.#named(name, 'capabilities', options); }
  space(name, options) { return this.#named(name, 'space', options); }

  /**
   * @param {string} name
   * @param {import('./group.js').GroupOptions} [options]
   */
  async group(name, options) { return this.#object(await this.#link.call('group.named', { ...groupArguments(options), name: normal(name) })); }

  /**
   * @param {string} name
   * @param {{ sealer?: string }} [options]
   */
  async upgrade(name, options) { return this.#object(await this.#link.call('group.upgrade', { ...knownOptions(options, ['sealer']), name: normal(name) })); }

  /**
   * @param {string} name
   * @param {string} newName
   * @param {{ sealer?: string }} [options]
   */
  async copyGroup(name, newName, options) {
    return this.#object(await this.#link.call('group.copy', { ...knownOptions(options, ['sealer']), name: normal(name), newName: normal(newName) }));
  }

  async create(type, options) {
    const given = checkedOptions(options, { name: options?.name, type });
    return this.#object(await this.#link.call('peer.create', { ...given, name: normal(options?.name), type }));
  }

  async open(id) { return this.#object(await this.#link.call('peer.open', { id })); }
  async join(invitation, name, part) { return this.#object(await this.#link.call('peer.join', { invitation, name: normal(name), part })); }
  objects() { return this.#link.call('peer.objects'); }
  undo(...objects) { return stepsOf(this.#link).begin(objects); }

  attach(file, options) { return this.#attachments.add(file, options); }
  url(attachment, options) { return this.#attachments.url(attachment, options); }
  blob(attachment, options) { return this.#attachments.blob(attachment, options); }
  attachment(attachment) { return this.#attachments.status(attachment); }
  missingAttachments() { return this.#link.call('attachment.missing'); }
  async setFetchMax(bytes) { await setFetchMax(this.#link, bytes); }
  freeAttachments() { return this.#attachments.free(); }

  namePerson(keyId, name) { return this.#link.call('person.name', { key: keyId, name }); }
  card() { return this.#link.call('person.card'); }
  async createWithOwners(type, name, owners) { await this.#link.call('members.create', { type, name: normal(name), owners, private: true }); }
  personId() { return this.#link.call('person.id'); }
  ownerCard() { return this.#link.call('person.ownerCard'); }
  words() { return this.#link.call('person.words'); }
  forgetWords() { return this.#link.call('person.forget'); }
  addDevice(words) { return this.#link.call('person.addDevice', { words }); }
  removeDevice(words, keyId) { return this.#link.call('person.removeDevice', { words, key: keyId }); }
  devices() { return this.#link.call('person.devices'); }
  nameDevice(keyId, name) { return this.#link.call('person.nameDevice', { key: keyId, name: normal(name) }); }
  noteUse(options) { return this.#link.call('person.noteUse', knownOptions(options, ['isSignOut'])); }
  newWords() { return this.#link.call('person.newWords'); }
  useNewWords(words, options) { return this.#link.call('person.useNewWords', { ...options, words }); }

  peers() { return this.#link.call('peer.peers'); }
  doors() { return this.#link.call('peer.doors'); }
  connect(address) { return this.#link.wish(`peer ${address}`, 'peer.connect', { address }); }
  disconnect(address) { return this.#link.wish(`peer ${address}`, 'peer.disconnect', { address }); }
  async goOnline(online = true) { await Promise.all([this.#link.wish('online', 'peer.online', { online }), online && this.#login?.check()]); }
  onPeers(told) { return this.#link.onPeers(told); }
  onCleared(told) { return this.#link.onCleared(told); }

  /** @param {(message: string) => void} told */
  onWarning(told) { return this.#link.onWarning(told); }

  onSync(told) {
    const ending = new AbortController();
    followStoreSync(this.#link, told, ending.signal, Boolean(this.#login));
    return () => ending.abort();
  }

  async dismissRejected(name) {
    this.#requireServer('dismissRejected');
    await this.#link.call('login.dismissByName', { name: normal(name) });
  }

  onSignedOut(told) { return (this.#login ?? this.#localUser).onSignedOut(told); }

  async signOut({ lose = false } = {}) {
    await Promise.all([...this.#link.editors].map(finish => finish()));
    await stepsOf(this.#link).inTurn(async () => {
      if (!this.#login) return this.#localUser.signOut(lose, this.notKept);
      if (!lose && this.notKept && await this.#login.hasStoredData()) await this.#signOutStored();
      await this.#login.signOut(lose);
    });
  }

  /**
   * A peer in memory knows nothing of the stored data that its sign-out erases, so the stored peer makes its own check.
   * @returns {Promise<void>}
   */
  async #signOutStored() {
    if (!this.#openStored) throw new HhsError('Declined', `your stored data cannot be checked (${this.notKept}): reload the page, or sign out with 'lose'`);
    await this.#link.call('login.checkSignOut');   // first, so that a refusal erases nothing
    const stored = await this.#openStored();
    try {
      if (stored.#login.user !== this.#login.user) throw new HhsError('Declined', 'another user is logged in, so your stored data cannot be checked');
      if (stored.notKept) throw new HhsError('Declined', `your stored data cannot be checked (${stored.notKept}): try again, or sign out with 'lose'`);
      await stored.#login.waitForDials();
      await stored.signOut();
    } finally {
      await stored.close();
    }
  }

  /** Connects two peers that one page has, such as those of the playground. */
  meet(other) {
    const areInMemory = this.#link instanceof OwnLink && other.#link instanceof OwnLink;
    if (!areInMemory) throw new HhsError('Unsupported', 'two peers of one page meet only where each is opened with keep: false');
    this.#link.meet(other.#link, other.keyId);
  }

  async close() {
    if (this.#link.editors.size > 0) await Promise.all([...this.#link.editors].map(finish => finish()));
    await stepsOf(this.#link).inTurn(() => this.#link.close());
  }

  async #named(name, type, options, kind = kinds[type], more) {
    const given = checkedOptions(options, { name, type });
    if (this.#login && !(given.local || given.private || given.invitation)) {
      checkForServer(name, given);
      return this.#ofServer(normal(name), type, kind, more);
    }
    const asked = { ...given, name: normal(name), type, isMap: kind === ReplicatedMap };
    const find = async () => {
      const told = await this.#link.call('peer.named', asked);
      if (told.warning) console.warn(`hhs: '${told.name}': ${told.warning}`);
      // In a store that was deleted the name is that of a new object. By its invitation it would wait for peers, who may never let it in again.
      Object.assign(asked, { name: told.name, invitation: undefined });
      if (type === 'list' && told.type === 'record') kind = ItemList;   // a list of C#
      if (!told.type || told.type === type || kind === ItemList) return told;
      throw new HhsError('InvalidOperation', `'${told.name}' is of the type ${told.type}, not ${type}. ${OtherApp}`);
    };
    return this.#object({ ...await find(), ...more, private: given.private, find }, kind);   // what was joined may still have to come, and be open
  }

  async #ofServer(name, type, kind, more) {
    const wanted = kind === ReplicatedMap ? 'map' : type;
    if (wanted === 'text') await this.#link.editsBeforeClose;
    const ask = () => stepsOf(this.#link).call('login.open', { name });
    const find = async (opening = ask()) => {
      const told = await opening;
      if (told.kind === wanted) return { ...told, type: wanted === 'list' ? 'record' : type };
      throw new HhsError('InvalidOperation', `'${name}' is a ${told.kind} at the server: open it by hhs.${told.kind}()`);
    };
    if (ServerKinds.includes(wanted)) {
      const told = await find(this.#storedOr(name, ask()));
      return this.#object({ ...told, ...more, find, isOfServer: true }, wanted === 'list' ? ItemList : kind);
    }
    throw new HhsError('InvalidOperation', `a server has maps, lists, texts, logs and spaces. For a ${type} of this store alone, add { local: true }`);
  }

  #storedOr(name, opening) { return this.#link.results?.open(name, opening) ?? opening; }

  #requireServer(call) {
    if (!this.#login) throw new HhsError('InvalidOperation', `hhs.${call} needs a store that was opened with a server`);
  }

  #object(told, kind = kinds[told.type] ?? ReplicatedObject) { return new kind(this.#link, told); }
}

const ServerKinds = ['map', 'list', 'text', 'log', 'space'];
const OtherApp = 'Another app of this site may have made it: give each app a store of its own, by open({ store })';

// One spelling for each name, however it was typed.
const normal = name => typeof name === 'string' ? name.normalize() : name;
