// A replicated text in CodeMirror 6. binding.js decides when the peer is called; this keeps what was typed meanwhile. Types: codemirror.d.ts.

import { Annotation, ChangeSet, EditorState, Prec, StateEffect, StateField, Text, Transaction } from '@codemirror/state';
import { ViewPlugin } from '@codemirror/view';
import { Binding } from './binding.js';
import { cursorLayer, cursorsMoved } from './codemirror-cursors.js';
import { difference } from './splices.js';

/** The extension that makes an editor show and edit a text. */
export function hhsText(text, options) {
  const isLocked = StateField.define({
    create: () => true,
    update: (was, { effects }) => effects.findLast(effect => effect.is(lock))?.value ?? was,
    // It adds nothing while it is open, so the app's own readOnly holds.
    provide: field => Prec.highest(EditorState.readOnly.computeN([field], state => state.field(field) ? [true] : [])),
  });
  const eventObservers = {
    blur() { this.binding.flush(); },
    compositionend() { queueMicrotask(() => this.binding.typed()); },   // CodeMirror hears of it after its plugins
  };
  const plugin = ViewPlugin.define(view => new BoundEditor(view, isLocked, text, options), { eventObservers });
  return [isLocked, plugin, cursorLayer(view => view.plugin(plugin)?.people ?? [])];
}

const lock = StateEffect.define();

/** Marks the transactions that show what is in the text already. Its value is the BoundEditor that made them. */
const shownBy = Annotation.define();

/** The editor as binding.js sees it. */
class BoundEditor {
  /** The others' cursors, in what the editor shows. */
  people = [];
  #view;
  #isLocked;
  #doc;     // what the editor shows; when it is given to another text, the view has that one's already
  #typed;   // leads from the binding's base text to that
  #isOver = false;

  constructor(view, isLocked, text, options) {
    this.#view = view;
    this.#isLocked = isLocked;
    this.#doc = view.state.doc;
    this.#typed = ChangeSet.empty(this.#doc.length);
    // A state that an app has kept and shows again is open, but its text is old.
    queueMicrotask(() => this.setReadOnly(true));
    this.binding = new Binding(text, this, options);
  }

  update({ state, transactions, selectionSet, focusChanged }) {
    this.#doc = state.doc;
    for (const transaction of transactions.filter(one => one.docChanged)) {
      const isTyped = transaction.annotation(shownBy) !== this;
      this.people = moved(this.people, transaction.changes, isTyped ? Before : Behind);
      if (!isTyped) continue;
      this.#typed = this.#typed.compose(transaction.changes);
      this.binding.typed();
    }
    if (selectionSet || focusChanged) this.binding.moved();
  }

  destroy() {
    this.#isOver = true;
    this.binding.stop();
  }

  begin(text) {
    // Equal ends stay, and with them the cursor and Ctrl+Z of a state that the app has kept.
    const old = this.#doc.toString();
    this.#typed = ChangeSet.empty(text.length);
    this.#apply(changesOf([difference(old, text)], old.length));
  }

  take() {
    const doc = this.#doc, splices = [];
    this.#typed.iterChangedRanges((fromA, toA, fromB, toB) => {
      // One emoji in the place of another can be a change of its second half alone, which a text refuses.
      const before = /[\ud800-\udbff]/.test(doc.sliceString(fromB - 1, fromB)) ? 1 : 0;
      const after = /[\udc00-\udfff]/.test(doc.sliceString(toB, toB + 1)) ? 1 : 0;
      splices.push({ index: fromA - before, removed: before + toA - fromA + after, inserted: doc.sliceString(fromB - before, toB + after) });
    });
    this.#typed = ChangeSet.empty(doc.length);
    return splices;
  }

  show(splices) {
    if (this.isComposing()) return false;
    // Both ways lead to one text. At one place what was typed here comes first, so it stays with the letters before it.
    const theirs = changesOf(splices, this.#typed.length), typed = this.#typed;
    this.#typed = typed.map(theirs, true);
    this.#apply(theirs.map(typed));
    return true;
  }

  // Not compositionStarted: keyboards of Android start one wherever the cursor rests on a word.
  isComposing() { return this.#view.composing; }

  selection() {
    const { anchor, head } = this.#view.state.selection.main;
    return this.#view.hasFocus ? { anchor, head } : null;
  }

  showCursors(people) {
    this.people = moved(people, this.#typed, Before);
    this.#dispatch({ effects: cursorsMoved.of(null) });
  }

  setReadOnly(flag) {
    if (this.#view.state.field(this.#isLocked, false) !== flag) this.#dispatch({ effects: lock.of(flag) });
  }

  // Ctrl+Z passes over these changes, and no filter of the app may leave a part of them out.
  #apply(changes) {
    this.#dispatch({ changes, filter: false, annotations: [shownBy.of(this), Transaction.remote.of(true), Transaction.addToHistory.of(false)] });
  }

  #dispatch(transaction) { if (!this.#isOver) this.#view.dispatch(transaction); }
}

// Where a cursor goes when text is inserted at it. Text that comes from others is mostly typed by whoever stands there.
const Before = -1, Behind = 1;

const moved = (people, changes, side) => people.map(one => ({ ...one, anchor: changes.mapPos(one.anchor, side), head: changes.mapPos(one.head, side) }));

const changesOf = (splices, length) =>
  ChangeSet.of(splices.map(({ index, removed, inserted }) => ({ from: index, to: index + removed, insert: Text.of(inserted.split('\n')) })), length);
