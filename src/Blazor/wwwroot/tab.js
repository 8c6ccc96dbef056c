import { untilUserReturns } from './after-sign-out.js';
import { StoreLock } from './store-lock.js';
import { watchUse } from './use.js';

/** @type {Map<string, Tab>} The started peers of this page, by the names of their stores. */
const started = new Map();

const SecondPeer = 'another HhsPeer of this page uses it. A singleton service gets a peer of its own, so register such a service with AddScoped. '
  + 'Otherwise dispose of the other peer, or choose another folder';

/** The events, messages and lock of one peer. The names of the events are those of TabEvent.cs, and the peer makes all decisions. */
export class Tab {
  #name;
  #stopping = new AbortController();
  /** @type {BroadcastChannel | undefined} */
  #channel;
  /** @type {(event: string) => void} */
  #onEvent = () => {};

  /** @param {string} name */
  constructor(name) {
    this.#name = name;
    this.lock = new StoreLock(name, event => this.#onEvent(event));
  }

  /** @param {(event: string) => void} onEvent */
  async start(onEvent) {
    const { signal } = this.#stopping;
    if (!navigator.locks) throw new DOMException('this page has no Web Locks', 'NotSupportedError');
    await navigator.locks.query();   // throws if the browser blocks this site's data
    await untilUserReturns(signal);
    if (signal.aborted) return;
    // Both peers would take each click as their own, and pull the store away from each other.
    if ((started.get(this.#name) ?? this) !== this) {
      throw new DOMException(SecondPeer, 'NoModificationAllowedError');
    }
    started.set(this.#name, this);
    this.#onEvent = onEvent;
    if (!this.#channel) this.#listen(signal);
  }

  /** @param {string} message */
  broadcast(message) { this.#channel?.postMessage(message); }

  stop() {
    if (started.get(this.#name) === this) started.delete(this.#name);
    this.#stopping.abort();
    this.lock.release();
    this.#channel?.close();
    this.#channel = undefined;
    this.#onEvent = () => {};   // lets .NET collect the peer
  }

  /** @param {AbortSignal} signal */
  #listen(signal) {
    this.#channel = new BroadcastChannel(this.#name);
    this.#channel.onmessage = ({ data }) => {
      if (typeof data === 'string' && data.startsWith('Other')) this.#report(data);
    };
    watchUse(() => this.#report('Used'), signal);
    document.addEventListener('visibilitychange', () => document.hidden && this.#report('Hidden'), { signal });
    addEventListener('online', () => this.#report('Online'), { signal });
  }

  /**
   * An app can dispatch an event while .NET is running, so the peer gets it afterwards.
   * @param {string} event
   */
  #report(event) { queueMicrotask(() => this.#onEvent(event)); }
}
