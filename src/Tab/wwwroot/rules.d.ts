// The types that follow from the rules of a space.
// A call's first overload takes only arguments whose names the compiler cannot see, such as a `string` or a `Value`.
// The checked overload comes last, so that the compiler reports its error.
// Some type parameters only match those of the other overload, or of hhs.d.ts. Without them, a call would not compile on `Space | RuledSpace`.
/* eslint-disable @typescript-eslint/no-unused-vars */

import type { Account, Amounts, At, Query, RuledMap, Shown, Space, SpaceTransaction, Value } from './hhs.js';

/** An item of a map, as in `ItemOf<typeof rules, 'Posts'>`. */
export type ItemOf<R extends RulesObject, Name extends MapName<R>> = Name extends unknown ? ItemWith<R['maps'][Name]['fields']> : never;

/** An operation of a transaction, for building a list of them: `const operations: OperationOf<typeof rules>[] = []`. */
export type OperationOf<R extends RulesObject> = {
  [Name in MapName<R>]:
    | readonly [map: Name, operation: 'put', key: string, item: Written<ItemOf<R, Name>>]
    | readonly [map: Name, operation: 'update', key: string, properties: Partial<Written<ItemOf<R, Name>>>]
    | readonly [map: Name, operation: 'increment', key: string, amounts: Increments<ItemOf<R, Name>>]
    | readonly [map: Name, operation: 'delete', key: string];
}[MapName<R>];

/** A space whose maps, items and operations have the types that its rules declare. It can be used as a `Space`, and the reverse. */
export interface RuledSpace<R extends RulesObject> extends Space {
  /** A map with your own type of items, or whose name is any `string`. */
  map<T = Value, Name extends string = string, Version extends string = string>(name: DynamicName<Name>, options?: { version?: Version }): RuledMap<T>;
  /** The map with this name in the rules. Equal names return the same object, so a component can call it at each render. */
  map<T = Value, Name extends string = string, Version extends string = string>(name: NameIn<R, Name>, options?: { version?: Version }):
    IsOwn<T> extends true ? RuledMap<T> : DeclaredMap<Versioned<ItemOf<R, Name>, Version>>;

  /** The items of a map by their keys. `final` gives the items that no rollback can change. */
  items<T = Value, Name extends string = string>(map: DynamicName<Name>, options?: { final?: boolean }): Promise<Record<string, T>>;
  items<T = Value, Name extends string = string>(map: NameIn<R, Name>, options?: { final?: boolean }):
    Promise<Record<string, IsOwn<T> extends true ? T : ItemOf<R, Name>>>;

  /** The items of all maps, at one version. */
  values<T = { [Name in MapName<R>]: Record<string, ItemOf<R, Name>> } & Record<string, Value | bigint>>(options?: At): Promise<T>;

  /** Does all operations or none, if the rules and the conditions of `require` hold. */
  transact<Given extends AnyTransaction>(transaction: DynamicTransaction<Given>): Promise<Account>;
  transact<Given extends AnyTransaction>(transaction: Transaction<R>): Promise<Account>;

  /** Whether `transact` would succeed now, as for hiding a button. It writes nothing. */
  check<Given extends AnyTransaction>(transaction: DynamicTransaction<Given>): ReturnType<Space['check']>;
  check<Given extends AnyTransaction>(transaction: Transaction<R>): ReturnType<Space['check']>;

  /** The first 100 transactions that were rolled back, and wait for `retry` or `dismiss`. */
  review<Outcome = AccountOf<R>>(): Promise<Fixed<Outcome>[]>;
  review(): Promise<Account[]>;

  /** The outcome of one transaction, with its reason and the transactions that won against it. */
  explain<Outcome = AccountOf<R>>(entry: string): Promise<Fixed<Outcome>>;
  explain(entry: string): Promise<Account>;
}

/** The part of the rules from which the types follow. */
export type RulesObject = { readonly maps: { readonly [name: string]: { readonly fields: { readonly [name: string]: Literal } } } };

