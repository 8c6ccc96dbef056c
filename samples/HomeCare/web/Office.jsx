import { useEffect, useState } from 'react';
import { isCurrent } from 'hhs-actors';
import { useSync } from 'hhs-actors/react';
import { call, logIn } from './api.js';

const callAsOffice = async (method, url, body) => call(method, url, { token: await logIn('office'), body });

/**
 * Stands in for the office's existing screens. It uses the plain endpoints, so it shows the rows of the database.
 * @param {{ rows: object }} props The carer's map, which only tells when her writes have reached the database.
 */
export function Office({ rows }) {
  const [{ carers, visits }, setTables] = useState({ carers: [], visits: [] });
  const [problem, setProblem] = useState(''), fail = error => setProblem(error.message);
  const sync = useSync(rows);
  const isSaving = isCurrent(sync) && sync.unsaved > 0;

  const load = async () => {
    setTables({ carers: (await call('GET', '/demo')).carers, visits: await callAsOffice('GET', '/visits') });
    setProblem('');
  };
  const send = (method, url, body) => callAsOffice(method, url, body).then(load).catch(fail);
  useEffect(() => { if (!isSaving) load().catch(fail); }, [sync.status, isSaving]);

  return <aside>
    <h2>The office</h2>
    <p>These are the rows of the database. Change one, and watch the carer's page.</p>
    <button onClick={() => send('POST', '/import')}>Run the raw SQL import</button>
    <button onClick={() => load().catch(fail)}>Reload</button>
    <p role="alert">{problem}</p>
    {visits.map(({ id, carerId, status, notes }) => <article key={id}>
      <p>Visit {id}, {status}. {notes}</p>
      <form action={form => send('PATCH', `/visits/${id}`, { notes: form.get('notes') })}>
        <select aria-label="Carer" value={carerId} onChange={event => send('PATCH', `/visits/${id}`, { carerId: Number(event.target.value) })}>
          {carers.map(carer => <option key={carer.id} value={carer.id}>{carer.name}</option>)}
        </select>
        <input name="notes" placeholder="Note" required />
        <button>Save note</button>
        <button type="button" onClick={() => send('DELETE', `/visits/${id}`)}>Delete</button>
      </form>
    </article>)}
  </aside>;
}
