// The log as a graph: a lane for each peer, a column for each step, lines to what an entry was written after.
import { h, setStyle, svg } from './dom.js';
import { describe } from './describe.js';

export class Graph {
  #app;
  #lanes = h('div', { class: 'lanes', 'aria-hidden': 'true' });
  #scroller = h('div', { class: 'scroller' });
  #about;
  #ground = svg('g');
  #lines = svg('g', { class: 'lines' });
  #entries = svg('g');
  #picture = svg('svg', { role: 'group' }, this.#ground, this.#lines, this.#entries);
  #elements = new Map();   // kept as long as their entries are shown: somebody may be pointing at one
  #nodes = [];
  #current = null;

  constructor(app, place, about) {
    this.#app = app;
    this.#about = about;
    this.#scroller.append(this.#picture);
    place.append(this.#lanes, this.#scroller);
  }

  clear() {
    this.#current = null;
    this.#about.replaceChildren(h('p', { class: 'empty' }, 'Point at an entry, or go through them with the arrow keys, to see what it says.'));
  }

  draw() {
    const { log, replicas } = this.#app;
    const first = Math.max(0, log.depth - ColumnsMax), all = [...log.entries.values()].filter(entry => entry.depth >= first);
    const hasOthers = all.some(entry => !entry.by), laneCount = replicas.length + (hasOthers ? 1 : 0);
    const height = laneCount * Lane, width = (log.depth - first + 1) * Column + 2 * Margin;
    const places = this.#placesOf(all, first);
    const isAtEnd = this.#scroller.scrollLeft + this.#scroller.clientWidth >= this.#scroller.scrollWidth - Column, lines = [];
    this.#nodes = [...all].sort((a, b) => a.depth - b.depth || places.get(a.id).y - places.get(b.id).y);
    for (const entry of this.#nodes) {
      const to = places.get(entry.id), later = log.shown !== null && entry.depth > log.shown ? ' later' : '';
      for (const id of entry.after) {
        const from = places.get(id) ?? { x: 0, y: to.y }, middle = (from.x + to.x) / 2;
        lines.push(svg('path', { d: `M${from.x} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${to.x} ${to.y}`, class: later, style: { stroke: log.colourOf(entry.id) } }));
      }
      this.#place(entry, to, later);
    }
    const shown = new Set(this.#nodes.map(entry => entry.id));
    for (const [id, element] of this.#elements) if (!shown.has(id)) {
      element.remove();
      this.#elements.delete(id);
    }
    this.#lines.replaceChildren(...lines);
    this.#ground.replaceChildren(...this.#stripes(laneCount, width));
    if (log.shown !== null) {
      const x = Margin + (log.shown - first + 1) * Column;
      this.#ground.append(svg('line', { class: 'shown', x1: x, x2: x, y1: 0, y2: height }));
    }
    set(this.#picture, { width, height, 'aria-label': `History: ${log.entries.size} entries` });
    this.#lanes.replaceChildren(...replicas.map(replica => h('span', { style: { '--own': replica.colour } }, replica.name)), ...hasOthers ? [h('span', { style: { '--own': 'var(--peer-other)' } }, 'Others')] : []);
    if (isAtEnd && log.shown === null) this.#scroller.scrollLeft = this.#scroller.scrollWidth;
  }

  #placesOf(entries, first) {
    const places = new Map(), taken = new Map();
    for (const { id, by, depth } of entries) {
      const lane = by ? this.#app.replicas.indexOf(by) : this.#app.replicas.length, place = `${depth} ${lane}`, others = taken.get(place) ?? 0;
      taken.set(place, others + 1);   // several of one lane in one column only come from elsewhere
      places.set(id, { x: Margin + Column / 2 + (depth - first) * Column, y: lane * Lane + Lane / 2 + (others % 2 ? 1 : -1) * Math.ceil(others / 2) * 5 });
    }
    return places;
  }

  #stripes(count, width) { return Array.from({ length: count }, (_, i) => svg('line', { class: 'lane', x1: 0, x2: width, y1: i * Lane + Lane / 2, y2: i * Lane + Lane / 2 })); }

  #place(entry, { x, y }, later) {
    const isVoid = entry.voidAt.size > 0, isShared = this.#app.replicas.every(replica => !replica.object || entry.at.has(replica));
    if (!this.#elements.has(entry.id)) this.#elements.set(entry.id, this.#entries.appendChild(this.#make(entry)));
    const element = this.#elements.get(entry.id), kind = `entry${isShared ? '' : ' alone'}${isVoid ? ' void' : ''}${later}`;
    if (element.getAttribute('class') !== kind) set(element, { class: kind, 'aria-label': `${this.#authorOf(entry)}: ${describe(entry, this.#app)}${isVoid ? ', does not count' : ''}` });
    set(element, { transform: `translate(${x} ${y})`, tabindex: (this.#current ?? this.#nodes.at(-1).id) === entry.id ? 0 : -1 });
    setStyle(element, { '--own': entry.by?.colour ?? 'var(--peer-other)' });
  }

  #make(entry) {
    const element = svg('g', { role: 'button', 'data-id': entry.id }, svg('circle', { r: Column / 2, class: 'target' }), svg('circle', { r: 7 }), svg('path', { d: 'M-3.5-3.5 3.5 3.5M3.5-3.5-3.5 3.5' }));
    element.addEventListener('pointerenter', () => this.#tell(entry));
    element.addEventListener('focus', () => this.#tell(entry));
    element.addEventListener('click', () => this.#app.showVersion(entry.depth));
    element.addEventListener('keydown', event => this.#press(event, entry));
    return element;
  }

  #press(event, entry) {
    const at = this.#nodes.findIndex(one => one.id === entry.id);
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: this.#nodes.length - 1 }[event.key];
    if (event.key === 'Enter' || event.key === ' ') this.#app.showVersion(entry.depth);
    else if (to === undefined) return;
    event.preventDefault();
    this.#elements.get(this.#nodes[to]?.id)?.focus();
  }

  #authorOf(entry) { return entry.by?.name ?? 'Somebody else'; }

  async #tell(entry) {
    this.#current = entry.id;
    for (const [id, element] of this.#elements) element.setAttribute('tabindex', id === entry.id ? 0 : -1);
    const { replicas } = this.#app;
    const here = replicas.filter(replica => entry.at.has(replica)), missing = replicas.filter(replica => !entry.at.has(replica));
    const why = h('p', { class: 'reason' });
    this.#about.replaceChildren(
      h('p', { style: { '--own': entry.by?.colour ?? 'var(--peer-other)' } }, h('strong', {}, this.#authorOf(entry)), ` ${describe(entry, this.#app)}`),
      h('p', { class: 'at' }, missing.length === 0 ? 'Everybody here has it.' : `Only ${here.map(replica => replica.name).join(' and ')} ${here.length === 1 ? 'has' : 'have'} it so far.`), why,
      h('details', {}, h('summary', {}, 'The entry itself'), h('pre', {}, JSON.stringify({ id: entry.id, after: entry.after, payload: entry.payload }, null, 2))));
    const [judge] = entry.voidAt;
    if (!judge) return;
    const reason = judge.object.type === 'space' ? (await judge.object.explain(entry.id).catch(() => null))?.reason : 'its author had lost the right to write, and had not heard of it';
    if (this.#current === entry.id) why.textContent = `It does not count: ${this.#app.plain(reason ?? 'another came first')}.`;
  }
}

function set(element, properties) { for (const [name, value] of Object.entries(properties)) if (element.getAttribute(name) !== `${value}`) element.setAttribute(name, value); }

const Column = 30, Lane = 34, Margin = 8, ColumnsMax = 400;