/** A plain `Space` if the compiler does not know the names of the maps. */
export type SpaceOf<R extends RulesObject> = string extends MapName<R> ? Space : [MapName<R>] extends [never] ? Space : RuledSpace<R>;

/** An outcome with typed operations. Earlier rules may have allowed further properties. */
export interface AccountOf<R extends RulesObject> extends Omit<Account, 'do'> {
  do?: {
    [Name in MapName<R>]:
      | [map: Name, operation: 'put', key: string, item: ItemOf<R, Name> & Record<string, Value>]
      | [map: Name, operation: 'update' | 'increment', key: string, properties: Partial<Written<ItemOf<R, Name>>> & Record<string, Value>]
      | [map: Name, operation: 'delete', key: string, ...none: never[]];
  }[MapName<R>][];
}

/** A map whose type of items follows from the rules. */
export interface DeclaredMap<T> extends RuledMap<T> {
  /** Adds an item under a new key, and returns the key. */
  add<Given = Value>(item: DynamicItem<Given>): Promise<string>;
  add<Given = Value>(item: Input<T, Given>): Promise<string>;
  /** Adds an item, or replaces all of it. */
  put<Given = Value>(key: string, item: DynamicItem<Given>, options?: Shown): Promise<void>;
  put<Given = Value>(key: string, item: Input<T, Given>, options?: Shown): Promise<void>;
  /** Writes the properties that are given, and removes those that are `null`. Returns false if there is no such item. */
  update<Given = Value>(key: string, item: DynamicItem<Given>, options?: Shown): Promise<boolean>;
  update<Given = Value>(key: string, item: Partial<Input<T, Given>>, options?: Shown): Promise<boolean>;
  /** Saves a form, and returns the merged item. It needs the map's option `version`. */
  save<Given = Value>(key: string, item: DynamicItem<Given>): Promise<T>;
  save<Given = Value>(key: string, item: Input<T, Given>): Promise<T>;
  /** Adds whole numbers to properties. Returns the new item, or `null` if there is no such item. */
  increment<Given extends Amounts<Value>>(key: string, amounts: DynamicItem<Given>): Promise<T | null>;
  increment(key: string, amounts: Increments<T>): Promise<T | null>;
  /** The items of a query, in its order. */
  find<Given extends AnyQuery = never>(query?: Query<T> | DynamicQuery<Given>): Promise<Map<string, T>>;
  /** The number of items that `find` would return. */
  count<Given extends AnyQuery = never>(query?: Query<T> | DynamicQuery<Given>): Promise<number>;
  /** All items, or those of a query with a `take`, now and after each change. */
  watch<Given extends AnyQuery>(query: DynamicQuery<Given>, options?: Abortable): AsyncIterable<Map<string, T>>;
  watch(options?: Abortable): AsyncIterable<Map<string, T>>;
  watch(query: Query<T> & Abortable, options?: Abortable): AsyncIterable<Map<string, T>>;
}

// Items

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- the rules say nothing about these values, so the app's own types apply
type Undeclared = any;
type FieldTypes = { string: string; int: number; number: number; bool: boolean; list: Undeclared[]; map: Record<string, Undeclared> };

// An imported JSON file has only `string` as the type of each field. Such a property is optional, and has any value.
type FieldType<Name> = Name extends `${infer Base}?` ? FieldType<Base> : Name extends keyof FieldTypes ? FieldTypes[Name] : Undeclared;
type ItemWith<Fields> = Merged<
  & { -readonly [Name in keyof Fields as Fields[Name] extends keyof FieldTypes ? Name : never]: FieldType<Fields[Name]> }
  & { -readonly [Name in keyof Fields as Fields[Name] extends keyof FieldTypes ? never : Name]?: FieldType<Fields[Name]> }>;
// Whether the place of a call asks for the app's own type. In an argument of a generic function, the compiler infers `never`.
type IsOwn<T> = [T] extends [never] ? false : Value extends T ? false : true;
type Versioned<T, Version extends string> = string extends Version ? T : Merged<T & { [Name in Version]?: Undeclared }>;

