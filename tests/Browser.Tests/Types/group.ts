// The types of a group.
import { keepOffline, open, storedScreen, type Group, type GroupStatus, type RuledGroup } from '../../../src/Tab/wwwroot/hhs.js';
import { useAll, useGroupStatus, useHistory, useIsFinal, useMembers, usePresence, useReview, useSync, useUndo } from '../../../src/Tab/wwwroot/react.js';
import { bindText } from '../../../src/Tab/wwwroot/textarea.js';

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare function typeOf<Actual>(value: Actual): { is<Expected>(...proof: Same<Actual, Expected> extends true ? [] : [never]): void };

const rules = { maps: { Seats: { fields: { by: 'string' }, add: {} } } } as const;
type Seat = { by: string };

const hhs = await open();
const club = await hhs.group<typeof rules>('club', { rules, sealer: '', invitation: location.hash }), seats = club.map('Seats');
const untyped: Group = club;

typeOf(club).is<RuledGroup<typeof rules>>();
typeOf(await hhs.group('club')).is<typeof untyped>();
typeOf(await seats.get('12')).is<Seat | null>();
typeOf((await club.readFinal()).Seats).is<Record<string, Seat>>();
typeOf(await club.whyRefused({ do: [['Seats', 'put', '12', { by: club.me }]] })).is<string | null>();
await untyped.transact({ do: [['Tables', 'delete', '1']] });
await club.setRight(club.me, 'own', { words: '' });
typeOf(await club.forget()).is<string[]>();
await club.takeOver({ sealer: '', words: '' });
typeOf(await hhs.upgrade<typeof rules>('club')).is<typeof club>();
await club.storeScreen('seats', async () => [...await seats.all()]);
typeOf(await storedScreen<[string, Seat][]>('club', 'seats')).is<[string, Seat][] | undefined>();
await keepOffline({ cacheFirst: true });
for await (const [lost] of club.watchReview()) typeOf(lost.do![0][0]).is<'Seats'>();

typeOf(useAll(seats)).is<Map<string, Seat> | undefined>();
typeOf(useIsFinal(seats, '12')).is<boolean | undefined>();
typeOf(useGroupStatus(club)).is<GroupStatus | undefined>();
typeOf(useMembers(club)![0].person).is<string>();
typeOf(useReview(club)![0].do![0][0]).is<'Seats'>();
typeOf(usePresence(club).length).is<number>();
typeOf(useSync(club).unsaved).is<number>();

for await (const write of club.feed({ after: null })) typeOf(write.position).is<string>();
const [latest] = await club.map('Seats').history('12');
typeOf(latest?.changes[0]?.after?.by).is<string | undefined>();
if (latest) await club.revert(latest);
hhs.undo(club, club.map('Seats'));
await seats.eraseHistory('12');
typeOf(useHistory(seats, '12')![0].changes[0].before).is<Seat | null>();
typeOf(useUndo(club).canUndo).is<boolean>();
await club.raiseFormat({ words: '' });

const houseRules = { maps: { Agenda: { fields: { notes: 'text', place: 'order' }, add: {}, edit: {} } } } as const;
const house = await hhs.group<typeof houseRules>('house', { rules: houseRules }), agenda = house.map('Agenda');
const roof = await agenda.add({ notes: '' }), notes = agenda.text(roof, 'notes');
typeOf((await agenda.get(roof))!.place).is<string | undefined>();
await notes.insert(0, 'It leaks.');
typeOf(await notes.all()).is<string>();
typeOf(useAll(notes)).is<string | undefined>();
bindText(notes, document.createElement('textarea'));
await agenda.move(roof);
await agenda.move(roof, { before: 'door' });
await house.transact({ do: [['Agenda', 'move', roof], ['Agenda', 'move', roof, 'door']] });

// @ts-expect-error: the rules have no such map
club.map('Tables');
// @ts-expect-error: a seat needs `by`
await club.transact({ do: [['Seats', 'put', '12', {}]] });
// @ts-expect-error: an invitation needs a right
await club.invite({});
// @ts-expect-error: only an item has a history
await club.history();
// @ts-expect-error: a text is one property of an item
agenda.text(roof);
// @ts-expect-error: an item moves before a key, not to an index
await agenda.move(roof, { before: 0 });
