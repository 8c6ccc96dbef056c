import type { Query, ReplicatedMap, ReplicatedObject, SyncState, Undo, ValueOf } from './hhs.js';

/**
 * What `map.find(query)` answers, now and after each change; `undefined` until it is read, also after the query has changed.
 * Queries are compared by their contents, so you can write one in the component. It needs a `take` of at most 1,000.
 */
export function useAll<T>(map: ReplicatedMap<T> | null | undefined, query: Query<T> | null | undefined): Map<string, T> | undefined;

/**
 * What `object.all()` answers, now and after each change; `undefined` until it is read, and without an object.
 * Items that stay the same stay the same objects. A failure is thrown to the nearest error boundary.
 */
export function useAll<O extends ReplicatedObject>(object: O | null | undefined): ValueOf<O> | undefined;

/**
 * Undo and redo of what this page writes in the objects, from the first render with all of them on.
 * Components that name the same objects share the steps, which outlast them.
 */
export function useUndo(...objects: (ReplicatedObject | null | undefined)[]): Pick<Undo, 'undo' | 'redo' | 'group' | 'canUndo' | 'canRedo'>;

/** The state of an object's sync with your app's server. Until it is read, and without an object, it is `'none'` and `'offline'`. */
export function useSync<Change, Difference>(object: ReplicatedObject<Change, Difference> | null | undefined): SyncState<Difference>;

/** The people who are shown in an object. It shows nobody: `object.presence.set` does. */
export function usePresence(object: ReplicatedObject | null | undefined): ReplicatedObject['presence']['people'];
