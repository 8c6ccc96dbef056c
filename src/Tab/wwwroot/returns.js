// Editors are shown a text without its carriage returns, which stay in the text. A textarea turns each into a line end, and CodeMirror draws a control sign.

import { applied } from './splices.js';

/** An editor as binding.js sees it: with the positions of the whole text. */
export class HiddenReturns {
  #editor;
  #base = '';   // the editor's base text, with its \r

  constructor(editor) { this.#editor = editor; }

  get base() { return this.#base; }

  begin(text) { this.#editor.begin(visible(this.#base = text)); }

  take() {
    const typed = this.#editor.take().map(splice => converted(splice, index => toText(this.#base, index)));
    // A \r that a script has put into the editor is shown there, so it counts as any letter.
    this.#base = applied(this.#base, typed.map(splice => ({ ...splice, inserted: splice.inserted.replaceAll('\r', ' ') })));
    return typed;
  }

  show(splices) {
    const shown = splices.map(splice => converted({ ...splice, inserted: visible(splice.inserted) }, index => toVisible(this.#base, index)))
      .filter(({ removed, inserted }) => removed > 0 || inserted);
    if (shown.length > 0 && !this.#editor.show(shown)) return false;
    this.#base = applied(this.#base, splices);
    return true;
  }

  selection() {
    const selection = this.#editor.selection();
    return selection && { anchor: toText(this.#base, selection.anchor), head: toText(this.#base, selection.head) };
  }

  showCursors(people) {
    this.#editor.showCursors(people.map(person => ({ ...person, anchor: toVisible(this.#base, person.anchor), head: toVisible(this.#base, person.head) })));
  }

  isComposing() { return this.#editor.isComposing(); }

  setReadOnly(flag) { this.#editor.setReadOnly(flag); }
}

const converted = ({ index, removed, inserted }, to) => ({ index: to(index), removed: to(index + removed) - to(index), inserted });

const visible = text => text.replaceAll('\r', '');

const toVisible = (text, index) => visible(text.slice(0, index)).length;

// Before a \r that stands there: what is typed at the end of a line does not part \r from \n.
function toText(text, index) {
  for (let at = text.indexOf('\r'); at >= 0 && at < index; at = text.indexOf('\r', at + 1)) index++;
  return index;
}
