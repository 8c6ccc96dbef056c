// Notifications of a group, by Web Push. The peer's side is PushSubscriber.cs, and push-worker.js shows them. Types: group.d.ts.
//
// Each group has a service worker of its own, whose scope has no pages. A worker has only one subscription, for one relay's key.
// The worker's registration is also the only record that the user has turned notifications on.

import { HhsError } from './link.js';

/**
 * @typedef {import('./group.js').NotificationState} NotificationState
 * @typedef {object} PushStatus The relay's verdict on the subscription, and its key in Base64 if that is known.
 * @property {'on' | 'off' | 'expired' | 'unlisted' | 'notOffered' | 'waiting' | 'offline' | 'removed'} state
 * @property {string} key
 * @typedef {object} GroupObject
 * @property {string} id
 * @property {(call: string, args: object) => Promise<any>} ask
 * @property {(from: object, signal: AbortSignal, as: string) => AsyncIterable<any>} told
 */

const ReplyMs = 10_000, SubscribeMs = 30_000, EraseMs = 2_000;

/** @type {WeakMap<object, Map<string, GroupPush>>} */
const byLink = new WeakMap();

/**
 * Returns the one instance for a group in this page. If notifications are on, it keeps them working from now on.
 * @param {import('./link.js').Link} link
 * @param {GroupObject} group
 */
export function pushOf(link, group) {
  const all = byLink.get(link) ?? new Map();
  byLink.set(link, all);
  if (!all.has(group.id)) all.set(group.id, new GroupPush(link, group));
  return /** @type {GroupPush} */ (all.get(group.id));
}

/**
 * Ends the notifications of all groups of a store. It needs no network, because a browser drops the messages of a subscription that it has ended.
 * @param {string} store
 */
export async function stopAllPushes(store) {
  if (!hasPushApi()) return;
  const stopAll = async () => {
    const all = await navigator.serviceWorker.getRegistrations();
    await Promise.all(all.filter(({ scope }) => scope.includes(`/${folderOf(store)}`)).map(unregister));
  };
  await within(EraseMs, stopAll()).catch(console.warn);
}

class GroupPush {
  #link;
  #group;
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();
  #isFollowing = false;
  #isUnlisted = false;

