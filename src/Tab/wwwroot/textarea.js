// A textarea in which several people write one text. Types: textarea.d.ts.

import { Binding } from './binding.js';
import { HhsError } from './link.js';
import { applied, composed, difference, moved, movedOver, touch } from './splices.js';
import { CursorLayer } from './textarea-cursors.js';
import { undoOf } from './undo.js';

/** Shows a text in a textarea, and writes what is typed there. Answers a function that ends it. */
export function bindText(text, area, options = {}) {
  if (area?.localName !== 'textarea') throw new HhsError('InvalidOperation', 'bindText needs a textarea');
  if (bound.has(area)) throw new HhsError('InvalidOperation', 'this textarea is bound already: first call the function that bindText has answered');
  const editor = new AreaEditor(text, area, options);
  return () => editor.stop();
}

const bound = new WeakSet();

// A textarea turns each \r into \n. So it is shown the text without them, and they stay in the text.
class AreaEditor {
  #area;
  #binding;
  #object;
  #layer;
  #ending = new AbortController();
  #wasReadOnly;           // by the page's own wish
  #text = null;           // what the textarea shows, with its \r; null until it has come
  #typed = [];            // splices from the binding's base text to #text
  #people = [];           // in #text
  #isComposing = false;
  #hadFocus = false;
  #isUndoing = false;

  constructor(object, area, options) {
    this.#binding = new Binding(object, this, options);
    [this.#object, this.#area, this.#wasReadOnly, this.#layer] = [object, area, area.readOnly, new CursorLayer(area)];
    bound.add(area);
    area.readOnly = true;
    const on = (target, event, handle) => target.addEventListener(event, handle, { signal: this.#ending.signal });
    on(area, 'input', () => this.#read());
    on(area, 'compositionstart', () => { this.#isComposing = true; });
    on(area, 'compositionend', () => this.#endComposing());
    on(area, 'focus', () => this.#binding.moved());
    on(area, 'blur', () => this.#leave());
    on(area, 'keydown', event => this.#undoBy(event, directionOf(event)));
    on(area, 'beforeinput', event => this.#undoBy(event, { historyUndo: 'undo', historyRedo: 'redo' }[event.inputType]));
    for (const target of [area, area.ownerDocument]) on(target, 'selectionchange', () => this.#hasFocus && this.#binding.moved());
  }

  stop() {
    const stopped = this.#binding.stop();
    if (this.#ending.signal.aborted) return stopped;
    this.#ending.abort();
    this.#layer.show('', []);
    this.#area.readOnly = this.#wasReadOnly;
    bound.delete(this.#area);
    return stopped;
  }

  begin(text) {
    undoOf(this.#object);   // steps count from here on
    this.#area.value = visible(this.#text = text);
  }

  take() {
    this.#read();
    const typed = this.#typed;
    this.#typed = [];
    return typed;
  }

  show(splices) {
    this.#read();
    if (this.#isComposing || touch(splices, this.#typed)) return false;
    const changes = movedOver(splices, this.#typed);
    this.#typed = movedOver(this.#typed, splices);
    const { selectionDirection, scrollTop, scrollLeft } = this.#area;
    const [start, end] = this.#isUndoing ? placeOf(changes) : movedRange(this.#range(), changes);
    this.#change(applied(this.#text, changes), changes);
    this.#area.value = visible(this.#text);
    this.#area.setSelectionRange(toVisible(this.#text, start), toVisible(this.#text, end), selectionDirection);
    Object.assign(this.#area, { scrollTop, scrollLeft });
    this.#draw();
    return true;
  }

  isComposing() { return this.#isComposing; }

  // Also just after it has lost the focus: the last letters are written then.
  selection() {
    if (!(this.#hadFocus ||= this.#hasFocus)) return null;
    const [start, end] = this.#range();
    return this.#area.selectionDirection === 'backward' ? { anchor: end, head: start } : { anchor: start, head: end };
  }

  showCursors(people) {
    this.#people = people.map(person => movedPerson(person, this.#typed));
    this.#draw();
  }

  setReadOnly(isReadOnly) { this.#area.readOnly = isReadOnly || this.#wasReadOnly; }

  get #hasFocus() { return this.#area.getRootNode().activeElement === this.#area; }

  #range() { return [this.#area.selectionStart, this.#area.selectionEnd].map(index => toText(this.#text, index)); }

  // Also before others' changes are shown: a script that sets the value sends no event.
  #read() {
    if (this.#text === null) return;
    const before = visible(this.#text), { value, selectionEnd } = this.#area;
    if (value === before) return;
    const { index, removed, inserted } = difference(before, value, selectionEnd);
    const from = toText(this.#text, index), splice = { index: from, removed: toText(this.#text, index + removed) - from, inserted };
    this.#change(applied(this.#text, [splice]), [splice]);
    this.#typed = composed(this.#typed, splice, this.#text);
    this.#binding.typed();
    this.#draw();
  }

  #change(text, splices) {
    this.#text = text;
    this.#people = this.#people.map(person => movedPerson(person, splices));
  }

  #draw() {
    const shown = this.#people.map(person => ({ ...person, anchor: toVisible(this.#text, person.anchor), head: toVisible(this.#text, person.head) }));
    this.#layer.show(this.#area.value, shown);
  }

  #endComposing() {
    this.#isComposing = false;
    this.#read();
  }

  #leave() {
    this.#endComposing();
    this.#binding.flush();
  }

  // The browser's own undo forgets everything when a page sets the value, and would take back what others wrote.
  #undoBy(event, direction) {
    if (!direction || event.defaultPrevented || this.#isComposing) return;
    event.preventDefault();
    if (this.#area.readOnly) return;
    const undo = async () => { this.#isUndoing = await undoOf(this.#object)[direction]().catch(reportError); };
    this.#binding.between(undo).then(() => { this.#isUndoing = false; });
  }
}

// By the key's place, where the layout has no Latin letters.
function directionOf({ key = '', code = '', ctrlKey, metaKey, shiftKey, altKey }) {
  if (ctrlKey === metaKey || altKey) return null;
  const letter = /^[\x20-\x7e]$/.test(key) ? key.toLowerCase() : code.replace('Key', '').toLowerCase();
  if (letter === 'z') return shiftKey ? 'redo' : 'undo';
  return letter === 'y' && ctrlKey && !shiftKey ? 'redo' : null;
}

// What others type at either end of a selection stays outside it.
function movedRange([start, end], splices) {
  const last = moved(end, splices);
  return [Math.min(moved(start, splices, start < end), last), last];
}

function movedPerson(person, splices) {
  const { anchor, head } = person, [start, end] = movedRange([Math.min(anchor, head), Math.max(anchor, head)], splices);
  return { ...person, ...(anchor <= head ? { anchor: start, head: end } : { anchor: end, head: start }) };
}

// The caret after an undo: behind what it has changed.
function placeOf(splices) {
  const { index, removed } = splices.at(-1), end = moved(index + removed, splices, true);
  return [end, end];
}

const visible = text => text.replaceAll('\r', '');

const toVisible = (text, index) => visible(text.slice(0, index)).length;

// Before a \r that stands there: what is typed at the end of a line does not part \r from \n.
function toText(text, index) {
  for (let at = text.indexOf('\r'); at >= 0 && at < index; at = text.indexOf('\r', at + 1)) index++;
  return index;
}
