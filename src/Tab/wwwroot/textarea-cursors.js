// Other people's cursors over a textarea. A textarea has no elements inside, so an invisible copy of its text lies on top, and has them.

export class CursorLayer {
  #area;
  #layer = null;   // only while there is somebody to draw
  #sizes = new ResizeObserver(() => this.#place());
  #scrolled = () => this.#place();

  constructor(area) { this.#area = area; }

  /** Draws people, each { name, color, anchor, head }, in the text that the textarea shows. */
  show(text, people) {
    if (people.length === 0) return this.#remove();
    this.#layer ??= this.#add();
    const cuts = [...new Set([0, ...people.flatMap(({ anchor, head }) => [anchor, head])])].sort((a, b) => a - b);
    const firstBreak = `${text}\n`.indexOf('\n');
    const parts = cuts.flatMap((from, i) => {
      const selecting = people.find(({ anchor, head }) => Math.min(anchor, head) <= from && from < Math.max(anchor, head));
      const carets = people.filter(({ head }) => head === from).map(person => caret(person, from <= firstBreak));
      const part = text.slice(from, cuts[i + 1]);
      return [...carets, selecting ? selected(part, selecting.color) : part];
    });
    this.#layer.replaceChildren(...parts, '\u200b');   // an empty last line has a height, too
    this.#place();
  }

  #add() {
    const layer = element('div', 'hhs-cursors', {
      position: 'absolute', left: '0px', top: '0px', margin: '0', border: '0', boxSizing: 'border-box', overflow: 'hidden',
      pointerEvents: 'none', userSelect: 'none', color: 'transparent', background: 'none',
    });
    layer.inert = true;   // screen readers and the browser's search have the text already
    for (const watched of [this.#area, this.#area.ownerDocument.body]) this.#sizes.observe(watched);
    this.#area.addEventListener('scroll', this.#scrolled);
    return layer;
  }

  #remove() {
    this.#layer?.remove();
    this.#layer = null;
    this.#sizes.disconnect();
    this.#area.removeEventListener('scroll', this.#scrolled);
  }

  #place() {
    const area = this.#area, layer = this.#layer, style = getComputedStyle(area);
    if (area.nextSibling !== layer) area.after(layer);
    layer.style.display = area.clientWidth > 0 ? 'block' : 'none';
    for (const name of Copied) layer.style[name] = style[name];
    // Widths have fractions, which decide where a line breaks; clientWidth is rounded.
    const own = area.getBoundingClientRect(), scale = Math.abs(own.width - area.offsetWidth) < 1 ? 1 : own.width / area.offsetWidth;
    layer.style.width = `${own.width / scale - (area.offsetWidth - area.clientWidth)}px`;
    layer.style.height = `${area.clientHeight}px`;
    // By how far it is off, whichever ancestor it is positioned in.
    const now = layer.getBoundingClientRect();
    layer.style.left = `${parseFloat(layer.style.left) + (own.left - now.left) / scale + area.clientLeft}px`;
    layer.style.top = `${parseFloat(layer.style.top) + (own.top - now.top) / scale + area.clientTop}px`;
    layer.scrollTo({ left: area.scrollLeft, top: area.scrollTop, behavior: 'instant' });
  }
}

// Above the first line there is no room for the name.
function caret({ name, color }, isInFirstParagraph) {
  const mark = element('span', 'hhs-cursor', { position: 'relative' });
  const line = element('span', 'hhs-caret', { position: 'absolute', left: '-1px', top: '0', width: '2px', height: '1.2em', backgroundColor: color });
  const label = element('span', 'hhs-name', {
    position: 'absolute', left: '0', [isInFirstParagraph ? 'top' : 'bottom']: '100%', maxWidth: '12em', overflow: 'hidden', textOverflow: 'ellipsis',
    whiteSpace: 'nowrap', padding: '0 3px', font: '10px/12px system-ui, sans-serif', color: 'white', backgroundColor: color,
  });
  label.style.color = `oklch(from ${color} clamp(0, (0.65 - l) * 1000, 1) 0 0)`;   // black on light colours, where browsers can
  label.textContent = name;
  if (name) line.append(label);
  mark.append(line);
  return mark;
}

function selected(text, color) {
  const span = element('span', 'hhs-selection', { backgroundColor: color, opacity: 0.25 });   // Chrome 108 has no color-mix()
  span.textContent = text;
  return span;
}

// Property by property: a content security policy refuses the attribute.
function element(tag, className, style) {
  const made = Object.assign(document.createElement(tag), { className });
  Object.assign(made.style, style);
  return made;
}

// All that decides where a letter stands.
const Copied = [
  'direction', 'fontFamily', 'fontFeatureSettings', 'fontKerning', 'fontSize', 'fontStretch', 'fontStyle', 'fontVariant', 'fontWeight', 'hyphens',
  'letterSpacing', 'lineHeight', 'overflowWrap', 'paddingBottom', 'paddingLeft', 'paddingRight', 'paddingTop', 'tabSize', 'textAlign', 'textIndent',
  'textRendering', 'textTransform', 'unicodeBidi', 'whiteSpace', 'wordBreak', 'wordSpacing', 'zIndex',
];