  /**
   * @param {import('./link.js').Link} link
   * @param {GroupObject} group
   */
  constructor(link, group) {
    this.#link = link;
    this.#group = group;
    if (!hasPushApi()) return;
    document.addEventListener('visibilitychange', () => this.#upkeep(), { signal: link.ending });
    this.#upkeep();
  }

  /** @returns {Promise<NotificationState>} */
  async state() { return this.#obstacle ?? this.#inTurn(() => this.#settle()); }

  /**
   * @param {{ title: string, text: string, url: string }} notification
   * @returns {Promise<NotificationState>}
   */
  async turnOn(notification) {
    if (this.#obstacle) return this.#obstacle;
    // No await may come before this, because Safari asks only during a click.
    if (await Notification.requestPermission() !== 'granted') return this.state();
    return this.#inTurn(async () => {
      this.#isUnlisted = false;
      const { state } = await this.#verdictOn(await subscriptionOf(await this.#registration()));
      if (state === 'notOffered') return state;
      if (state === 'waiting' || state === 'offline') return 'offline';
      try {
        await within(SubscribeMs, this.#register(notification));
        const result = await this.#settle();
        if (result === 'on') this.#follow();
        else await this.#stop();
        return result;
      } catch (failure) {
        await this.#stop();
        if (failure instanceof HhsError) throw failure;
        throw new HhsError('Declined', `this browser has not subscribed to its push service: ${/** @type {Error} */ (failure).message}`);
      }
    });
  }

  async turnOff() {
    if (hasPushApi() && this.#link.site) await this.#inTurn(() => this.#stop());
  }

  /** @returns {NotificationState | null} */
  get #obstacle() {
    // Only the browsers of iPhones and iPads have this property.
    if (!hasPushApi()) return Reflect.get(globalThis.navigator ?? {}, 'standalone') === false ? 'needsHomeScreen' : 'unsupported';
    if (this.#link.site?.runtime.origin !== location.origin) return 'unsupported';
    return Notification.permission === 'denied' ? 'denied' : null;
  }

  get #scope() {
    const { runtime, store } = /** @type {{ runtime: URL, store: string }} */ (this.#link.site);
    return new URL(`${folderOf(store)}${segmentOf(this.#group.id)}/`, runtime).href;
  }

  /**
   * @template T
   * @param {() => Promise<T>} work
   */
  #inTurn(work) {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }

  async #registration() {
    const found = await navigator.serviceWorker.getRegistration(this.#scope);
    return found?.scope === this.#scope ? found : undefined;
  }

  /** @param {Record<string, string>} notification The worker reads it from its own address. */
  async #register(notification) {
    const script = new URL(`push-worker.js?${new URLSearchParams(notification)}`, this.#link.site?.runtime);
    const registration = await navigator.serviceWorker.register(script, { scope: this.#scope });
    const worker = registration.installing ?? registration.waiting;
    while (worker && !['activated', 'redundant'].includes(worker.state)) {
      await new Promise(next => worker.addEventListener('statechange', next, { once: true }));
    }
  }

  async #stop() {
    await unregister(await this.#registration());
    await this.#tell(null).catch(() => {});   // the group may be gone
  }

  /**
   * Brings the browser's subscription and the relay into line.
   * @returns {Promise<NotificationState>}
   */
  async #settle() {
    const registration = await this.#registration();
    let subscription = await subscriptionOf(registration);
    let { state, key } = await this.#verdictOn(subscription);
    if (registration && (state === 'off' || state === 'expired') && Notification.permission === 'granted') {
      await subscription?.unsubscribe();
      subscription = await within(SubscribeMs, registration.pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: fromBase64(key) }));
      ({ state } = await this.#verdictOn(subscription));
    }
    if (state === 'unlisted') this.#isUnlisted = true;
    if (registration && (state === 'unlisted' || state === 'removed')) await this.#stop();
    if (state === 'waiting' || state === 'offline') return subscription ? 'on' : 'offline';
    if (state === 'on' || state === 'notOffered') return state;
    return this.#isUnlisted ? 'unlisted' : 'off';
  }

  /** @param {PushSubscription | null} subscription */
  async #verdictOn(subscription) {
    let status = await this.#tell(subscription);
    if (status.state !== 'waiting') return status;
    const changes = this.#group.told({ all: true }, AbortSignal.timeout(ReplyMs), 'any')[Symbol.asyncIterator]();
    try {
      while (status.state === 'waiting' && !(await changes.next()).done) status = await this.#tell(subscription);
    } finally {
      await changes.return?.();
    }
    return status;
  }

  /**
   * @param {PushSubscription | null} subscription
   * @returns {Promise<PushStatus>}
   */
  #tell(subscription) {
    const keys = subscription && {
      endpoint: subscription.endpoint,
      browserKey: toBase64(subscription.getKey('p256dh')),
      secret: toBase64(subscription.getKey('auth')),
      relayKey: toBase64(subscription.options.applicationServerKey),
    };
    return this.#group.ask('group.push', { ...keys, isVisible: !document.hidden });
  }

  // The peer also reports a change when the relay connects or replies.
  async #follow() {
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    try {
      for await (const [, feed] of this.#group.told({ all: true }, this.#link.ending, 'any')) {
        if (feed.length === 0) await this.#upkeep();
      }
    } catch (failure) {
      await (/** @type {HhsError} */ (failure).code === 'Dropped' ? this.turnOff().catch(console.warn) : this.#upkeep());
    }
    this.#isFollowing = false;
  }

  // A hidden page reports nothing as seen, so the user is notified. Another tab may have turned notifications on or off.
  async #upkeep() {
    if (document.hidden || this.#obstacle || Notification.permission !== 'granted') return;
    await this.#inTurn(async () => {
      const registration = await this.#registration();
      if (!registration) return;
      this.#follow();
      await closeNotifications(registration);
      await this.#settle();
    }).catch(failure => this.#link.ending.aborted || console.warn(failure));
  }
}

/** @param {ServiceWorkerRegistration | undefined} registration */
async function unregister(registration) {
  if (!registration) return;
  const subscription = await subscriptionOf(registration);
  await closeNotifications(registration);
  await Promise.all([subscription?.unsubscribe().catch(console.warn), registration.unregister()]);
}

/** @param {ServiceWorkerRegistration | undefined} registration */
const subscriptionOf = async registration => await registration?.pushManager.getSubscription().catch(() => null) ?? null;

/** @param {ServiceWorkerRegistration} registration */
async function closeNotifications(registration) {
  for (const shown of await registration.getNotifications().catch(() => [])) shown.close();
}

/**
 * A browser that cannot reach its push service may never answer.
 * @template T
 * @param {number} ms
 * @param {Promise<T>} work
 * @returns {Promise<T>}
 */
function within(ms, work) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('there was no answer in time')), ms);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

const hasPushApi = () => 'PushManager' in globalThis && 'Notification' in globalThis && 'serviceWorker' in navigator;

/** @param {string} store */
const folderOf = store => `hhs-push/${segmentOf(store)}/`;

/**
 * A scope must not have an escaped slash.
 * @param {string} text
 */
const segmentOf = text => text.replace(/[^\w-]/g, letter => `~${letter.charCodeAt(0)}~`);

/** @param {ArrayBuffer | null} bytes */
const toBase64 = bytes => btoa(String.fromCharCode(...new Uint8Array(bytes ?? new ArrayBuffer(0))));

/** @param {string} text */
const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));
