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

// Only input is an edit. After a form's reset, or a script that sets the value, the text is shown again.
class AreaEditor {
  #area;
  #binding;
  #object;
  #layer;
  #ending = new AbortController();
  #wasReadOnly;           // by the page's own wish
  #text = null;           // what the textarea is to show; null until it has come
  #typed = [];            // splices from the binding's base text to #text
  #people = [];           // in #text
  #selection = [0, 0];    // start, end and direction in #text, as last seen
  #isParked = false;      // the textarea gets that selection with the focus
  #isReset = false;
  #isComposing = false;
  #hadFocus = false;
  #isUndoing = false;

  constructor(object, area, options) {
    this.#binding = new Binding(object, this, options);
    [this.#object, this.#area, this.#wasReadOnly, this.#layer] = [object, area, area.readOnly, new CursorLayer(area)];
    bound.add(area);
    area.readOnly = true;
    const on = (target, event, handle, capture) => target.addEventListener(event, handle, { capture, signal: this.#ending.signal });
    const looking = setInterval(() => this.#restore(), LookMs);   // a script that sets the value sends no event
    this.#ending.signal.onabort = () => clearInterval(looking);
    for (const root of [area.getRootNode(), area.ownerDocument]) on(root, 'reset', ({ target }) => target === area.form && this.#reset(), true);
    for (const event of ['keydown', 'beforeinput', 'compositionstart']) on(area, event, () => this.#restore());
    on(area, 'input', event => isEdit(event) && !this.#isReset ? this.#read() : this.#restore());
    on(area, 'compositionstart', () => { this.#isComposing = true; });
    on(area, 'compositionend', () => this.#endComposing());
    on(area, 'focus', () => this.#enter());
    on(area, 'blur', () => this.#leave());
    on(area, 'keydown', event => this.#undoBy(event, directionOf(event)));
    on(area, 'beforeinput', event => this.#undoBy(event, { historyUndo: 'undo', historyRedo: 'redo' }[event.inputType]));
    for (const target of [area, area.ownerDocument]) on(target, 'selectionchange', () => this.#hasFocus && this.#moved());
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
    this.#area.value = this.#text = text;
    this.#readSelection();
  }

  take() {
    const typed = this.#typed;
    this.#typed = [];
    return typed;
  }

  show(splices) {
    this.#restore();
    if (this.#isComposing || touch(splices, this.#typed)) return false;
    const changes = movedOver(splices, this.#typed);
    this.#typed = movedOver(this.#typed, splices);
    const [start, end, direction] = this.#readSelection();
    this.#selection = [...(this.#isUndoing ? placeOf(changes) : movedRange([start, end], changes)), direction];
    this.#change(applied(this.#text, changes), changes);
    this.#fill();
    return true;
  }

  isComposing() { return this.#isComposing; }

  // Also just after it has lost the focus: the last letters are written then.
  selection() {
    if (!(this.#hadFocus ||= this.#hasFocus)) return null;
    const [start, end, direction] = this.#readSelection();
    return direction === 'backward' ? { anchor: end, head: start } : { anchor: start, head: end };
  }

  showCursors(people) {
    this.#people = people.map(person => movedPerson(person, this.#typed));
    this.#draw();
  }

  setReadOnly(isReadOnly) { this.#area.readOnly = isReadOnly || this.#wasReadOnly; }

  get #hasFocus() { return this.#area.getRootNode().activeElement === this.#area; }

  // A new value has put the textarea's own at the end.
  #readSelection() {
    const { value, selectionStart, selectionEnd, selectionDirection } = this.#area;
    const isLost = value !== this.#text || (this.#isParked && selectionStart === value.length);
    return isLost ? this.#selection : this.#selection = [selectionStart, selectionEnd, selectionDirection];
  }

  #read() {
    const { value, selectionEnd } = this.#area;
    if (this.#text === null || value === this.#text) return;
    const splice = difference(this.#text, value, selectionEnd);
    this.#change(value, [splice]);
    this.#typed = composed(this.#typed, splice, value);
    this.#isParked = false;
    this.#readSelection();
    this.#binding.typed();
    this.#draw();
  }

  // The form is reset after its event. Scripts that fit the textarea's height then send an input event.
  #reset() {
    this.#readSelection();
    this.#isReset = true;
    setTimeout(() => this.#ending.signal.aborted || this.#restore());
  }

  #restore() {
    this.#isReset = false;
    if (this.#text === null || this.#area.value === this.#text) return;
    this.#endComposing();   // the new value has ended it, maybe without an event
    this.#fill();
  }

  // Safari before 18.4 gives the focus to a textarea whose selection is set.
  #fill() {
    const { scrollTop, scrollLeft } = this.#area;
    this.#area.value = this.#text;
    this.#isParked = !this.#hasFocus;
    if (!this.#isParked) this.#area.setSelectionRange(...this.#selection);
    Object.assign(this.#area, { scrollTop, scrollLeft });
    this.#draw();
  }

  #change(text, splices) {
    this.#text = text;
    this.#people = this.#people.map(person => movedPerson(person, splices));
  }

  #draw() { this.#layer.show(this.#text, this.#people); }

  #endComposing() {
    if (!this.#isComposing) return;
    this.#isComposing = false;
    this.#binding.typed();
  }

  #moved() {
    this.#readSelection();
    this.#binding.moved();
  }

  #enter() {
    if (this.#isParked && this.#area.value === this.#text) this.#area.setSelectionRange(...this.#readSelection());
    this.#isParked = false;
    this.#binding.moved();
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

// A browser sends a plain event when it fills a form in by itself, which replaces the whole value.
const isEdit = event => !event.isTrusted || 'inputType' in event;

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

const LookMs = 250;
