// Without a type argument, a space is unchecked, whatever its rules are. Released apps rely on that.
import { live, open, type Hhs, type ReplicatedMap, type Space, type Value } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll } from '../../../src/Tab/wwwroot/react.js';
import file from './bookings.json';

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare function isPlain<Actual>(space: Actual, ...proof: Same<Actual, Space> extends true ? [] : [never]): void;
declare const returned: Awaited<ReturnType<Hhs['space']>>, given: Parameters<Hhs['space']>;

const hhs = await open();
const rules = { maps: { Posts: { fields: { by: 'string' } } } } as const;
const town = await hhs.space('town', { rules });

isPlain(town);
isPlain(await hhs.space('town', { rules: { maps: { Posts: { fields: { by: 'string' } } } } }));
isPlain(await hhs.space('town', { rules: file }));
isPlain(await hhs.space('town', { rules: JSON.parse('') }));
isPlain(await hhs.space('town').catch(() => hhs.space('town', { rules })));
isPlain(await hhs.create('space', { rules }));
isPlain(await hhs.space(...given));
isPlain(await hhs.space.call(hhs, 'town', { rules }));
isPlain(returned);

// An amendment has added a map and a property.
town.map('Polls').add({ question: 'When?' });
town.map('Posts').add({ by: 'ann' as Value, likes: 1 });
town.transact({ do: [['Polls', 'put', 'a', { question: 'When?' }]] });
useAll(town.map('Posts'), { orderBy: 'likes', take: 1 });
live<ReplicatedMap<Value>>(town.map<Value>('Posts'), { orderBy: 'likes', take: 1 });

// An app's tests replace the call.
export const fake: Pick<Hhs, 'space'> = { space: async name => name ? town : returned };
export const logged: Hhs['space'] = (name, options) => hhs.space(name, options);
export const opener: (name: string) => Promise<Space> = hhs.space;
