// What the bindings of all editors share: the version shown, when to call `edit`, retries, trouble, and cursors.
//
// The editor keeps what is typed. Its base text is what it showed at the last begin() or take(), with the splices of show() since:
//   begin(text)          shows the whole text, once
//   take()               answers the splices typed since, in the base text
//   show(splices)        shows others' changes of the base text; answers false to put them off, while composing or after typing
//   isComposing()        whether an input method composes
//   selection()          { anchor, head }, or null without the focus
//   showCursors(people)  draws [{ session, name, color, anchor, head }], in the base text
//   setReadOnly(flag)    it begins read-only
// An editor gets no \r, and its positions count none: see returns.js.

import { shownBefore } from './last-edits.js';
import { HhsError, newStamp } from './link.js';
import { NoVersion, rebase } from './rebase.js';
import { HiddenReturns } from './returns.js';
import { continueStep, StepRestMs } from './undo.js';

export class Binding {
  #text;
  #id;
  #editor;
  #onTrouble;
  #hasPresence;
  #presence = null;
  #attending;
  #ending = new AbortController();
  #turn;                 // one round at a time, so the base text stands still while the peer is asked about it
  #isDue = false;        // a round is in line, and has not begun
  #timer = null;
  #stopped = null;
  #hasFailed = false;

  #version = null;       // of the base text; null before the first answer
  #length = 0;
  #heard = null;         // the version of the latest news, until it is asked for
  #news = null;          // the latest news, with the version that its splices lead from
  #access;               // to a private text; 'none' for an open one
  #isViewer = false;     // the app's server lets this user only read
  #isReadOnly = true;
  #typing = null;        // when the first and the last key came that are not taken yet, and whether they continue an undo step
  #stepEndsAt = 0;       // a later key begins a new step; never while an input method composes
  #keys = 0;             // how often somebody has typed
  #isWriting = false;
  #wroteAt = -Infinity;  // when the last write began
  #isMoved = true;
  #areCursorsStale = false;
  #cursors = new Map();  // by session: the last cursor whose characters were here

