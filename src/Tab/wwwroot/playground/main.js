// The playground: peers side by side that share one object.
import { byId, h } from './dom.js';
import { Graph } from './graph.js';
import { invitation, linkTo, nodes, showInvitation } from './invite.js';
import { kindOf, kinds } from './kinds.js';
import { Log } from './log.js';
import { names, Replica } from './replica.js';

class Playground {
  replicas = [];
  kind = kinds.todos;
  log = new Log(this);
  #graph = new Graph(this, byId('graph'), byId('entry'));
  #opening = null;
  #nodes = [];
  #isOpen = false;
  #isDrawing = false;

  async start() {
    const [invited, known] = [invitation(), nodes()];
    window.hhs = {};
    this.#listen();
    // Each peer takes a processor a second or two; whoever was invited, on a phone perhaps, begins with one.
    const first = invited ? ['You'] : names.slice(0, 2);
    byId('stuck').remove();
    const started = first.map((name, i) => new Replica(name, i, this)), parts = first.map(() => 0);
    const show = (i, part) => {
      parts[i] = part;
      byId('progress').value = 5 + 90 * parts.reduce((sum, one) => sum + one) / first.length;
    };
    await Promise.all(started.map(async (replica, i) => {
      await replica.start(part => show(i, part));
      show(i, 1);
      byId('loading-text').textContent = `${replica.name} is there`;
    }));
    started.forEach(replica => this.#seat(replica));
    this.#nodes = await known;
    byId('invite').hidden = this.#nodes.length === 0;
    if (invited) await this.#join(invited);
    else await this.make('todos');
    byId('loading').hidden = true;
    byId('main').hidden = false;
    this.draw();
  }

  /** Makes an object of a kind, and has all peers open it. */
  async make(name) {
    const [first, ...others] = this.replicas;
    const opening = await kinds[name].make(first, others);
    await this.#show(name, opening);
  }

  async #join({ link, told }) {
    byId('loading-text').textContent = 'Looking for what you are invited to';
    const opening = async ({ peer }) => {
      const joined = await (await peer.join(link, 'shown')).whenHere();
      return kindOf(joined, told) === 'todos' ? peer.map('shown') : joined;
    };
    const { peer } = this.replicas[0], stop = peer.onPeers(async () => {
      const trouble = (await peer.peers()).find(one => one.trouble)?.trouble;
      if (trouble) byId('loading-text').textContent = `Nobody lets you in yet, and the page goes on trying: ${trouble}`;
    });
    const object = await opening(this.replicas[0]);
    stop();
    const kind = kindOf(object, told);
    if (!kind) throw new Error(`the invitation is to an object of the type “${object.type}”, which this page cannot show`);
    await this.#show(kind, opening);
  }

