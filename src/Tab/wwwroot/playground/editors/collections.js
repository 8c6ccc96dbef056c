// To-dos, sets, lists and logs.
import { h, valueOf, textOf } from '../dom.js';
import { adder, each, line, nameAfter, plainRow, rowButton, rows } from './parts.js';

// In the order in which they were made: a key begins with the time.
let time = 0;
export const newKey = () => `${(time = Math.max(time + 1, Date.now())).toString(36)}-${crypto.getRandomValues(new Uint32Array(1))[0].toString(36)}`;

export function todos(object, attempt) {
  const list = rows(key => {
    const done = h('input', { type: 'checkbox', title: 'Done', onchange: () => attempt(() => object.update(key, { done: done.checked })) });
    const text = line('To-do', (value, at) => attempt(() => object.update(key, { text: value }, { at })));
    const remove = rowButton('×', 'Remove', () => attempt(() => object.remove(key)));
    const node = h('li', {}, done, text.node, remove);
    return {
      node,
      isTyping: text.isTyping,
      show(item, version) {
        done.checked = item?.done === true;
        const task = textOf(item?.text ?? item);
        text.show(task, version);
        for (const control of [done, remove]) nameAfter(control, task);
        node.classList.toggle('done', done.checked);
      },
    };
  }, 'Nothing to do.');
  return {
    node: h('div', {}, list.node, adder('New to-do', each(attempt, text => object.put(newKey(), { text, done: false })))),
    show: (all, _, version) => list.show([...all].sort(([a], [b]) => a < b ? -1 : 1), version),
  };
}

export function set(object, attempt) {
  const list = rows(key => plainRow(rowButton('×', 'Remove', () => attempt(() => object.remove(JSON.parse(key))))), 'Empty.');
  return {
    node: h('div', {}, list.node, adder('New element', each(attempt, text => object.add(valueOf(text))))),
    show: all => list.show(all.map(element => [JSON.stringify(element), element])),
  };
}

export function growset(object, attempt) {
  const list = rows(() => plainRow(), 'Empty.');
  return {
    node: h('div', {}, list.node, adder('New element', each(attempt, text => object.add(valueOf(text))))),
    show: all => list.show(all.map(element => [JSON.stringify(element), element])),
  };
}

export function list(object, attempt) {
  let keys = [], version, end;
  // A position is meant in what the rows show, whatever has been written since.
  const at = (key, write) => () => attempt(() => write(object.at(version), keys.indexOf(key)));
  const items = rows(key => plainRow(
    rowButton('↑', 'Move up', at(key, (shown, index) => index > 0 && shown.move(index, index - 1))),
    rowButton('↓', 'Move down', at(key, (shown, index) => index < keys.length - 1 && shown.move(index, index + 2))),
    rowButton('×', 'Remove', at(key, (shown, index) => shown.delete(index)))), 'Empty.');
  return {
    node: h('div', {}, items.node, adder('New item', each(attempt, text => end.shown.insert(end.index++, valueOf(text))))),
    show(all, _, now) {
      [keys, version, end] = [keysOf(all), now, { shown: object.at(now), index: all.length }];
      items.show(all.map((item, index) => [keys[index], item]));
    },
  };
}

// An item of a list is known by its value, and by how many equal ones stand before it.
function keysOf(items) {
  const counts = new Map();
  return items.map(item => JSON.stringify(item)).map(text => `${counts.set(text, (counts.get(text) ?? 0) + 1).get(text)} ${text}`);
}

export function log(object, attempt) {
  const records = rows(() => plainRow(), 'Nothing has happened.');
  return {
    node: h('div', {}, records.node, adder('What happened', each(attempt, text => object.append(valueOf(text))), 'Append')),
    show: all => records.show(all.map(record => [record.entry, record.value])),
  };
}