  constructor(text, editor, { presence = true, onTrouble = trouble => console.error(trouble) } = {}) {
    if (typeof text?.whenHere !== 'function') throw new HhsError('InvalidOperation', 'an editor needs a text, as `await hhs.text(name)` answers it');
    [this.#editor, this.#hasPresence, this.#onTrouble] = [new HiddenReturns(editor), presence, onTrouble];
    const ended = new Promise(done => this.#atEnd(done));
    this.#turn = Promise.race([this.#begin(text), ended]).catch(failure => this.#fail(failure));
  }

  /** Somebody has typed, or an input method has ended. */
  typed() {
    const now = performance.now();
    this.#isMoved = true;
    this.#keys++;
    if (this.#typing) this.#typing.last = now;
    else this.#typing = { first: now, last: now, isSameStep: now < this.#stepEndsAt };
    this.#stepEndsAt = this.#editor.isComposing() ? Infinity : now + StepRestMs;
    if (this.#timer === null) this.#plan();
  }

  /** The selection has moved. */
  moved() {
    this.#isMoved = true;
    if (!this.#typing) this.#plan();
  }

  /** Writes what was typed, and shows all that is known. */
  flush() { return this.#inTurn(() => this.#sync()); }

  /** Writes what was typed, does something else to the text, such as an undo, and shows what came of it. */
  between(work) {
    const keys = this.#keys;
    return this.#inTurn(async () => {
      if (this.#keys !== keys) return;   // later letters would be written first, and the undo would take those back
      await this.#sync();
      if (!this.#isOver) await work();
      if (!this.#isOver) await this.#sync();
    });
  }

  /** Writes what was typed, and leaves the editor alone from now on. */
  stop() {
    if (this.#stopped) return this.#stopped;
    const { base } = this.#editor;
    const typed = this.#isOver || !this.#version ? [] : this.#editor.take();
    this.#ending.abort();
    const write = () => typed.length > 0 && !this.#hasFailed ? this.#edit(typed, this.#typing, base) : null;
    return this.#stopped = this.#turn.then(write).then(() => {}, failure => this.#fail(failure));
  }

  get #isOver() { return this.#ending.signal.aborted; }

  async #begin(given) {
    const text = await given.whenHere();
    if (this.#isOver) return;
    if (!text.edit) throw new HhsError('InvalidOperation', `object ${text.id} is no text, or it is private and this device is no member`);
    [this.#text, this.#id] = [text, text.id];
    if (text.isOfServer) this.#atEnd(text.onSync(({ access }) => this.#takeServerAccess(access)));
    const [{ access }, { version, splices }] = await Promise.all([text.status(), this.#edit([])]);
    if (this.#isOver) return;
    const all = splices[0]?.inserted ?? '';
    [this.#version, this.#length, this.#access] = [version, all.length, access];
    this.#editor.begin(all);
    this.#setReadOnly(this.#isViewer || !mayWrite(access) || version.length === 0);
    this.#listen().catch(failure => this.#inTurn(() => this.#sync().then(() => Promise.reject(failure))));   // what was typed may still be taken
    this.#atEnd(text.onAccess(({ access }) => this.#takeAccess(access)));
    this.#atEnd(() => clearTimeout(this.#timer));
    this.#writeWhenLeft();
    this.#writeBeforeClosing(text.place.link);
    if (this.#hasPresence) this.#join(text.presence);
  }

  async #listen() {
    const { signal } = this.#ending;
    await retried(async () => {
      let from = this.#version;
      for await (const [{ version, splices, isAnew }] of this.#text.told({ since: from }, signal)) {
        this.#news = isAnew ? null : { from, version, splices };
        this.#hear(from = version);
      }
    });
    throw new HhsError('Closed', 'the page has closed this store: open it again');
  }

  #hear(version) {
    this.#heard = version;
    this.#plan();
  }

  // A write must stand on the grant. So the editor becomes writable after the next answer.
  #takeAccess(access) {
    if (access === this.#access) return;
    this.#access = access;
    if (!mayWrite(access)) this.#setReadOnly(true);
    this.#hear(Unknown);
  }

  /** @param {'none' | 'read' | 'write'} access With 'none' the editor stays as it is, and a write reports the reason to `onTrouble`. */
  #takeServerAccess(access) {
    if (access === 'none' || this.#isViewer === (access === 'read')) return;
    this.#isViewer = access === 'read';
    if (this.#isViewer) this.#setReadOnly(true);
    else this.#hear(Unknown);
  }

  #writeWhenLeft() {
    const write = () => { if (this.#typing) this.flush(); }, options = { signal: this.#ending.signal };
    document.addEventListener('visibilitychange', write, options);
    addEventListener('pagehide', write, options);
    // Letters that are not stored yet reach others only at the next visit (last-edits.js). So the browser asks first, except on iOS.
    addEventListener('beforeunload', event => {
      if (this.#typing || this.#isWriting) {
        event.preventDefault();
        event.returnValue = true;   // for Chrome before 119
      }
      write();
    }, options);
  }

  #writeBeforeClosing({ editors }) {
    const finish = () => this.#stopped ?? this.flush();
    editors.add(finish);
    this.#atEnd(async () => {
      await null;   // stop() is still under way
      await this.#stopped;
      editors.delete(finish);
    });
  }

  #join(presence) {
    [this.#presence, this.#attending] = [presence, presence.attend()];
    this.#atEnd(this.#attending.leave);
    let others = [];
    this.#atEnd(presence.subscribe(people => {
      const before = others;
      others = people.filter(person => !person.isMe);
      if (others.length === before.length && others.every((person, i) => person === before[i])) return;   // only the own cursor has moved
      this.#areCursorsStale = true;
      this.#plan();
    }));
    this.#plan();
  }

  #plan() {
    clearTimeout(this.#timer);
    this.#timer = null;
    if (this.#isOver || this.#isDue || !this.#version) return;
    const wait = this.#untilSync();
    if (wait <= 0 || this.#isNewsDue || this.#areCursorsStale || this.#isCursorDue) {
      this.#isDue = true;
      this.#inTurn(() => this.#round());
    } else if (wait < Infinity) {
      this.#timer = setTimeout(() => this.#plan(), Math.min(wait, RestMs));   // an input method may have ended by then
    }
  }

  #untilSync() {
    const isBehind = this.#heard !== null && `${this.#heard}` !== `${this.#version}`;
    if (!this.#typing && !isBehind) return Infinity;
    const isComposing = this.#editor.isComposing();
    if (!this.#typing) return isComposing ? RestMs : 0;
    const { first, last } = this.#typing, now = performance.now();
    if (isComposing) return first + UnwrittenMsMax - now;
    // A private text gathers keys for longer, since the pauses between them tell words.
    if (this.#presence?.hasOthers && this.#access === 'none') return this.#wroteAt + gapAmong(this.#presence.people) - now;
    const isWatched = isBehind || this.#presence?.hasOthers;
    // Each write to a group is a transaction that all devices judge, so a rest alone is no reason for one.
    if (this.#text.isOfGroup) return Math.max(Math.min(last + RestMs, first + WatchedMs), this.#wroteAt + (isWatched ? GroupGapMs : UnwrittenMsMax)) - now;
    return Math.min(last + RestMs, first + (isWatched ? WatchedMs : UnwrittenMsMax)) - now;
  }

  // While something is typed, the selection is in no version: it is sent after that is written.
  get #isCursorDue() { return this.#presence !== null && this.#isMoved && !this.#typing; }

  // Other news only says when to ask again: its splices are not in the base text, or rights may have changed with it.
  get #isNewsDue() { return this.#news !== null && `${this.#news.from}` === `${this.#version}` && this.#access === 'none' && !this.#isReadOnly; }

  #showNews() {
    const { version, splices } = this.#news;
    this.#news = null;
    if (splices.length > 0 && !this.#editor.show(splices)) return;
    [this.#version, this.#length] = [version, this.#length + growthOf(splices)];
    this.#areCursorsStale = true;
  }

  async #round() {
    this.#isDue = false;
    if (this.#isNewsDue) this.#showNews();
    if (this.#untilSync() <= 0) return this.#sync();
    if (this.#isCursorDue) await this.#sendCursor(this.#takeSelection(), this.#version);
    if (this.#areCursorsStale) await this.#drawCursors();
  }

  async #sync() {
    const { base } = this.#editor;
    const typed = this.#editor.take(), selection = this.#takeSelection(), access = this.#access, typing = this.#typing;
    this.#typing = this.#heard = null;
    const { written, version, splices } = await this.#edit(typed, typing, base);
    [this.#version, this.#length] = [written, this.#length + growthOf(typed)];
    if (this.#isOver) return;
    const isShown = splices.length === 0 || this.#editor.show(splices);
    if (isShown) [this.#version, this.#length] = [version, this.#length + growthOf(splices)];
    else this.#heard = Unknown;
    if (isShown && access === this.#access) this.#setReadOnly(this.#isViewer || !mayWrite(access) || version.length === 0);
    await Promise.all([this.#sendCursor(selection, written), this.#drawCursors()]);
  }

  async #edit(typed, typing, base) {
    const splices = typed.map(({ index, removed, inserted }) => ({ index, removed, inserted: inserted.replace(/\p{Surrogate}/gu, '\ufffd') }));
    const call = { at: this.#version ?? [], length: this.#length, splices, stamp: newStamp() };
    this.#isWriting = splices.length > 0;
    if (this.#isWriting) this.#wroteAt = performance.now();
    if (this.#isWriting) continueStep(this.#text, typing?.isSameStep);
    if (this.#isWriting && this.#text.isOfGroup) shownBefore.set(call.stamp, base);
    try {
      return await this.#editOrRebase(call, base);
    } catch (failure) {
      if (this.#text.id === this.#id) throw failure;
      // The name is that of a new, empty text by now. The editor may have the last copy of the old one.
      throw new HhsError('Cleared', 'the browser has deleted the data of this site: copy the text, and open it again');
    } finally {
      this.#isWriting = false;
      shownBefore.delete(call.stamp);
    }
  }

  async #editOrRebase(call, base) {
    const edit = args => retried(() => this.#text.edit(args));
    try {
      if (call.at !== NoVersion) return await edit(call);
    } catch (failure) {
      // After a replay, the shown version is gone or lacks the grant of the new key. Any other refusal recurs in rebase().
      // A group loses its versions when another tab takes the store over.
      const mayBeReplayed = (this.#text.isOfServer || this.#text.isOfGroup) && this.#text.id === this.#id;
      if (!mayBeReplayed || !['Declined', 'InvalidOperation'].includes(failure.code)) throw failure;
    }
    const isWritten = this.#text.isOfServer && await retried(() => this.#text.ask('login.hasEdit', { stamp: call.stamp }));
    return rebase(edit, base, call.splices, call.stamp, isWritten);
  }

  #takeSelection() {
    const selection = this.#isMoved && this.#presence ? this.#editor.selection() : null;
    this.#isMoved = false;
    return selection;
  }

  // Cursors are a courtesy: trouble with them stops nobody's typing.
  async #sendCursor(selection, at) {
    if (!selection) return;
    const { anchor, head } = selection;
    // What others type right before a selection stays outside it.
    const cursorAt = index => this.#text.cursor(index, { at, stickToNext: index < Math.max(anchor, head) });
    const first = cursorAt(anchor), second = head === anchor ? first : cursorAt(head);
    const cursor = await Promise.all([first, second]).catch(() => null);
    if (!this.#isOver) this.#attending.point(cursor);
  }

  async #drawCursors() {
    this.#areCursorsStale = false;
    if (!this.#presence) return;
    const others = this.#presence.people.filter(({ isMe, value }) => !isMe && Array.isArray(value.cursor) && value.cursor.length === 2).slice(0, CursorsMax);
    // A cursor can come before its character. Until then the one before it is drawn, or it would flicker at each word.
    const choices = others.map(({ session, value }) => [value.cursor, this.#cursors.get(session) ?? value.cursor]);
    const indices = others.length === 0 ? [] : await this.#text.ask('text.indexOf', { cursors: choices.flat(2), at: this.#version }).catch(() => []);
    if (this.#isOver) return;
    this.#cursors.clear();
    this.#editor.showCursors(others.flatMap((person, i) => {
      const ends = [0, 2].map(choice => indices.slice(4 * i + choice, 4 * i + choice + 2));
      const choice = ends.findIndex(([anchor, head]) => Number.isInteger(anchor) && Number.isInteger(head));
      if (choice < 0) return [];
      this.#cursors.set(person.session, choices[i][choice]);
      return placed(person, ...ends[choice]);
    }));
  }

  #setReadOnly(isReadOnly) {
    if (isReadOnly !== this.#isReadOnly) this.#editor.setReadOnly(this.#isReadOnly = isReadOnly);
  }

  #inTurn(work) {
    return this.#turn = this.#turn.then(() => this.#isOver ? null : work()).then(() => this.#plan(), failure => this.#fail(failure));
  }

  #atEnd(end) { this.#ending.signal.addEventListener('abort', () => end(), { once: true }); }

  #fail(trouble) {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    if (!this.#isOver) {
      this.#ending.abort();
      this.#setReadOnly(true);
      if (this.#presence) this.#editor.showCursors([]);
    }
    queueMicrotask(() => this.#onTrouble(trouble));
  }
}

const mayWrite = access => access !== 'read' && access !== 'ended';

const gapAmong = people => Math.min(Math.max(GapMs, people.length * GapMsForEach), WatchedMs);

const growthOf = splices => splices.reduce((sum, { removed, inserted }) => sum + inserted.length - removed, 0);

// A full disk may have room a moment later. An edit is repeated with its stamp, so it is written once.
async function retried(work) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (failure) {
      if (attempt === AttemptsMax || !['NotStored', 'TimedOut'].includes(failure.code)) throw failure;
      await new Promise(later => setTimeout(later, attempt * RetryMs));
    }
  }
}

// Name and colour are what a stranger says.
function placed({ session, value: { name, color } }, anchor, head) {
  const isColor = typeof color === 'string' && PlainColor.test(color) && CSS.supports('color', color);
  const hue = parseInt(session.slice(0, 6), 16) % 360;
  return { session, name: typeof name === 'string' ? name : '', color: isColor ? color : `hsl(${hue} 70% 38%)`, anchor, head };
}

const PlainColor = /^(#[\da-f]+|[a-z]+|(rgba?|hsla?|hwb|(ok)?lab|(ok)?lch)\([\w\s,.%/-]+\))$/i;   // no var() and no url()
const Unknown = ['unknown'];   // news without a version

const RestMs = 300, UnwrittenMsMax = 3000;
const WatchedMs = 350;   // long enough for a word to be one entry, short enough to see each other write
const GapMs = 100, GapMsForEach = 10;   // between two writes while others look on; a crowd has more to read
const GroupGapMs = 1000;
const CursorsMax = 100;   // more are not drawn: each costs time at each key
const AttemptsMax = 5, RetryMs = 500;
