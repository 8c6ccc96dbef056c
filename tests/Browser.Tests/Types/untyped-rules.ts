// Without a type argument, a group is unchecked, whatever its rules are.
import { live, open, type Group, type Hhs, type ReplicatedMap, type Value } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll } from '../../../src/Tab/wwwroot/react.js';
import file from './bookings.json';

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare function isPlain<Actual>(group: Actual, ...proof: Same<Actual, Group> extends true ? [] : [never]): void;
declare const returned: Awaited<ReturnType<Hhs['group']>>, given: Parameters<Hhs['group']>;

const hhs = await open();
const rules = { maps: { Posts: { fields: { by: 'string' } } } } as const;
const town = await hhs.group('town', { rules });

isPlain(town);
isPlain(await hhs.group('town', { rules: { maps: { Posts: { fields: { by: 'string' } } } } }));
isPlain(await hhs.group('town', { rules: file }));
isPlain(await hhs.group('town', { rules: JSON.parse('') }));
isPlain(await hhs.group('town').catch(() => hhs.group('town', { rules })));
isPlain(await hhs.group(...given));
isPlain(await hhs.group.call(hhs, 'town', { rules }));
isPlain(returned);

// An amendment has added a map and a property.
town.map('Polls').add({ question: 'When?' });
town.map('Posts').add({ by: 'ann' as Value, likes: 1 });
town.transact({ do: [['Polls', 'put', 'a', { question: 'When?' }]] });
useAll(town.map('Posts'), { orderBy: 'likes', take: 1 });
live<ReplicatedMap<Value>>(town.map<Value>('Posts'), { orderBy: 'likes', take: 1 });

// An app's tests replace the call.
export const logged: Hhs['group'] = (name, options) => hhs.group(name, options);
export const opener: (name: string) => Promise<Group> = hhs.group;
