// One peer of the page, and the card that shows its copy.
import { open } from '../hhs.js';
import { h } from './dom.js';
import { rest } from './editors/parts.js';
import { Trouble } from './trouble.js';

export const names = ['Alice', 'Bob', 'Carol', 'Dave', 'Erin', 'Frank'];

export class Replica {
  peer = null;
  isOnline = true;
  object = null;
  rights = null;
  tab = null;
  #app;
  #editor = null;
  #isReading = false;
  #again = false;
  #stop = null;
  #connect = null;
  #asked = [];

  constructor(name, index, app) {
    this.name = name;
    this.colour = `var(--peer-${index + 1})`;
    this.#app = app;
    this.trouble = new Trouble(this, app);
    this.body = h('div', { class: 'body' });
    this.then = h('p', { class: 'then', hidden: true }, 'As it was then, to look at');
    this.said = h('p', { class: 'said', role: 'alert' });
    this.online = h('input', { type: 'checkbox', role: 'switch', onchange: () => this.goOnline(this.online.checked) });
    this.online.checked = true;
    this.onlineText = h('span', {}, 'Connected');
    this.card = h('article', { class: 'replica', 'aria-label': name, style: { '--own': this.colour } },
      h('header', {}, h('h2', {}, name), h('label', { class: 'switch' }, this.onlineText, this.online)), this.then, this.body, this.said, this.trouble.node);
  }

  async start(onLoading) {
    this.peer = await open({ keep: false, name: this.name, onLoading });
    this.#connect = this.peer.goOnline.bind(this.peer);
    this.peer.goOnline = (isOnline = true) => this.goOnline(isOnline);   // or the page would not show what is typed in the console
  }

  colourOf(name) { return this.#app.replicas.find(replica => replica.name === name)?.colour ?? 'var(--peer-other)'; }

  /** The peers whose keys are none of these. */
  others(keyIds) { return this.#app.replicas.filter(({ peer }) => !keyIds.includes(peer.keyId)).map(({ name, peer }) => ({ name, keyId: peer.keyId, publicKey: peer.publicKey, peer })); }

  async goOnline(isOnline) {
    this.isOnline = isOnline;
    this.online.checked = isOnline;
    this.onlineText.textContent = isOnline ? 'Connected' : 'Cut off';
    for (const shown of [this.card, this.tab]) shown.classList.toggle('offline', !isOnline);
    await this.#connect(isOnline);
    if (isOnline) this.#app.meet(this);
    this.#app.draw();
  }

  /** Shows an object: it comes when somebody is connected who has it. */
  async show(kind, opening) {
    this.#stop?.();
    this.#editor?.stop?.();
    const turn = Symbol();
    this.turn = turn;
    this.#asked = [kind, opening];
    this.object = this.#editor = null;
    this.trouble.clear();
    this.said.textContent = '';
    this.body.replaceChildren(h('p', { class: 'empty' }, 'Not here yet: it comes from whoever has it.'));
    const object = await opening(this).catch(failure => { if (this.turn === turn) this.said.textContent = failure.message; });
    if (!object || this.turn !== turn) return;
    this.object = this.peer.shown = object;
    this.#editor = kind.edit(object, what => this.attempt(what), this);
    this.body.replaceChildren(this.#editor.node);
    this.#listen(object).catch(failure => this.#say(failure, object));
    await this.read();
  }

  /** Does what somebody has asked for, and says why it cannot be done. */
  async attempt(what) {
    const { object } = this;
    this.said.textContent = '';
    try {
      await what();
    } catch (failure) {
      this.#say(failure, object);
    }
    await this.read();
  }

  /** Says what went wrong with an object, unless something else is shown by now. */
  #say(failure, object) { if (this.object === object) this.said.textContent = this.#app.plain(failure.message); }

  /** Reads the copy as it is, or as it was at the version that the page shows. */
  async read() {
    if (this.#isReading) {
      this.#again = true;
      return;
    }
    this.#isReading = true;
    do {
      this.#again = false;
      const { object } = this;
      if (object) await this.#readOnce(object).catch(failure => this.#say(failure, object));
    } while (this.#again);
    this.#isReading = false;
    this.#app.draw();
  }

  async #readOnce(object) {
    const isClosed = object.type === '';   // private, and this peer has not been let in yet
    if (isClosed && (await object.status()).type !== '') return this.show(...this.#asked);
    const now = await this.#app.log.read(this);
    const at = this.#app.log.versionOf(this), isPast = at !== null, wasThere = at?.length !== 0;
    const value = wasThere && !isClosed ? await object.all({ at: at ?? now }) : null;
    if (this.object !== object) {   // something else is shown by now
      this.#again = true;
      return;
    }
    this.then.hidden = !isPast;
    this.body.inert = isPast;
    this.body.hidden = !wasThere;
    const focused = this.card.contains(document.activeElement) ? document.activeElement : null;
    if (wasThere) await this.#editor.show(value, isPast, at ?? now);
    await this.trouble.read(object, isPast);
    if (focused?.isConnected === false && document.activeElement === document.body) rest(this.body);
  }

  async #listen(object) {
    const ending = new AbortController();
    // What changes nothing that is shown, such as a write that does not count, is in the log all the same.
    const looking = setInterval(async () => {
      if (!document.hidden && (await object.status()).entries !== this.#app.log.countOf(this)) this.read();
    }, LookEveryMs);
    this.#stop = () => {
      clearInterval(looking);
      ending.abort();
    };
    for await (const _ of object.changes({ signal: ending.signal })) this.read();
  }
}

const LookEveryMs = 700;
