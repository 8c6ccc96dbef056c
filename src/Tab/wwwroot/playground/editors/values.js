// Counters, registers and records.
import { h, valueOf, textOf } from '../dom.js';
import { adder, button, each, line, rowButton, rows } from './parts.js';

export function counter(object, attempt) {
  const total = h('output', { class: 'total' });
  return {
    node: h('div', { class: 'counter' }, button('−', 'One less', () => attempt(() => object.add(-1))), total, button('+', 'One more', () => attempt(() => object.add(1)))),
    show: value => { total.textContent = `${value}`; },
  };
}

export function register(object, attempt) {
  const field = line('Value', (text, at) => attempt(() => text === '' ? object.clear({ at }) : object.set(valueOf(text), { at })));
  field.node.placeholder = 'Nothing is set';
  return { node: h('div', { class: 'register' }, field.node), show: (value, _, version) => field.show(value === null ? '' : textOf(value), version) };
}

export function record(object, attempt) {
  const fields = rows(name => {
    const value = line(name, (text, at) => attempt(() => object.set({ [name]: valueOf(text) }, { at })));
    return {
      node: h('li', {}, h('span', { class: 'name' }, name), value.node, rowButton('×', `Remove: ${name}`, () => attempt(() => object.remove(name)))),
      isTyping: value.isTyping,
      show: (field, version) => value.show(textOf(field.value ?? ''), version),
    };
  }, 'No fields.');
  let names = [];
  return {
    node: h('div', {}, fields.node, adder('New field', each(attempt, name => names.includes(name) || object.set({ [name]: '' })))),
    show(all, _, version) {
      names = all.map(field => field.name);   // a field that is there keeps its value
      fields.show(all.map(field => [field.name, field]), version);
    },
  };
}
