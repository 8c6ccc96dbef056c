// The log of the shown object, put together from all peers of the page: who wrote what, and who has it.

export class Log {
  entries = new Map();
  /** Steps from the first entry to the last. */
  depth = 0;
  /** The version that is shown, as steps from the first entry; null for now. */
  shown = null;
  #counts = new Map();
  #app;

  constructor(app) { this.#app = app; }

  clear() {
    this.entries.clear();
    this.#counts.clear();
    this.depth = 0;
    this.shown = null;
  }

  countOf(replica) { return this.#counts.get(replica) ?? 0; }

  /** Takes in what a peer has. Where later entries can make earlier ones void, all are read again. Answers the peer's version. */
  async read(replica) {
    const { object } = replica, isAnew = this.#app.kind.isJudgedAnew;
    const { frontier } = await object.status();
    let from = isAnew ? 0 : this.countOf(replica), page;
    do {
      page = await object.entries({ from });
      if (replica.object !== object) return;
      for (const told of page.entries) this.#take(told, replica);
      from += page.entries.length;
    } while (page.entries.length > 0 && from < page.total);
    this.#counts.set(replica, from);
    return frontier;
  }

  /** What a peer had at the shown version: its latest entries then. Null for now. */
  versionOf(replica) {
    if (this.shown === null) return null;
    const had = [...this.entries.values()].filter(entry => entry.depth <= this.shown && entry.at.has(replica));
    const followed = new Set(had.flatMap(entry => entry.after));
    return had.filter(entry => !followed.has(entry.id)).map(entry => entry.id);
  }

  colourOf(id) { return this.entries.get(id)?.by?.colour ?? 'var(--peer-other)'; }

  #take(told, replica) {
    let entry = this.entries.get(told.id);
    if (!entry) {
      const depth = Math.max(-1, ...told.after.map(id => this.entries.get(id)?.depth ?? 0)) + 1;
      entry = { ...told, depth, by: null, at: new Set(), voidAt: new Set() };
      this.entries.set(told.id, entry);
      this.depth = Math.max(this.depth, depth);
    }
    entry.at.add(replica);
    if (told.counts) entry.voidAt.delete(replica);
    else entry.voidAt.add(replica);
    // By a seed each peer makes the same first entry. The first peer has made it first, whichever of them is read first.
    if (told.isOwn && replica === this.#app.replicas[0]) entry.by = replica;
    entry.by ??= told.isOwn ? replica : this.#app.replicas.find(({ peer }) => told.author !== null && peer?.keyId === told.author) ?? null;
  }
}
