// Uses of counters, forms and queries that have to compile, and some that must not.
import { live, open, type Query } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll } from '../../../src/Tab/wwwroot/react.js';

interface Product {
  name: string; stock: number; sold?: number; kind: 'pen' | 'ink'; isNew: boolean; tags: string[];
  maker: { city: string } | null; follows?: Product; _rev?: string;
}
const hhs = await open();
const [products, loose] = await Promise.all([hhs.map<Product>('products', { version: '_rev', private: true }), hhs.map('loose')]);

const pen = await products.increment('pen', { stock: -1, sold: '1' });
export const saved: Product = await products.save('pen', { ...pen!, name: 'Blue pen' });
loose.increment('pen', { any: 1 }), loose.save('pen', saved);

const few: Query<Product> = { where: { kind: 'pen', isNew: false, stock: { $gte: 1, $lt: 5 } }, orderBy: 'name', skip: 20, take: 20 };
export const found: Map<string, Product> = await products.find(few);
export const count: number = await products.count({ where: { sold: null, kind: { $in: ['pen', 'ink'] as const }, maker: { $ne: null } } });
products.count();
products.find({ where: { 'maker.city': { $startsWith: 'B' }, 'follows.maker.city': 'Bonn' }, orderBy: { 'follows.stock': 'desc' } });
products.find({ orderBy: ['kind', { stock: 'desc' }] });
const untyped = { where: { owner: 'ann', 'a.b': { $gt: 1 } }, orderBy: 'due', take: 20 };
loose.find(untyped), loose.watch(untyped), (await hhs.map<any>('any')).find(untyped), (await hhs.map<Record<string, string | number>>('rows')).find(untyped);
for await (const items of products.watch(few, { signal: AbortSignal.abort() })) items.get('pen')?.stock.toFixed();
products.watch({ ...few, signal: AbortSignal.abort() });
live(products, few).value?.get('pen')?.stock.toFixed();
[products].map(live)[0].value?.get('pen')?.stock.toFixed();
useAll(products, { where: { isNew: true }, take: 5 })?.get('pen')?.stock.toFixed();
hhs.map('orders', { compareAs: { price: 'number', 'place.since': 'dateTime', stage: ['Open', 'Done'] } });

// @ts-expect-error: a decimal is compared as a number
hhs.maps('orders', { compareAs: { price: 'decimal' } });
// @ts-expect-error: a name is no number
products.increment('pen', { name: 1 });
// @ts-expect-error: there is no such property
products.find({ where: { nmae: 'pen' } });
// @ts-expect-error: nor such a nested one
products.find({ orderBy: 'maker.town' });
// @ts-expect-error: the stock is no text
products.find({ where: { stock: { $startsWith: '1' } } });
// @ts-expect-error: there is no such kind
products.find({ where: { kind: { $in: ['pencil'] } } });
// @ts-expect-error: a comparison begins with $
loose.find({ where: { stock: { gt: 1 } } });
// @ts-expect-error: it is called take
products.watch({ limit: 20 });
// @ts-expect-error: only a map takes a query
useAll(await hhs.list('list'), { take: 1 });
