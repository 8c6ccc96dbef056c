// What several editors are made of.
import { h, short, textOf } from '../dom.js';

/** A field with a button, for something new. `add` gets a list: each line that is pasted is an item. */
export function adder(label, add, button = 'Add') {
  const field = h('input', { 'aria-label': label, placeholder: label, autocomplete: 'off' });
  const take = text => {
    const lines = text.split(/[\r\n]+/).filter(one => one.trim() !== '');
    if (lines.length > 0) add(lines);
    field.value = '';
    field.focus();
  };
  field.addEventListener('paste', event => {
    const pasted = event.clipboardData.getData('text');
    if (!/[\r\n]/.test(pasted.trim())) return;
    event.preventDefault();
    take(field.value.slice(0, field.selectionStart) + pasted + field.value.slice(field.selectionEnd));
  });
  return h('form', {
    class: 'adder',
    onsubmit: event => {
      event.preventDefault();
      take(field.value);
    },
  }, field, h('button', {}, button));
}

/** Writes each of some lines, in their order. */
export const each = (attempt, write) => lines => attempt(() => Promise.all(lines.map(one => write(one))));

/**
 * A field that writes when you leave it or press Enter. What you are typing is not replaced by what others write.
 * `write` gets the text, and the version that the field showed: a text that came meanwhile is not overwritten, and both writers are asked.
 */
export function line(label, write) {
  const field = h('textarea', { 'aria-label': label, class: 'line', rows: 1, spellcheck: 'false' });
  let shown = '', version, latest = [''];   // `shown` is as the field has it, which takes carriage returns out
  const isTyping = () => field.value !== shown;

  function show(text, at) {
    latest = [text, at];
    if (isTyping() && text !== shown) return;
    if (text !== shown) {
      field.value = text;
      shown = field.value;
    }
    version = at;
  }

  function finish() {
    if (!isTyping()) return show(...latest);
    shown = field.value;
    latest = [shown, version];
    write(shown, version);
  }

  field.addEventListener('change', finish);
  field.addEventListener('blur', finish);
  field.addEventListener('keydown', event => {
    if (event.isComposing || !['Enter', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    if (event.key === 'Escape') field.value = shown;
    finish();
  });
  return { node: field, show, isTyping };
}

/**
 * Children of an element that stay the same elements as long as their keys are there, so the focus and a finger stay on what they mean.
 * Answers a function that shows pairs of key and value. A child in which somebody is typing stays, also without its key.
 */
export function keyed(parent, make) {
  const known = new Map(), fixed = parent.lastChild;
  return (items, version) => {
    const keys = new Set(items.map(([key]) => key)), focused = document.activeElement;
    let lostAt = -1;
    for (const [key, row] of known) {
      if (keys.has(key) || row.isTyping?.()) continue;
      if (row.node.contains(focused)) lostAt = [...parent.children].indexOf(row.node);
      known.delete(key);
      row.node.remove();
    }
    const stays = new Set([...known].filter(([key]) => !keys.has(key)).map(([, row]) => row.node));
    let at = fixed ? fixed.nextSibling : parent.firstChild;
    for (const [key, value] of items) {
      if (!known.has(key)) known.set(key, make(key));
      const row = known.get(key);
      row.show(value, version);
      while (stays.has(at)) at = at.nextSibling;
      if (row.node !== at) parent.insertBefore(row.node, at);
      else at = at.nextSibling;
    }
    // The row, and not its button: a key that is held would go on to remove that one.
    if (lostAt >= 0) rest(parent.children[lostAt] ?? parent.lastElementChild);
    else if (parent.contains(focused) && document.activeElement !== focused) focused.focus();   // its row has moved
  };
}

/** Puts the focus on something that is no control, from where the Tab key goes on. */
export function rest(element) {
  element?.setAttribute('tabindex', -1);
  element?.focus({ preventScroll: true });
}

/** A list of rows by their keys. */
export function rows(make, empty) {
  const list = h('ul', { class: 'rows', role: 'list' }), show = keyed(list, make);
  const nothing = h('p', { class: 'empty' }, empty);
  return {
    node: h('div', {}, list, nothing),
    show(items, version) {
      show(items, version);
      nothing.hidden = items.length > 0;
    },
  };
}

/** A row that only shows a value, with buttons. */
export function plainRow(...buttons) {
  const text = h('span', { class: 'value' });
  return {
    node: h('li', {}, text, ...buttons),
    show(value) {
      text.textContent = textOf(value);
      for (const one of buttons) nameAfter(one, text.textContent);
    },
  };
}

/** Check boxes under a legend. `show` takes pairs of a key and `{ label, isChecked, isDisabled, change }`. */
export function choices(legend) {
  const node = h('fieldset', { class: 'people' }, h('legend', {}, legend));
  return {
    node,
    show: keyed(node, () => {
      const box = h('input', { type: 'checkbox' }), text = h('span');
      return {
        node: h('label', {}, box, text),
        show({ label, isChecked, isDisabled, change }) {
          [text.textContent, box.checked, box.disabled] = [label, isChecked, isDisabled];
          box.onchange = () => change(box.checked);
        },
      };
    }),
  };
}

export const button = (label, title, press) => h('button', { type: 'button', class: 'small', 'aria-label': title, title, onclick: press }, label);

/** A button that moves or removes its row. The second click of a double one is left out: another row is there by then. */
export const rowButton = (label, title, press) => button(label, title, event => event.detail > 1 || press());

/** Tells a screen reader which row a control is of. */
export const nameAfter = (control, text) => control.setAttribute('aria-label', `${control.title}: ${short(text)}`);
