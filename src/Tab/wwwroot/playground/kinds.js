// What can be shared: how it is made, with something in it that invites to edit, how it is edited, and what to type in the console.
import { growset, list, log, newKey, set, todos } from './editors/collections.js';
import { note } from './editors/note.js';
import { capabilities, guarded, SeatCount, space } from './editors/shared.js';
import { text } from './editors/text.js';
import { counter, record, register } from './editors/values.js';

/** A kind's `make` answers how each peer opens the object that the first one has made. */
export const kinds = {
  todos: {
    title: 'to-do list', edit: todos, example: "add({ text: 'milk', done: false })",
    hint: 'Items merge property by property. Where two rewrite the same text at once, or while they are apart, you choose.',
    async make(first, others) {
      // Equal seeds make equal objects, so that every peer knows it by this name.
      const name = `todos ${newKey()}`, open = ({ peer }) => peer.map(name, { seed: name });
      const made = await open(first), other = others[0]?.name ?? 'another peer';
      for (const [i, task] of [`Tick this: ${other} sees it`, `Cut ${other} off, write on both sides`, `Connect ${other} again`].entries())
        await made.put(`${i + 1}`, { text: task, done: false });
      return open;
    },
  },
  text: {
    title: 'text', edit: text, example: "insert(0, 'Hello! ')",
    hint: 'Write at the same time, also while apart: every word stays where its author put it.',
    make: made('text', {}, object => object.insert(0, 'Write here. The others see it as you type.\n')),
  },
  note: {
    title: 'private note', edit: note, example: 'members()', isPrivate: true, isJudgedAnew: true,
    hint: 'The others store it and pass it on, and read nothing until they are let in. The history is what everybody sees who has it.',
    make: made('text', { private: true }, object => object.insert(0, 'Dear diary, only members read this.\n')),
  },
  list: {
    title: 'list', edit: list, example: "insert(0, 'first')",
    hint: 'An order that everybody can change. What is moved and edited at the same time is there once.',
    make: made('list', {}, object => object.insert(0, 'wake up', 'have breakfast', 'go out')),
  },
  set: {
    title: 'set', edit: set, example: "add('cherry')",
    hint: 'Each element once. Whoever adds what another removes at the same time keeps it in.',
    make: made('set', {}, async object => { for (const fruit of ['apple', 'banana']) await object.add(fruit); }),
  },
  growset: {
    title: 'grow-only set', edit: growset, example: "add('seen')",
    hint: 'What is in it stays in it.',
    make: made('growset', {}, object => object.add('one', 'two')),
  },
  record: {
    title: 'record', edit: record, example: "set({ phone: '555 0100' })",
    hint: 'Fields merge one by one. Write the same field on both sides while they are apart: that is a conflict, and you settle it.',
    make: made('record', {}, object => object.set({ name: 'Ada', city: 'London' })),
  },
  register: {
    title: 'single value', edit: register, example: "set('blue')",
    hint: 'One value. Set it on both sides while they are apart, and choose when they have met.',
    make: made('register', {}, object => object.set('green')),
  },
  counter: {
    title: 'counter', edit: counter, example: 'add(5)',
    hint: 'Everybody counts, together or apart: nothing is counted twice or lost.',
    make: made('counter'),
  },
  log: {
    title: 'log', edit: log, example: "append('something happened')",
    hint: 'What has happened, which nobody changes.',
    make: made('log', {}, object => object.append('The log was opened')),
  },
  guarded: {
    title: 'set with permissions', edit: guarded, example: "add('a note')", isJudgedAnew: true,
    hint: 'The first peer says who may write. Cut somebody off, let both write, and take the right away meanwhile: what was written without it does not count.',
    async make(first, others) {
      const rights = await first.peer.create('capabilities', { capabilities: ['write'] });
      const object = await first.peer.create('set', { governedBy: rights.id, requires: { add: 'write', delete: 'write' } });
      this.welcome = async newcomers => {
        for (const { peer } of newcomers) {
          await rights.enroll(peer.publicKey);
          await rights.grant(peer.keyId, 'write');
        }
        if (newcomers.length > 0) await object.advance();
      };
      await this.welcome(others);
      await object.add('Only who is allowed to can write this');
      return async replica => {
        replica.rights = await (await replica.peer.open(rights.id)).whenHere();
        return (await replica.peer.open(object.id)).whenHere();
      };
    },
  },
  space: {
    title: 'hall with seats', edit: space, example: "transact({ require: [['seats', 'absent', '8']], do: [['seats', 'set', '8', 'me']] })", isJudgedAnew: true,
    hint: 'A seat is sold once. Cut somebody off and sell the same seat on both sides: when they meet, one sale is undone on every side, and its seller is asked.',
    make: made('space', {}, async object => {
      await object.add('seats', 'record');
      await object.add('tickets', 'counter', { initial: SeatCount });
    }),
  },
  capabilities: {
    title: 'list of permissions', edit: capabilities, example: 'all()', isJudgedAnew: true,
    hint: 'Who may do what, for other objects to go by. Its creator says so.',
    make: made('capabilities', { capabilities: ['read', 'write'] }),
  },
};

function made(type, options = {}, fill = null) {
  return async first => {
    const object = await first.peer.create(type, options);
    await fill?.(object);
    return async ({ peer }) => (await peer.open(object.id)).whenHere();
  };
}

/** An object that somebody else has made: its type is known when it has come. Who may write it is for its creator's page. */
export function kindOf(object, told) {
  if (Object.hasOwn(kinds, told) && told !== 'guarded') return told;
  return Object.hasOwn(kinds, object.type) ? object.type : null;
}
