import { useState } from 'react';
import { isCurrent } from 'hhs-actors';
import { useAll, useSync, useUnsavedKeys } from 'hhs-actors/react';
import { inSpanish } from './refusals.js';

/**
 * The carer's device. It reads and writes only the browser's copy of her rows, so all of it works offline.
 * @param {{ name: string, hhs: object, rows: object }} props `rows` is her map, which holds all tables.
 */
export function Carer({ name, hhs, rows }) {
  const visits = useAll(rows.table('Visit'), { orderBy: 'start', take: 100 }) ?? [];
  const clients = useAll(rows.table('Client')) ?? new Map();
  const sync = useSync(rows);
  const { status, unsaved, rejected, trouble } = sync;
  const unsavedKeys = useUnsavedKeys(rows);
  const [isSpanish, setSpanish] = useState(navigator.language.startsWith('es'));
  const [problem, setProblem] = useState(''), fail = error => setProblem(error.message);

  const refusals = isSpanish ? rejected.map(write => ({ ...write, reason: inSpanish(write) })) : rejected;
  const shared = { rows, unsavedKeys, refusals, fail };
  return <main>
    <h2>{name}</h2>
    <p role="status">{isCurrent(sync) ? `${status}, ${unsaved} unsaved` : 'starting…'} {trouble}</p>
    <label><input type="checkbox" onChange={event => hhs.goOnline(!event.target.checked).catch(fail)} />Work offline</label>
    <label><input type="checkbox" checked={isSpanish} onChange={() => setSpanish(!isSpanish)} />Refusals in Spanish</label>
    <button onClick={() => hhs.signOut().catch(fail)}>Log out</button>
    <p role="alert">{problem}</p>
    {refusals.map(({ table, item, reason }, index) => <p key={index} role="alert">Not saved: {table} {item?.notes ?? item?.text}. {reason}</p>)}
    {refusals.length > 0 && <button onClick={() => rows.dismissRejected().catch(fail)}>Dismiss</button>}

    {[...visits].map(([key, visit]) => <Visit key={key} visitId={key} visit={visit} client={clients.get(visit.clientId)} {...shared} />)}
    <NewVisit clients={clients} {...shared} />
  </main>;
}

/** @typedef {{ rows: object, unsavedKeys?: Set<string>, refusals: object[], fail: (error: Error) => void }} Shared */

/** @param {Shared & { visitId: string, visit: object, client?: object }} props `visitId` is the item's key. */
function Visit({ visitId, visit, client, rows, unsavedKeys, refusals, fail }) {
  const tasks = useAll(rows.table('VisitTask'), { where: { visitId }, take: 100 }) ?? [];
  const edit = change => rows.table('Visit').update(visitId, change).catch(fail);
  const tick = (key, done) => rows.table('VisitTask').update(key, { done }).catch(fail);
  const mark = key => unsavedKeys?.has(key) && <small> (unsaved)</small>;
  return <article>
    <h3>{visit.id ? `Visit ${visit.id}` : 'New visit'}: {client?.name}, {client?.address}{mark(visitId)}</h3>
    <p>{visit.start.slice(0, 16).replace('T', ' ')}, {visit.status}. {visit.notes}</p>
    {[...tasks].map(([key, { text, done }]) =>
      <label key={key}><input type="checkbox" checked={done} onChange={() => tick(key, !done)} />{text}{mark(key)}</label>)}
    <form action={form => edit({ notes: form.get('notes') })}>
      <input name="notes" placeholder="Note" required />
      <Refusal column="notes" among={refusals.filter(({ key }) => key === visitId)} />
      <button>Save note</button>
      <button type="button" onClick={() => edit({ status: 'Completed' })}>Complete</button>
    </form>
  </article>;
}

/** @param {Shared & { clients: Map<string, object> }} props */
function NewVisit({ clients, rows, refusals, fail }) {
  // The server saves the visit with all its tasks, or rejects them all.
  const add = form => rows.transact(tx => {
    const visitId = tx.add(rows.table('Visit'), { clientId: form.get('client'), start: form.get('start'), status: 'Planned' });
    const texts = form.get('tasks').split(',').map(text => text.trim()).filter(Boolean);
    for (const text of texts) tx.add(rows.table('VisitTask'), { visitId, text, done: false });
  });
  return <form action={form => add(form).catch(fail)}>
    <select name="client" aria-label="Client" required>{[...clients].map(([key, client]) => <option key={key} value={key}>{client.name}</option>)}</select>
    <Refusal column="clientId" among={refusals} />
    <input name="start" type="datetime-local" aria-label="Start" required />
    <input name="tasks" placeholder="Tasks, with commas" />
    <Refusal column="text" among={refusals} />
    <button>Add a visit</button>
  </form>;
}

/**
 * Shows the latest refusal of a column. Of the rows of a rejected transaction, only the one at fault has a column.
 * @param {{ column: string, among: object[] }} props
 */
function Refusal({ column, among }) {
  return <span role="alert">{among.findLast(write => write.column === column)?.reason}</span>;
}
