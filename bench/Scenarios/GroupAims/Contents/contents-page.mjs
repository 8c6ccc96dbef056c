// The measured page of ContentsScenario.cs. ContentsApp.cs and TypingApps.cs do the same in apps, and have the comments.

const Words = 'some words ';
const Day = 24 * 60 * 60 * 1000;

/**
 * Returns a function for each WorkKind, which prepares the work and returns the part to measure.
 * @param {string} relay
 * @param {string} rules
 * @returns {Record<string, (size: number, writes: number) => Promise<() => Promise<void>>>}
 */
export function worksOf(relay, rules) {
  const member = new Member(relay, rules);
  let started;
  const typing = () => started ??= startTyping(relay, rules);
  return {
    Type: async (length, letters) => (await typing()).type(false, length, letters),
    TypePrivately: async (length, letters) => (await typing()).type(true, length, letters),
    Return: async (edits, letters) => (await typing()).return(edits, letters),
    Book: (items, writes) => member.book(items, writes),
    Import: rows => member.import(false, rows),
    ImportPlainly: rows => member.import(true, rows),
    History: (items, writes) => member.history(items, writes),
    Resume: (items, writes) => member.resume(items, writes),
  };
}

/** The peer of all works but typing. */
class Member {
  #peer;
  #imports = 0;
  #booked = new Map();
  #positions = new Map();

  /**
   * @param {string} relay
   * @param {string} rules
   */
  constructor(relay, rules) { Object.assign(this, { relay, rules }); }