// A write can clear an optional property with null, which a read leaves out.
type Written<T> = Closed<{ [Name in keyof T]: Readable<T[Name]> | (undefined extends T[Name] ? null | undefined : never) }>;
// `Given` is unknown while a function such as `useAll` infers its type of items from the map. That type must be the one of reads.
type Input<T, Given> = unknown extends Given ? T : Written<T>;
type Readable<V> = V extends unknown[] ? Readonly<V> : V;
type Increments<T> = Closed<{ [Name in keyof T as number extends T[Name] ? Name : never]?: number | `${number}` }>;

// Transactions

type MapName<R extends RulesObject> = keyof R['maps'] & string;
type NameIn<R extends RulesObject, Name> = (Name extends MapName<R> ? Name : MapName<R>) | (Name & MapName<R>);
type Condition<R extends RulesObject> =
  | readonly [map: MapName<R>, condition: 'has' | 'lacks' | 'present' | 'absent', key: string]
  | readonly [map: MapName<R>, condition: 'equals', fields: object];

interface Transaction<R extends RulesObject> extends Pick<SpaceTransaction, 'review'> {
  require?: readonly Condition<R>[];
  do: readonly OperationOf<R>[];
}

// Arguments whose names the compiler cannot see

type DynamicName<Name> = Name & OnlyIf<IsDynamic<Name>>;
type IsDynamic<Name> = Name extends string ? Record<never, never> extends Record<Name, true> ? true : false : false;
type HasDynamicKeys<V> = unknown extends V ? false : V extends object ? IsDynamic<keyof V> | IsAnyObject<V> : false;
// The type of an empty literal also accepts a string, and `object` does not.
type IsAnyObject<V> = [keyof V] extends [never] ? string extends V ? false : true : false;
type DynamicItem<Given> = Given & OnlyIf<HasDynamicKeys<Given>>;

export type AnyQuery = Omit<Query, 'orderBy'> & { orderBy?: AnyOrder | readonly AnyOrder[] };
export type DynamicQuery<Given extends AnyQuery> = Given & OnlyIf<IsDynamicPart<Given[keyof Given & ('orderBy' | 'where')]>>;
type AnyOrder = Literal | { [name: string]: 'asc' | 'desc' | undefined };
type IsDynamicPart<Part> = Part extends readonly (infer Each)[] ? IsDynamic<Each> | HasDynamicKeys<Each> : IsDynamic<Part> | HasDynamicKeys<Part>;

type AnyStep = readonly [Literal, Literal, ...(Value | object | undefined)[]];
type AnyTransaction = { require?: readonly AnyStep[]; do: readonly AnyStep[]; review?: boolean };
type DynamicTransaction<Given extends AnyTransaction> = Given & OnlyIf<HasDynamicStep<Given['do']> | HasDynamicStep<Given['require']>>;
type HasDynamicStep<Steps> = Steps extends readonly (infer Step extends AnyStep)[]
  ? IsDynamic<Step[0] | Step[1]> | HasSeveralMaps<Step> | HasDynamicKeys<Step[2]> | HasDynamicKeys<Step[3]>
  : false;
type HasSeveralMaps<Step> = Step extends AnyStep ? IsUnion<Step[0]> : false;

// Helpers

type Abortable = { signal?: AbortSignal };
// Any string. The empty literal makes the compiler keep the literal type of an argument.
type Literal = '' | (string & {});
// Keeps the compiler from inferring `T` here, as `NoInfer` does since TypeScript 5.4.
type Fixed<T> = [T][T extends unknown ? 0 : never];
type OnlyIf<Test> = true extends Test ? unknown : never;
type IsUnion<T, All = T> = T extends unknown ? [All] extends [T] ? false : true : never;
type Merged<T> = { [Name in keyof T]: T[Name] } & {};
// A type without properties would accept any.
type Closed<T> = [keyof T] extends [never] ? { ''?: never } : T;
