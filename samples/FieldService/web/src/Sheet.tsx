import { useEffect, useState } from 'react';
import type { Attachment } from 'hhs-actors';
import { useAll, useMap } from 'hhs-actors/react';
import { jobOf, type SheetEntry, type Work, type WorkDetails } from './model';
import { useSession } from './session';
import { formatCents, formatDay, formatTime, JobStatus, UserName } from './widgets';

/** One job with its notes, photos and parts. Every action works offline. */
export function Sheet({ jobKey }: { jobKey: string }) {
  const { hhs, me } = useSession();
  const sheet = useMap<SheetEntry>(hhs, `sheets/${jobKey}`);
  const entries = useAll(sheet);
  const job = jobOf(entries);
  // The office visits many sheets, and needs no copy afterwards. close() refuses while the sheet has unsaved work, which then stays.
  useEffect(() => () => { if (me.role !== 'technician') sheet?.close().catch(() => {}); }, [sheet, me]);
  if (!sheet || !entries || !job) return <p className="card empty">{entries ? 'This job has no sheet.' : 'Loading…'}</p>;

  const work = [...entries].flatMap(([key, entry]) => entry.kind === 'assignment' ? [] : [{ ...entry, key }]);
  const signed = (details: WorkDetails): Work => ({ ...details, authorId: me.id, time: new Date().toISOString() });
  const close = () => confirm('Close this job? It cannot be changed afterwards.') && sheet.put('completion', signed({ kind: 'completion' }));

  return <article className="card stack">
    <a className="back" href="#Jobs">← All jobs</a>
    <div className="row"><h2>{job.title}</h2><JobStatus job={job} /></div>
    <div>{job.customer.name}, {job.customer.address}<small>Job {jobKey} · due {formatDay(job.due)}</small></div>
    {work.sort((one, other) => one.time.localeCompare(other.time)).map(entry => <div key={entry.key} className="entry row">
      <div>
        <small><UserName id={entry.authorId} /> · {formatTime(entry.time)}</small>
        <WorkContent work={entry} />
      </div>
      {entry.authorId === me.id && !job.isClosed && <button onClick={() => sheet.remove(entry.key)}>Remove</button>}
    </div>)}
    {!job.isClosed && <WorkForms add={async details => { await sheet.add(signed(details)); }} close={close} />}
  </article>;
}

function WorkForms({ add, close }: { add: (details: WorkDetails) => Promise<void>; close: () => void }) {
  const { hhs, parts } = useSession();
  const catalogue = [...useAll(parts) ?? []];

  async function addPhoto(input: HTMLInputElement) {
    const file = input.files?.[0];
    input.value = '';
    if (file) await add({ kind: 'photo', file: await hhs.attach(file) });
  }

  return <div className="entry stack">
    <form className="row" action={form => add({ kind: 'note', text: String(form.get('note')) })}>
      <input name="note" className="grow" aria-label="Note" placeholder="Write a note" maxLength={2000} autoComplete="off" required />
      <button>Add note</button>
    </form>
    <form className="row" action={form => add({ kind: 'part', partId: String(form.get('part')), count: Number(form.get('count')) })}>
      <select name="part" className="grow" aria-label="Part" required>
        {catalogue.map(([id, part]) => <option key={id} value={id}>{part.name}, {formatCents(part.cents)} ({part.delivered - part.used} left)</option>)}
      </select>
      <input name="count" type="number" aria-label="Count" min={1} max={20} defaultValue={1} required />
      <button>Take part</button>
    </form>
    <div className="row">
      <label className="button"><input type="file" accept="image/*" onChange={event => addPhoto(event.target)} />Add photo</label>
      <button className="primary" onClick={close}>Close job</button>
    </div>
  </div>;
}

export function WorkContent({ work }: { work: Work }) {
  const parts = useAll(useSession().parts);
  switch (work.kind) {
    case 'note': return work.text;
    case 'photo': return <Photo file={work.file} />;
    case 'part': return `${work.count} × ${parts?.get(work.partId)?.name ?? work.partId}`;
    case 'completion': return 'Closed the job';
  }
}

function Photo({ file }: { file: Attachment }) {
  const { hhs } = useSession();
  const [url, setUrl] = useState<string>();
  useEffect(() => { hhs.url(file, { preview: true }).then(setUrl, () => setUrl(undefined)); }, [hhs, file]);
  return url ? <img src={url} alt={file.name} /> : `Photo ${file.name} is not on this device.`;
}
