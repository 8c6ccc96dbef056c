// Uses of hhs.d.ts that have to compile, and some that must not. DeclarationTests runs the compiler on it.
import { open, type ReplicatedLog, type ReplicatedObject, type ReplicatedText, type Value } from '../../../src/Tab/wwwroot/hhs.js';

interface Buyer { name: string; mail?: string }
interface Sale { buyer: Buyer; items: readonly string[]; total: number; refund: Sale | null }
interface Dated { when: Date }
declare const sale: Sale, buyer: Buyer, dated: Dated, value: Value, values: Value[], sales: Sale[];

const hhs = await open({ store: 'shop' });
const [log, set, grow, list] = await Promise.all([hhs.log('log'), hhs.set('set'), hhs.growset('grow'), hhs.list('list')]);
const [register, record, space, loose] = await Promise.all([hhs.register('register', { initial: sale }), hhs.record('record'), hhs.space('space'), hhs.map('loose')]);

log.append(sale);
log.append(value);
log.append(['a', 1] as const);
log.do('append', sale);
set.add(sale), set.has(sale), set.remove(sale);
grow.add(sale, buyer, 1), grow.add(...values), grow.add(...sales);
list.insert(0, sale, buyer, 'text'), list.insert(0, ...values);
register.set(sale, { at: (await register.status()).frontier });
record.set(buyer), record.set({ sale, count: 1, gone: null });
const town = await hhs.group('town', { rules: { maps: {} } }), townSales = town.map<Sale>('Sales');
townSales.find({ where: { total: { $gt: 5 } }, orderBy: 'buyer.name' });
town.whyRefused({ do: [['Sales', 'put', 'first', sale]] });
// @ts-expect-error Only a group has rules.
hhs.map('town', { rules: '{}' });
space.transact({ require: [['stock', 'atLeast', 1]], do: [['sales', 'append', sale]] });
loose.add(sale), loose.put('key', sale), loose.update('key', buyer), loose.add({ text: 'bread' }), loose.add(value);
export const append = <V extends Value>(to: ReplicatedLog, one: V) => to.append(one);
values.forEach(log.append);

const typed = await hhs.map<Sale>('sales', { invitation: location.hash });
typed.add(sale), typed.update('key', { total: 1 });
for await (const all of typed.watch()) all.get('key')?.buyer.name.length;
for await (const { added } of log.changes()) added[0].index.toFixed();
(await typed.whenHere()).add(sale);

(await hhs.create('text')).insert(0, 'hello');
(await hhs.create('counter', { name: 'visits' })).add(1);
record.nested('id', 'set').add('element');
export const made: ReplicatedObject = await hhs.create('list');
export const joined = await (await hhs.join('hhs:')).whenHere() as ReplicatedText;

// @ts-expect-error: a Date is refused
log.append(dated);
// @ts-expect-error: so is a Map
set.add(new Map<string, string>());
// @ts-expect-error: and a BigInt
list.insert(0, 'one', 2n);
// @ts-expect-error: and a function
register.set({ run() {} });
// @ts-expect-error: fields have names
record.set(['a']);
// @ts-expect-error: a map with a type takes that alone
typed.add(buyer);
// @ts-expect-error: a counter has no positions
(await hhs.create('counter')).insert(0, 'x');
