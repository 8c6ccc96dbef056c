import type { Value } from './hhs.js';

/** Somebody who has the object open now. */
export interface Person {
  /** Different for each page. */
  readonly session: string;
  /** Whether it is this page. Another tab is another person. */
  readonly isMe: boolean;
  /** What the person says. Nobody checks it: look at the type of each field before you use it. */
  readonly value: { readonly [field: string]: Value | undefined };
}

/** Who has an object open now, and what they say, such as a name or a cursor. Nothing of it is stored. */
export interface Presence {
  /**
   * Shows you with these fields, those that you have set before, and the `name` of `open`. A field that is `null` is taken out. `set(null)` takes you away.
   * Call it as often as you like. All fields together have at most 1,024 bytes of JSON.
   */
  set(fields: object | null): Promise<void>;
  /** The people who are there now, and again after each change. A slow loop gets the latest list. Watching does not show you. */
  changes(options?: { signal?: AbortSignal }): AsyncGenerator<readonly Person[], void, void>;
  /** The same for a callback. Answers a function that ends it. */
  subscribe(told: (people: readonly Person[]) => void): () => void;
  /** The latest list, while you watch or are shown. It is the same array until something changes. */
  readonly people: readonly Person[];
  /** Whether `people` has somebody else. */
  readonly hasOthers: boolean;
}
