// Other people's cursors and selections in CodeMirror. They lie over the text in a layer: elements within the text would disturb input methods.

import { EditorSelection, StateEffect } from '@codemirror/state';
import { EditorView, layer, RectangleMarker } from '@codemirror/view';

/** Has the cursors drawn again. */
export const cursorsMoved = StateEffect.define();

/** Draws the `{ name, color, anchor, head }` that `peopleIn(view)` answers. */
export const cursorLayer = peopleIn => [theme, layer({
  above: true,
  class: 'cm-hhs-cursors',
  update: ({ docChanged, viewportChanged, transactions }) =>
    docChanged || viewportChanged || transactions.some(({ effects }) => effects.some(effect => effect.is(cursorsMoved))),
  markers: view => peopleIn(view).flatMap(person => markersOf(view, person)),
})];

function markersOf(view, { name, color, anchor, head }) {
  const selected = anchor === head ? [] : RectangleMarker.forRange(view, 'cm-hhs-selection', EditorSelection.range(anchor, head));
  const isDrawn = head >= view.viewport.from && head <= view.viewport.to;
  const caret = isDrawn ? RectangleMarker.forRange(view, 'cm-hhs-caret', EditorSelection.cursor(head)) : [];
  return [...selected.map(box => new Marker(box, color, '')), ...caret.map(box => new Marker(box, color, name))];
}

/** A box in a person's colour. Strangers choose name and colour, so neither becomes a part of HTML or of a style sheet. */
class Marker {
  constructor(box, color, name) { Object.assign(this, { box, color, name }); }

  eq(other) { return this.box.eq(other.box) && this.color === other.color && this.name === other.name; }

  draw() {
    const element = this.box.draw();
    element.style.color = element.style.backgroundColor = this.color;
    if (!this.name) return element;
    const label = element.appendChild(element.ownerDocument.createElement('span'));
    label.className = this.box.top < this.box.height ? 'cm-hhs-name cm-hhs-below' : 'cm-hhs-name';   // the first line has no room above it
    label.textContent = this.name;
    return element;
  }
}

const theme = EditorView.baseTheme({
  '.cm-hhs-cursors': { pointerEvents: 'none', userSelect: 'none' },
  '.cm-hhs-selection': { opacity: 0.25 },
  '.cm-hhs-caret': { width: '2px', marginLeft: '-1px' },
  '.cm-hhs-name': {
    position: 'absolute', left: 0, bottom: '100%', maxWidth: '10em', padding: '0 3px', borderRadius: '2px', font: '11px/1.2 sans-serif',
    overflow: 'hidden', textOverflow: 'ellipsis', whiteSpace: 'nowrap', backgroundColor: 'inherit',
    // Black on light colours and white on dark ones; always white in older browsers.
    color_old: 'white', color: 'oklch(from currentColor clamp(0, (0.7 - l) * 1000, 1) 0 0)',
  },
  '.cm-hhs-below': { bottom: 'auto', top: '100%' },
});
