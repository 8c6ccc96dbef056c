// Uses of live, undo and the hooks that have to compile, and some that must not.
import { createElement, useSyncExternalStore } from 'react';
import { live, open } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll, usePresence, useUndo } from '../../../src/Tab/wwwroot/react.js';

interface Todo { text: string; done: boolean }
const hhs = await open();
const [todos, notes, visits, log] = await Promise.all([hhs.map<Todo>('todos'), hhs.text('notes'), hhs.counter('visits'), hhs.log('log')]);
declare const opening: typeof notes | null;

export const items: Map<string, Todo> | undefined = useAll(todos);
export const text: string | undefined = useAll(opening);
export const count: bigint | undefined = useSyncExternalStore(live(visits).subscribe, () => live(visits).value);
useAll(log)?.[0].entry.length;
live(todos).subscribe(all => all?.get('key')?.done);

const { undo, canUndo, group } = useUndo(todos, opening);
createElement('button', { onClick: undo, disabled: !canUndo });
export const key: string = await group(() => todos.add({ text: 'bread', done: false }));
export const hasChanged: boolean = await hhs.undo(todos, notes).redo();
usePresence(notes).map(person => person.isMe);

const tasks = (await hhs.map('carers/1')).table<Todo>('Task', { version: '_rev', compareAs: { price: 'number' } });
export const openTasks: Map<string, Todo> | undefined = useAll(tasks, { where: { done: false }, take: 20 });
// @ts-expect-error: a table has the type of its rows
await tasks.update('Task:1', { done: 'yes' });

// @ts-expect-error: there is no value before it is read
useAll(todos).size;
// @ts-expect-error: the object has to be awaited
useAll(hhs.text('notes'));
// @ts-expect-error: an undo needs an object
hhs.undo();
