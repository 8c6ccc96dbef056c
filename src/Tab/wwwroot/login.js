// The page's side of an app's own login: who is logged in, a store for each user, and signing out. Source: docs/server/login.md.
import { erase, guarded, opfsKey, remembered, storesToErase, ToErase, wasInOpfs } from './erasing.js';
import { HhsError } from './link.js';
import { LoginProbe } from './login-probe.js';
import { hasDatabase, hasStoredData, markAsInOpfs } from './stored-data.js';

export class Login {
  #url;
  #token;
  #isRequired;
  #verifiesAll;
  #key;        // in localStorage: the user whose store opens offline
  #link;
  #probe;
  #asked;      // the server's last answer
  #headers;    // of the last request
  #pass;       // of the last answer that named a user
  #isConfirmed = false;   // the server has named this user to this page
  #isInOpfs = false;
  #heardAt = 0;   // when it first named this login
  #askedAt = 0;   // by the wall clock, which goes on while the device sleeps
  #onSignedOut = new Set();

  constructor(server, token, isRequired = true, verifiesAll = false) {
    if (typeof verifiesAll !== 'boolean') throw new HhsError('InvalidOperation', "'verifyAllSignatures' must be true or false");
    this.#verifiesAll = verifiesAll;
    if (typeof isRequired !== 'boolean') throw new HhsError('InvalidOperation', "'requireLogin' must be true or false");
    this.#isRequired = isRequired;
    if (token !== undefined && typeof token !== 'function') throw new HhsError('InvalidOperation', "'token' is to be a function that returns the token");
    [this.#url, this.#token] = [new URL(server, document.baseURI).href.replace(/\/$/, ''), token];
    this.#key = `hhs login ${this.#url}`;
    this.#probe = new LoginProbe(this.#url);
  }

  /** The server has the runtime, but a worker has to come from the page's own origin. */
  get runtime() { return this.#isOwnOrigin ? this.#url : undefined; }

  /** The store of the user who is logged in, or else of the one who was. */
  async findStore() {
    for (const store of storesToErase()) await erase(store).catch(reportError);
    const undeleted = storesToErase();
    this.#asked = await this.#ask();
    this.#isConfirmed = !!this.#asked.user;
    this.#rememberUser();
    this.user = this.#asked.user ?? remembered.get(this.#key);
    if (!this.user || this.#isRefused) throw new HhsError('SignedOut', this.#asked.why);
    // The user has logged in again while the deletion still fails. A later attempt would delete the writes of this new login.
    if (undeleted.includes(this.#store)) remembered.set(ToErase + this.#store, null);
    return this.#store;
  }

  /**
   * Notes whether the open store is in OPFS, so that a sign-out does not mistake a failing OPFS for an empty one.
   * @returns {Promise<void>}
   */
  async rememberStorage() {
    if (await hasDatabase(this.#store).catch(() => false)) return;
    this.#isInOpfs = true;
    remembered.set(opfsKey(this.#store), 'yes');
    await markAsInOpfs(this.#store);
  }

  /**
   * Asks for the user's present access to collections. It fails if the server has named the user, but gives no report.
   * @param {string[]} names
   * @returns {Promise<Record<string, import('./stored-access.js').Report> | undefined>} Undefined without a login.
   */
  async askAccess(names) {
    if (!this.#asked.user) return undefined;
    if (names.length === 0) return {};
    const answer = await this.#post(JSON.stringify(names)), { user, collections } = parse(await answer.text());
    if (user !== this.user) throw new Error(`${this.#url} answers ${answer.status} to a POST, and does not name this user`);
    if (!collections) throw new Error(`${this.#url} answers a POST without a report`);
    return collections;
  }

  /**
   * Common firewall rules refuse `text/plain`, which is the default type. So that is sent only if the CORS policy may lack `Content-Type`.
   * @param {string} body
   * @returns {Promise<Response>}
   */
  async #post(body) {
    const headers = this.#headers.authorization ? this.#headers : { 'hhs-pass': this.#pass };
    const request = { method: 'POST', headers, body, redirect: 'manual' };
    try {
      return await fetch(this.#url, { ...request, headers: { ...headers, 'content-type': 'application/json' } });
    } catch (failure) {
      if (this.#isOwnOrigin) throw failure;
      return fetch(this.#url, request);
    }
  }

  get #isOwnOrigin() { return new URL(this.#url).origin === location.origin; }

  get #store() { return `${this.#key} ${this.user}`; }

  async begin(link) {
    const { ending: signal } = this.#link = link;
    const isStillOurs = () => remembered.isKept && remembered.get(this.#key) !== this.user && this.#end();
    for (const event of ['storage', 'pageshow']) addEventListener(event, isStillOurs, { signal });
    for (const event of ['online', 'focus']) addEventListener(event, () => this.check(), { signal });
    const poll = peers => (this.#isConnected(peers) && !this.#hasLoggedOut) || this.#poll();
    const timer = setInterval(() => link.call('peer.peers').then(poll, () => {}), CheckMs);
    signal.addEventListener('abort', () => clearInterval(timer));
    link.onDial = event => (event === 'opened' ? this.check() : this.#renewToken()).catch(() => {});
    if (!this.#token) link.onWrite = () => this.#renewCookie();
    await this.#tell();
  }

  /** Asks the server again. A browser does not tell why a WebSocket was refused. */
  async check() { await this.#accept(await this.#ask()); }

  /**
   * A redirected request is not repeated until there is a new login, because each one may start a challenge.
   * @returns {Promise<void>}
   */
  async #poll() {
    if (!this.#asked.isRedirected || await this.#probe.hasNewLogin()) await this.check();
  }

  // The server confirms that the fresh token is still this user's. 'login.begin' would start another dial, and so defeat the back-off.
  async #renewToken() {
    if (this.#asked.isExpired) return this.#link.call('login.token', this.#asked);
    const asked = await this.#ask();
    await (asked.user === this.user ? this.#link.call('login.token', asked) : this.#accept(asked));
  }

  /** Traffic on a WebSocket does not renew a sliding cookie, so writes cause an occasional request. */
  #renewCookie() {
    const elapsed = Math.abs(Date.now() - this.#askedAt);
    if (!this.#asked.isExpired && elapsed >= renewalMs(this.#asked.expiresIn)) this.check();
  }

  /** The server sets this cookie at the app's logout, and deletes it when it next names a user. So a page also knows of a logout offline. */
  get #hasLoggedOut() { return !this.#token && this.#isOwnOrigin && !!guarded(() => document.cookie.split('; ').includes(LogoutCookie)); }

  /** Only silence counts as offline. A store outlasts an outage, such as a deployment, if this page has had the user's login. */
  get #isRefused() {
    const { isExpired, isOtherAnswer, isOutage } = this.#asked;
    if (!this.#isRequired) return false;
    if (!this.#asked.user && this.#hasLoggedOut) return true;
    return isOutage ? !this.#isConfirmed : !!(isExpired || isOtherAnswer);
  }

  /** A refused user is forgotten, so that going offline does not open her store either. An outage says nothing about her login. */
  #rememberUser() {
    if (this.#asked.user) remembered.set(this.#key, this.#asked.user);
    else if (this.#isRefused && !this.#asked.isOutage) remembered.set(this.#key, null);
  }

  async #accept(asked) {
    if (this.#link.ending.aborted) return;   // a late answer must not close the store of a later open()
    this.#asked = asked;
    const isUsable = asked.user ? asked.user === this.user : !this.#isRefused;
    if (asked.user) this.#probe = new LoginProbe(this.#url);   // a captive portal may have stopped the last one
    this.#isConfirmed ||= !!asked.user;
    if (isUsable) return this.#tell().catch(() => {});
    this.#rememberUser();
    await this.#end();
  }

  /**
   * Whether the browser has files of this user's store.
   * @returns {Promise<boolean>}
   */
  hasStoredData() { return hasStoredData(this.#store, wasInOpfs(this.#store)); }

  /**
   * Waits a few seconds at most, until each peer is connected or has failed.
   * @returns {Promise<void>}
   */
  async waitForDials() {
    const isDone = peers => peers.every(({ isConnected, trouble }) => isConnected || trouble);
    let stop;
    await new Promise(done => {
      const look = () => this.#link.call('peer.peers').then(peers => isDone(peers) && done(), done);
      stop = this.#link.onPeers(look);
      setTimeout(done, CheckMs);
      look();
    });
    stop();
  }

  onSignedOut(told) {
    this.#onSignedOut.add(told);
    return () => this.#onSignedOut.delete(told);
  }

  // The mark outlasts a crash. Other tabs close when they see that nobody is remembered.
  async signOut(lose) {
    const store = this.#store;
    await this.#link.call('login.signOut', { lose });
    if (this.#isInOpfs) remembered.set(opfsKey(store), 'yes');   // the app may have cleared localStorage, and its service worker the caches
    remembered.set(ToErase + store, '');
    remembered.set(this.#key, null);
    remembered.set(Ended + this.#url, remembered.get(Last + this.#url));   // the app's cookie may outlast this, at least offline
    await this.#end(async () => {
      await erase(store);
      await new Promise(next => setTimeout(next, this.#heardAt + 1000 - performance.now()));   // logins are told apart by their second
    });
  }

  // Callbacks come last, after the caller of signOut has gone on: one of them may leave the page.
  async #end(then) {
    if (this.#link.isSignedOut) return then?.();
    this.#link.isSignedOut = true;
    this.#link.isErased = !!then || storesToErase().includes(this.#store);   // otherwise unsaved writes wait for the user's next login
    await this.#link.close().then(then).finally(() => this.#onSignedOut.forEach(told => setTimeout(told)));
  }

  get #address() { return this.#url.replace(/^http/, 'ws'); }

  #isConnected(peers) { return peers.some(({ address, isConnected }) => isConnected && address.endsWith(`@${this.#address}`)); }

  #tell() {
    const options = { address: this.#address, hasToken: !!this.#token, verifyAllSignatures: this.#verifiesAll };
    return this.#link.wish('login', 'login.begin', { ...this.#asked, ...options });
  }

  async #ask() {
    this.#askedAt = Date.now();
    let answer, signal;
    try {
      const token = await this.#token?.(), headers = this.#headers = token ? { authorization: `Bearer ${token}` } : {};
      signal = AbortSignal.timeout(remembered.get(this.#key) ? CheckMs : FirstMs);   // without a store to fall back on, a slow answer is worth more
      answer = await fetch(this.#url, { headers, cache: 'no-store', redirect: 'manual', signal });
      const isRedirected = answer.type === 'opaqueredirect';
      if (isRedirected || [401, 403].includes(answer.status)) return { isExpired: true, isRedirected, why: 'nobody is logged in: log in first' };
      const { user, key, pass, since, expiresIn } = parse(await answer.text());
      if (!pass || !user) {   // an error page can be JSON, too
        const isOutage = answer.status >= 500 || [408, 429].includes(answer.status);
        return { isOtherAnswer: true, isOutage, why: `your login cannot be checked: ${this.#url} answers ${answer.status}, and not as MapHhs does` };
      }
      if (since && `${user} ${since}` === remembered.get(Ended + this.#url)) return { isExpired: true, why: 'you have signed out: log in again' };
      if (`${user} ${since}` !== remembered.get(Last + this.#url)) this.#heardAt = performance.now();
      remembered.set(Last + this.#url, `${user} ${since}`);
      const sent = token ? [`hhs.token.${btoa(token).replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, '')}`] : [];
      this.#pass = pass;
      return { user, key, since, expiresIn, protocols: ['hhs', `hhs.pass.${pass}`, ...sent] };
    } catch (failure) {
      const hasTimedOut = !!signal?.aborted;   // not by the error's name, because the token function can time out too
      const isOutage = !!answer || (!hasTimedOut && await this.#hasHiddenAnswer());
      return { isOutage, why: `nobody is logged in here, and the server cannot be asked: ${failure?.message}` };
    }
  }

  /** A token function that throws, and an answer without CORS headers, look like a missing network. A request without either tells them apart. */
  async #hasHiddenAnswer() {
    const canBeHidden = !!this.#token || !this.#isOwnOrigin;
    if (!this.#isRequired || this.#isConfirmed || !canBeHidden) return false;
    const request = { credentials: 'omit', cache: 'no-store', signal: AbortSignal.timeout(CheckMs) };
    // 'cors' fails without CORS headers. 'no-cors' fails with Cross-Origin-Resource-Policy, and must follow a redirect, whose target can fail.
    const answers = [fetch(this.#url, { ...request, mode: 'cors', redirect: 'manual' }), fetch(this.#url, { ...request, mode: 'no-cors' })];
    return Promise.any(answers).then(() => true, () => false);
  }
}

const parse = json => guarded(() => JSON.parse(json)) ?? {};

/**
 * The pause between two requests that renew a cookie. ASP.NET Core renews it only in the second half of its life, so several requests must fall there.
 * @param {string} [expiresIn] The seconds that the login had left at the last request.
 * @returns {number}
 */
function renewalMs(expiresIn) {
  return expiresIn ? Math.min(Math.max(Number(expiresIn) * 1000 / 8, RenewMinMs), RenewMaxMs) : RenewDefaultMs;
}

const Last = 'hhs last ', Ended = 'hhs ended ', CheckMs = 5000, FirstMs = 60_000;
const LogoutCookie = 'hhs-logout=1';   // as in CookieLogouts.cs
const RenewMinMs = 1000, RenewDefaultMs = 10_000, RenewMaxMs = 300_000;