  async book(items, writes) {
    if (!this.#booked.has(items)) {
      const house = await (this.#peer ?? await this.#restart('bookings')).group(`house ${items}`, { rules: this.rules });
      await fill(house, 'Bookings', items, bookingOf);
      this.#booked.set(items, house);
    }
    const house = this.#booked.get(items);
    return async () => {
      for (let i = 0; i < writes; i++) {
        const number = Math.floor(Math.random() * items);
        const { entry } = await house.transact({ do: [['Bookings', 'put', keyOf(number), bookingOf(number)]] });
        check(await house.whenFinal(entry), 'a booking was rolled back');
      }
    };
  }

  // A page has no call that imports a file, so it writes the rows in the fastest way that each kind of map has.
  async import(isPlain, rows) {
    const peer = await this.#restart(`import-${this.#imports++}`);
    if (!isPlain) {
      const house = await peer.group('house', { rules: this.rules });
      return () => fill(house, 'Expenses', rows, expenseOf);
    }
    const expenses = await peer.map('expenses');
    return async () => { await Promise.all(Array.from({ length: rows }, (_, number) => expenses.add(expenseOf(number)))); };
  }

  async history(items, writes) {
    const house = await this.#reopen(items, writes);
    return async () => check((await house.map('Expenses').history(keyOf(0))).length >= Math.min(writes, 100), 'writes are missing');
  }

  async resume(items, writes) {
    const house = await this.#reopen(items, writes);
    return async () => {
      for await (const write of house.feed({ after: this.#positions.get(items) })) return check(!write.isGap, 'the feed has a gap');
    };
  }

  async #reopen(items, writes) {
    const open = async (...peers) => (await this.#restart(`past-${items}`, peers)).group('house', { rules: this.rules });
    if (!this.#positions.has(items)) this.#positions.set(items, await writePast(await open(this.relay), items, writes));
    const house = await open();
    await house.map('Expenses').get(keyOf(0));
    return house;
  }

  async #restart(store, peers = []) {
    await this.#peer?.close();
    return this.#peer = await globalThis.hhs.open({ store, peers });
  }
}

async function writePast(house, items, writes) {
  const expenses = house.map('Expenses');
  await fill(house, 'Expenses', items, expenseOf);
  await house.forget();
  for (let i = 1; i <= writes; i++) await expenses.put(keyOf(0), expenseOf(i));
  await whenSealed(house);
  await house.invite({ right: 'write' });
  await house.closeLink((await house.links())[0].link);
  return (await expenses.history(keyOf(0)))[1].position;
}

async function fill(house, map, items, itemOf) {
  const puts = Array.from({ length: items }, (_, number) => [map, 'put', keyOf(number), itemOf(number)]);
  while (puts.length > 0) await house.transact({ do: puts.splice(0, 500) });
  await whenSealed(house);
}

async function whenSealed(house) {
  for await (const { unsealed } of house.watchStatus()) if (unsealed === 0) return;
}

function check(holds, failure) {
  if (!holds) throw new Error(failure);
}

const keyOf = number => `V${number}`;

const bookingOf = number => ({ by: `member ${Math.floor(number / 3)}`, start: new Date(Date.now() + (1 + Math.random()) * Day).toISOString() });

const expenseOf = number => ({
  date: new Date(Date.UTC(2024, 0, 1 + number % 1000)).toISOString().slice(0, 10),
  category: `Category ${number % 7}`, text: `Invoice ${number}`, amount: (100 + number) / 100, paidBy: `A${number % 30}`,
});

/** An editor that knows only its version and its length. */
class Editor {
  version = [];
  length = 0;

  /** @param {import('/hhs.js').ReplicatedText} text */
  constructor(text) { this.text = text; }

  /** @param {{ index: number, removed: number, inserted: string }[]} typed */
  async edit(...typed) {
    const { version, splices } = await this.text.edit({ at: this.version, splices: typed });
    this.#take(version, [...typed, ...splices]);
  }

  /** @param {number} length */
  async show(length) {
    if (this.length === length) return;
    for await (const { version, splices } of this.text.changes({ since: this.version })) {
      this.#take(version, splices);
      if (this.length === length) return;
    }
  }

  #take(version, splices) {
    this.version = version;
    for (const { removed, inserted } of splices) this.length += inserted.length - removed;
  }
}

/**
 * @param {Editor} typist
 * @param {number} letters
 * @param {Editor} [watcher]
 */
async function type(typist, letters, watcher) {
  for (let i = 0, at = typist.length >> 1; i < letters; i++) {
    await typist.edit({ index: at + i, removed: 0, inserted: 'b' });
    await watcher?.show(typist.length);
  }
}

/**
 * Starts the peers of Ann and Bob.
 * @param {string} relay
 * @param {string} rules
 */
async function startTyping(relay, rules) {
  const [annsPeer, bobsPeer] = await Promise.all(['ann', 'bob'].map(store => globalThis.hhs.open({ store, peers: [relay] })));
  const ofAnn = await annsPeer.group('house', { rules, sealer: relay });
  const ofBob = await bobsPeer.group('house', { invitation: await ofAnn.invite({ right: 'write' }) });
  let texts = 0;

  async function open(isPrivate, length) {
    const key = `text ${texts++}`;
    if (!isPrivate) await ofAnn.map('Agenda').put(key, { notes: '' });
    const ann = isPrivate ? await annsPeer.text(key, { private: true }) : ofAnn.map('Agenda').text(key, 'notes');
    await ann.insert(0, 'a'.repeat(length));
    await whenSealed(ofAnn);
    const bob = isPrivate ? await (await bobsPeer.join(await ann.invite({ right: 'write' }))).whenHere() : ofBob.map('Agenda').text(key, 'notes');
    const editors = [new Editor(ann), new Editor(bob)];
    await Promise.all(editors.map(editor => editor.show(length)));
    return editors;
  }

  return {
    async type(isPrivate, length, letters) {
      const [ann, bob] = await open(isPrivate, length);
      return () => type(bob, letters, ann);
    },

    async return(edits, letters) {
      const [ann, bob] = await open(false, 1000);
      await annsPeer.goOnline(false);
      for (let edit = 0, at = 0; edit < edits; edit++, at += Words.length) {
        if (edit % 20 === 0) at = 2 + Math.floor(Math.random() * (ann.length - 2));
        const removed = edit % 3 === 2 ? 2 : 0;
        await ann.edit({ index: at -= removed, removed, inserted: Words });
      }
      const length = ann.length + letters;
      await type(bob, letters);
      await whenSealed(ofBob);
      return async () => {
        await annsPeer.goOnline(true);
        await ann.show(length);
      };
    },
  };
}
