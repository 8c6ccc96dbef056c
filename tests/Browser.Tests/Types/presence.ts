import { open, type Person } from '../../../src/Tab/wwwroot/hhs.js';

const { presence } = await (await open({ name: 'Ann' })).text('notes');
await presence.set({ status: 'reading', cursor: null });
await presence.set(null);
// @ts-expect-error: fields, not a bare value
await presence.set('reading');
for await (const people of presence.changes({ signal: AbortSignal.timeout(1) })) {
  const others: Person[] = people.filter(person => !person.isMe);
  // @ts-expect-error: a stranger's name need not be a text
  others[0].value.name?.toUpperCase();
}
const stop: () => void = presence.subscribe(people => people === presence.people && presence.hasOthers);
stop();
