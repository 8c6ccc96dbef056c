// Uses of an app's own server that have to compile, and some that must not.
import { isCurrent, keepOffline, open } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll, useMap, useSync } from '../../../src/Tab/wwwroot/react.js';

interface Card { title: string }
const hhs = await open({ server: '/sync', token: async () => 'token', requireLogin: true, verifyAllSignatures: true, storedResults: true });
await hhs.ready;
const [board, steps, notes] = await Promise.all([hhs.map<Card>('boards/a'), hhs.list<Card>('steps/a'), hhs.text('notes/a')]);
declare const opening: typeof board | null;
await hhs.map<Card>('drafts', { local: true });
await keepOffline({ server: '/sync' });

export const titles: (string | undefined)[] = useSync(opening).rejected.map(({ item }) => item?.title);
export const cards: Card[] | undefined = useAll(steps);
export const isStarting: boolean = !isCurrent(useAll(board));
export const unsaved: number = useSync(notes).unsaved;
steps.onSync(({ rejected }) => rejected[0].item?.title)();
notes.onSync(({ rejected }) => rejected[0].splices[0].inserted.length);
export const reasons: string[] = useSync(board).rejected.map(({ key, item, reason }) => `${key.length} ${item?.title} ${reason?.trim()}`);
const shop = await hhs.space('shops/a');
export const order: Card = (await shop.items<Card>('Orders')).first;
shop.onSync(({ rejected }) => rejected[0].reason?.trim());
const boards = await hhs.maps<Card>('boards');
const page = await boards.find({ where: { title: { $contains: 'pump' } }, orderBy: 'title', take: 20 });
export const next: Card | undefined = useAll(boards, { after: page[0], take: 20 })?.[0].item;
export const kept: Card | undefined = useAll(boards)?.get('boards/a')?.get('first');
await hhs.dismissRejected(useSync(hhs).rejected[0].name);
await useMap<Card>(hhs, 'boards/b')?.close();
// @ts-expect-error: a card has no such property
await boards.find({ orderBy: 'text' });
await board.dismissRejected();
hhs.onSignedOut(() => {})();
await hhs.signOut({ lose: true });

// @ts-expect-error: a token is asked for each connection
await open({ server: '/sync', token: 'token' });
// @ts-expect-error: there is no such status
board.onSync(({ status }) => status === 'removed');
// @ts-expect-error: a rejected card has the card's type
useSync(board).rejected[0].item?.text;
