// Code that was written for a plain `Space` also compiles if the types follow from the rules.
import { live, open } from '../../../src/Tab/wwwroot/hhs.js';
import type { Account, Hhs, Query, ReplicatedMap, RuledMap, Rules, Space, SpaceOptions, SpaceTransaction, Value } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll, useSync } from '../../../src/Tab/wwwroot/react.js';
import file from './bookings.json';

interface Post { by: string; kind: 'offer' | 'wish'; likes?: number }
declare const name: string, post: Post, value: Value, fields: Record<string, Value>, thing: object;
declare const query: Query, transaction: SpaceTransaction, anyRules: Rules, options: SpaceOptions;
declare function take<T>(value: T): void;

const hhs = await open();
const rules = { maps: { Posts: { fields: { by: 'string', kind: 'string', likes: 'int?' } }, Votes: { fields: {} } } } as const;
const town = await hhs.space('town', { rules }), posts = town.map('Posts'), club = await hhs.space('club', { rules: file });

// Explicit types
town.map<Post>('Posts').add(post);
town.map<Post>('AddedLater').put('a', post);
posts.add<Post>(post);
take<Post>((await town.items<Post>('Posts')).a);
take<Post>((await town.values<{ Posts: Record<string, Post> }>()).Posts.a);
take<RuledMap<Post>>(town.map('Posts'));
take<ReplicatedMap<Post>>(town.map('Posts'));
take<Record<string, Post>>(await town.items('Posts'));
take<Post>(await posts.get('a') as unknown as Post);
take(await club.map('Bookings').get('a') as { by: string });
take<Space>(await hhs.create<'space'>('space', { rules }));
export const mapOf = <T>(map: string): RuledMap<T> => town.map<T>(map);

// Names and values in variables
town.map(name).put('a', { anything: 1 });
town.map(`${name}s`).put('a', post);
town.map(JSON.parse('')).put('a', post);
town.items(name);
take((await town.values())[name]);
for (const map of ['Posts', 'Votes'] as const) town.map(map).remove('a');
for (const map of [posts, club.map('Bookings')]) map.count();
export const mapNamed = <Name extends 'Posts' | 'Votes'>(map: Name) => town.map(map);
export const put = (map: 'Posts' | 'Votes', item: Post) => town.transact({ do: [[map, 'put', 'a', item]] });
export const putAny = <T extends object>(map: string, item: T) => town.transact({ do: [[map, 'put', 'a', item]] });
posts.put('a', post);
posts.put('a', value);
posts.add(fields);
posts.update('a', { [name]: value });
posts.increment('a', { [name]: 1 });
const latest = { orderBy: 'likes', take: 5 };
posts.find(latest);
posts.count(query);
posts.watch({ where: { [name]: 1 }, orderBy: [{ [name]: 'desc' }], take: 5 });
live(posts, latest);
[posts, town].map(live);
useAll(posts, latest);
useAll<Post>(town.map('Posts'), { orderBy: 'kind', take: 5 });
useSync(town);
town.transact(transaction);
town.check({ require: transaction.require, do: [['Posts', 'put', 'a', post], ['Votes', 'put', 'a', {}], ['Posts', 'delete', 'a']] });
town.transact({ do: [[name, 'put', 'a', post], ['Posts', name, 'a'], ['Votes', 'delete', 'a']] });
town.transact({ do: [['Posts', 'put', 'a', thing], ['Posts', 'update', 'a', fields], ['Posts', 'put', 'a', value]] });
town.transact({ do: [['Posts', 'delete', fields.key]] });
town.transact({ require: [['Posts', 'equals', { 'a/by': 'ann' }]], do: ['a', 'b'].map(key => ['Posts', 'delete', key]) });
town.transact({ do: [...['a', 'b'].map(key => ['Posts', 'delete', key] as const), [name ? 'Posts' : 'Votes', 'delete', 'a']] });
town.transact({ do: [['Posts', name ? 'put' : 'update', 'a', post]] });
for (const lost of await town.review()) {
  take<Account>(lost);
  town.transact({ do: lost.do ?? [] });
  for (const [map, , key, item] of lost.do ?? []) take([town.map(map).get(key), item.by, item[name]]);
}

// Typed and plain spaces together
take<Space[]>([town, club]);
take<RuledMap<Value>>(posts);
take<ReplicatedMap<Value>>(posts);
take<Value>(await posts.get('a'));
let current = town;
current = await hhs.space('town', { invitation: name });
current.map('Posts');
const either = name ? await hhs.space('town', { invitation: name }) : town;
either.map<Post>('Posts');
either.transact({ do: [['Posts', 'delete', 'a']] });
const found = await hhs.space('town').catch(() => hhs.space('town', { rules }));
found.map<Post>('Posts').add(post);
found.map('Posts').add(post);
found.transact({ do: [['Posts', 'put', 'a', post]] });
take([found.items('Posts'), found.values(), found.review(), found.explain(''), found.check(transaction), useAll(found.map('Posts'))]);
(await (name ? hhs.space('town') : hhs.space('town', { rules }))).map('Posts');
(await hhs.space('town', name ? { invitation: name } : { rules })).map('Posts');
for (const space of [town, club]) take([space.review(), space.map(name), space.transact(transaction)]);
take<Awaited<ReturnType<Hhs['space']>>>(town);

// Rules that the compiler cannot see
(await hhs.space('town', { rules: name })).map('Any').add(post);
(await hhs.space('town', { rules: anyRules })).map('Any').add(post);
(await hhs.space('town', { rules: JSON.parse(name) })).map('Any').add(post);
(await hhs.space('town', { rules: { maps: { [name]: { fields: {} } } } })).map('Any').add(post);
(await hhs.space('town', options)).map('Any').add(post);
