// The common screens of a group's app, and the calls for its own screens. The manual has them in docs/reference/group-app.md.

import type { Attachment, Group as LibraryGroup, Hhs, Query, Right, RuledMap, SpaceTransaction } from './hhs.js';

/** Runs the app: it opens the store, lets the visitor found or join a group, and draws the page. `rules.json` must have the map `People`. */
export function start(app: App): void;

/** The parts that an app adds to the common screens. */
export interface App {
  /** The name of the browser's store. Do not change it later, because every device would start empty. */
  name: string;
  /** A text for the first screen. */
  about?: string;
  /** The tabs, by their titles. Each runs again after every change, so write only from forms and buttons. */
  screens: Record<string, (group: Group) => Child>;
  /** More contents for a member's card. */
  memberActions?: (group: Group, person: string) => Child;
  /** Describes a write of the user that was rolled back, by its first operation. */
  describe?: (group: Group, first: Operation) => Promise<Description>;
  /** The transaction that deletes an item when its author is removed or erased, for example with a counter. `undefined` is a plain deletion. */
  deleteItem?: (group: Group, map: string, key: string, item: Item) => Operation[] | undefined | Promise<Operation[] | undefined>;
  /** Runs before each drawing, and may write, for example to repeat a sign-up that has lost a race. */
  upkeep?: (group: Group) => Promise<unknown>;
}

/** The notice of a write that was rolled back. A missing property keeps its default. */
export interface Description {
  title?: string;
  reason?: string;
  /** False hides the button that runs the write again. */
  canRetry?: boolean;
}

/** The open group, as a screen gets it. */
export interface Group {
  /** The user's id, which the rules know as `author`. */
  readonly me: string;
  /** Whether the user may write. A removed member may not. */
  readonly canWrite: boolean;
  /** Whether the user is a manager or an owner. */
  readonly canManage: boolean;
  /** Whether the user is an owner. */
  readonly isOwner: boolean;
  /** The present members, ordered by name. */
  readonly members: Member[];
  /** The library's own group. Do not keep it, because an upgrade replaces it. */
  readonly space: LibraryGroup;
  /** The library's store. */
  readonly hhs: Hhs;

  /** The name of a present or former member. */
  nameOf(person: string): string;
  /** A map of `rules.json`. */
  map(name: string): RuledMap<Item>;
  /** A key for a new item in a transaction. It passes the rule `key.endsWith(author)`. */
  newKey(): string;
  /** Changes several items together, or none. `space.whenFinal` takes the result's `entry`. */
  transact(operations: readonly Operation[]): Promise<{ entry: string }>;
  /** Whether the rules would allow a transaction now. It writes nothing. */
  allows(operations: readonly Operation[]): Promise<boolean>;
  /** Leaves out the fields that the group's rules lack, because an owner has not adopted the new `rules.json` yet. */
  declared(map: string, item: object): Item;

  /**
   * A button for a transaction, or nothing if the rules would refuse it or it would change nothing.
   * `tag` is as in `button`. The transaction is rolled back unless the conditions of `require` hold.
   */
  action(label: string, operations: Operation[], tag?: string, require?: SpaceTransaction['require']): Promise<HTMLElement | false>;
  /** The first items of a query, and a button for more. The query's `take` is the size of a page, 10 by default. */
  list(map: string, query: Query<Item>, draw: (item: Item, key: string) => Promise<HTMLElement>, emptyText?: string): Child;
  /** A `list` with the newest first, for items with `at: Date.now()`. It folds those that are dated in the future. */
  latest(map: string, query: Query<Item>, draw: (item: Item, key: string) => Promise<HTMLElement>, emptyText?: string): Child;
  /** A row with an item's author, its time, and the mark of `finality`. */
  byline(map: string, key: string, item: { by: string; at?: number }): Promise<HTMLElement>;
  /** A mark while an item can still be rolled back, and nothing afterwards. */
  finality(map: string, key: string): Promise<HTMLElement | false>;
  /** A row with a member's name, a small text below it, and more contents at the right. */
  personRow(person: string, details: string, ...children: Child[]): Promise<HTMLElement>;
  /** A form's field whose value is one member's id. It starts with `value`, or else the user. `members` limits the choices. */
  chooseMember(name: string, label: string, options?: { value?: string; members?: Member[] }): Promise<HTMLElement>;
  /** A form's field whose value is an array of members' ids. It starts with `value`, or else all. `members` limits the choices. */
  chooseMembers(name: string, label: string, options?: { value?: string[]; members?: Member[] }): Promise<HTMLElement>;
}

/** A member of the group. */
export interface Member {
  /** The member's id. */
  person: string;
  right: Right;
}

/** An item of a map, or a form's values. The rules check its fields at run time. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- a screen declares its items' types itself, if it wants them checked
export type Item = any;

/** A step of a transaction, such as `['Posts', 'put', key, item]` or `['Posts', 'delete', key]`. */
export type Operation = [map: string, action: 'put' | 'update' | 'increment' | 'delete', key: string, ...value: object[]];

/** The contents of an element: nodes and texts, also in arrays and promises. `false`, `null` and `undefined` are left out. */
export type Child = Contents | Promise<Contents>;
/** A `Child` that is no promise itself. */
export type Contents = Node | string | number | false | null | undefined | Child[];

/**
 * An element. A string always becomes text, never HTML.
 * @param tag A name with classes, such as `p.hint`.
 * @param attributes Also handlers, such as `onclick`. `data-key` identifies the element among its siblings.
 */
export function h(tag: string, attributes: Record<string, unknown>, ...children: Child[]): Promise<HTMLElement>;

/** A paragraph of a member's text, in which web addresses are links. */
export function text(written: string): Promise<HTMLElement>;

/**
 * A form with one button. It is emptied once its work has succeeded, and it overwrites no other member's edit.
 * @param work Gets the fields' values by their names. Return the write's promise, so that the page shows a refusal.
 */
export function form(label: string, work: (values: Record<string, Item>) => unknown, ...fields: Child[]): Promise<HTMLElement>;

/**
 * A form's field. It is required, unless it is a checkbox or has `required: false`.
 * @param attributes `value` fills it. The `type` 'number' gives a number, and 'checkbox' a boolean.
 */
export function field(tag: 'input' | 'textarea', name: string, label: string, attributes?: Record<string, unknown>): Promise<HTMLElement>;

/** A button, which shows a failure of its work. The `tag` 'button' makes it prominent, and the default is 'button.quiet'. */
export function button(label: string, work: () => unknown, tag?: string): Promise<HTMLElement>;

/** Contents that a click unfolds. */
export function folded(label: string, ...children: Child[]): Promise<HTMLElement>;

/** A form's optional field for a photo, by default with the name 'photo'. Pass its value to `attach`. */
export function photoField(name?: string): Promise<HTMLElement>;

/** Stores a chosen photo without its position and other metadata. Put the result into a field that the rules declare as `map?`. */
export function attach(group: Group, file?: File): Promise<Attachment | undefined>;

/** The preview of a stored photo, or nothing without one. */
export function picture(group: Group, photo?: Attachment): Child;