  async #show(name, opening) {
    this.kind = kinds[name];
    this.#opening = opening;
    this.log.clear();
    document.body.dataset.equal = false;   // until it is drawn
    this.#graph.clear();
    byId('kind').value = name;
    byId('hint').replaceChildren(h('strong', {}, accessOf(this.kind)), ` ${this.kind.hint}`);
    // Whoever is cut off has it later.
    const shown = this.replicas.map(replica => replica.show(this.kind, opening));
    await Promise.race([shown[0], Promise.all(shown)]);
    byId('example').textContent = `await hhs.${this.replicas.at(-1).name.toLowerCase()}.shown.${this.kind.example}`;
    this.draw();
  }

  /** What the library says, for people: peers have names here, and keys everywhere else. */
  plain(text) {
    for (const { name, peer } of this.replicas) text = text.replaceAll(peer.keyId, name);
    return text.replace(/^(?:condition \d+ does not hold: )?seats absent (\d+)[^;]*; seen: \d+: (.*)$/, 'seat $1 went to $2');
  }

  /** Connects a peer with all others that are connected. */
  meet(replica) {
    for (const other of this.replicas) if (other !== replica && other.isOnline && replica.isOnline) replica.peer.meet(other.peer);
  }

  async add() {
    const name = names.find(one => !this.replicas.some(replica => replica.name === one));
    const replica = new Replica(name, this.replicas.length, this);
    await replica.start();
    this.#seat(replica);
    await this.#connect(replica);
    await this.kind.welcome?.([replica]);
    replica.show(this.kind, this.#opening);
    for (const other of this.replicas) if (other !== replica) other.read();   // there is somebody new to be let in
    this.choose(replica);
  }

  /** On a narrow screen one peer is shown at a time. */
  choose(chosen) {
    for (const replica of this.replicas) {
      replica.card.classList.toggle('chosen', replica === chosen);
      replica.tab.setAttribute('aria-pressed', replica === chosen);
    }
  }

  async showVersion(depth) {
    this.log.shown = depth === null || depth >= this.log.depth ? null : depth;
    this.draw();
    await Promise.all(this.replicas.map(replica => replica.read()));
  }

  /** Draws history and versions, once for all that has happened since the last time. */
  draw() {
    if (this.#isDrawing) return;
    this.#isDrawing = true;
    requestAnimationFrame(() => {
      this.#isDrawing = false;
      this.#draw();
    });
  }

  #draw() {
    const { log } = this, slider = byId('version');
    if (log.entries.size === 0) return;
    this.#graph.draw();
    slider.max = log.depth;
    slider.value = log.shown ?? log.depth;
    byId('version-text').textContent = log.shown === null ? 'now' : `${log.shown + 1} of ${log.depth + 1}`;
    byId('now').hidden = log.shown === null;
    const lacks = this.replicas.map(replica => ({ replica, count: log.entries.size - log.countOf(replica) })).filter(({ count }) => count > 0);
    const standing = lacks.length === 0 ? log.entries.size === 1 ? 'All have the same entry' : `All have the same ${log.entries.size} entries` : lacks.map(({ replica, count }) => `${replica.name} lacks ${count}`).join(', ');
    if (byId('standing').textContent !== standing) byId('standing').textContent = standing;
    document.body.dataset.equal = lacks.length === 0;
  }

  /** Nobody outside of the page is talked to before somebody is invited. */
  async #connect({ peer }) { if (this.#isOpen) for (const address of this.#nodes) await peer.connect(address); }

  async invite() {
    const [first] = this.replicas;
    if (!first.isOnline) await first.goOnline(true);
    this.#isOpen = true;
    await Promise.all(this.replicas.map(replica => this.#connect(replica)));
    await connected(first.peer);
    await first.object.whenSynced();
    showInvitation(linkTo(await first.object.invite(this.kind.isPrivate && { right: 'write' }), Object.keys(kinds).find(name => kinds[name] === this.kind)), this.kind.isPrivate);
  }

  #seat(replica) {
    this.replicas.push(replica);
    window.hhs[replica.name.toLowerCase()] = replica.peer;
    replica.tab = h('button', { type: 'button', style: { '--own': replica.colour }, onclick: () => this.choose(replica) }, replica.name);
    byId('tabs').append(replica.tab);
    byId('replicas').append(replica.card);
    byId('more').hidden = this.replicas.length >= names.length;
    this.meet(replica);
    this.choose(this.replicas[0]);
  }

  #listen() {
    addEventListener('hashchange', () => invitation() && location.reload());   // a link that is pasted where the page is open
    for (const isPrivate of [false, true]) byId('kind').append(h('optgroup', { label: isPrivate ? 'private' : 'open' },
      Object.entries(kinds).filter(([, kind]) => isPrivate === (kind.isPrivate ?? false)).map(([name, { title }]) => h('option', { value: name }, title))));
    byId('make').addEventListener('submit', event => {
      event.preventDefault();
      busy(event.submitter, () => this.make(byId('kind').value));
    });
    byId('more').addEventListener('click', ({ target }) => busy(target, () => this.add()));
    byId('invite').addEventListener('click', ({ target }) => busy(target, () => this.invite()));
    byId('version').addEventListener('input', ({ target }) => this.showVersion(+target.value));
    byId('now').addEventListener('click', () => {
      this.showVersion(null);
      byId('version').focus();
    });
    byId('copy').addEventListener('click', async ({ target }) => {
      await navigator.clipboard.writeText(byId('example').textContent);
      target.textContent = 'Copied';
      setTimeout(() => { target.textContent = 'Copy'; }, 1500);
    });
  }
}

/** Resolves when the peer has a connection that it dialled; fails when nobody answers. */
function connected(peer) {
  return new Promise((done, failed) => {
    const look = async () => {
      const all = await peer.peers();
      if (all.some(one => one.isConnected)) done();
      else if (all.every(one => one.trouble)) failed(new Error(`The page's node does not answer, so nobody can be invited: ${all[0]?.trouble}`));
      else return;
      stop();
    };
    const stop = peer.onPeers(look);
    look();
  });
}

const accessOf = ({ isPrivate }) => isPrivate ? 'Private: only members read it.' : 'Open: anybody with a link reads it.';

/** A button that is at work cannot be pressed again; what goes wrong is said below it. */
async function busy(button, what) {
  button.disabled = true;
  try {
    await what();
  } catch (failure) {
    byId('hint').textContent = failure.message;
  } finally {
    button.disabled = false;
    button.focus();
  }
}

function fail(failure) {
  byId('loading').replaceChildren(
    h('p', { class: 'failure' }, `The page cannot begin: ${failure.message}`),
    h('p', {}, 'The page needs a browser of the last two years, and a web server that has the files beside it, such as ', h('code', {}, 'hhs playground'), '. ', h('a', { href: '' }, 'Try again')));
}

new Playground().start().catch(fail);
