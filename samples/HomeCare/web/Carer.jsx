import { useState } from 'react';
import { useAll, useSync } from 'hhs-actors/react';

/**
 * The carer's device. It reads and writes only the browser's copy of her rows, so all of it works offline.
 * @param {{ name: string, hhs: object, rows: object }} props `rows` is her map, which holds all tables.
 */
export function Carer({ name, hhs, rows }) {
  const visits = useAll(rows.table('Visit'), { orderBy: 'start', take: 100 }) ?? [];
  const clients = useAll(rows.table('Client')) ?? new Map();
  const { status, unsaved, rejected, trouble } = useSync(rows);
  const [problem, setProblem] = useState(''), fail = error => setProblem(error.message);

  const addVisit = async form => {
    const visitId = await rows.table('Visit').add({ clientId: form.get('client'), start: form.get('start'), status: 'Planned' });
    if (form.get('task')) await rows.table('VisitTask').add({ visitId, text: form.get('task'), done: false });
  };
  return <main>
    <h2>{name}</h2>
    <p role="status">{status}, {unsaved} unsaved {trouble}</p>
    <label><input type="checkbox" onChange={event => hhs.goOnline(!event.target.checked).catch(fail)} />Work offline</label>
    <button onClick={() => hhs.signOut().catch(fail)}>Log out</button>
    <p role="alert">{problem}</p>
    {rejected.map(({ table, item, reason }, index) => <p key={index} role="alert">Not saved: {table} {item?.notes ?? item?.text}. {reason}</p>)}
    {rejected.length > 0 && <button onClick={() => rows.dismissRejected().catch(fail)}>Dismiss</button>}

    {[...visits].map(([key, visit]) => <Visit key={key} visitId={key} visit={visit} client={clients.get(visit.clientId)} rows={rows} fail={fail} />)}
    <form action={form => addVisit(form).catch(fail)}>
      <select name="client" aria-label="Client" required>{[...clients].map(([key, client]) => <option key={key} value={key}>{client.name}</option>)}</select>
      <input name="start" type="datetime-local" aria-label="Start" required />
      <input name="task" placeholder="Task" />
      <button>Add a visit</button>
    </form>
  </main>;
}

/** @param {{ visitId: string, visit: object, client?: object, rows: object, fail: (error: Error) => void }} props `visitId` is the item's key. */
function Visit({ visitId, visit, client, rows, fail }) {
  const tasks = useAll(rows.table('VisitTask'), { where: { visitId }, take: 100 }) ?? [];
  const edit = change => rows.table('Visit').update(visitId, change).catch(fail);
  const tick = (key, done) => rows.table('VisitTask').update(key, { done }).catch(fail);
  return <article>
    <h3>{visit.id ? `Visit ${visit.id}` : 'New visit'}: {client?.name}, {client?.address}</h3>
    <p>{visit.start.slice(0, 16).replace('T', ' ')}, {visit.status}. {visit.notes}</p>
    {[...tasks].map(([key, { text, done }]) => <label key={key}><input type="checkbox" checked={done} onChange={() => tick(key, !done)} />{text}</label>)}
    <form action={form => edit({ notes: form.get('notes') })}>
      <input name="notes" placeholder="Note" required />
      <button>Save note</button>
      <button type="button" onClick={() => edit({ status: 'Completed' })}>Complete</button>
    </form>
  </article>;
}
