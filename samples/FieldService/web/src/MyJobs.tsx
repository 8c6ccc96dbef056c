import { useAll } from 'hhs-actors/react';
import { jobKeyOf, jobOf } from './model';
import { ErrorBoundary } from './Notices';
import { useSession } from './session';
import { Sheet } from './Sheet';
import { formatDay, JobStatus } from './widgets';

/** A technician's jobs. The server chooses the sheets that this device keeps, so the page only lists them. */
export function MyJobs({ jobKey }: { jobKey?: string }) {
  const sheets = useAll(useSession().sheets);
  const jobs = [...sheets ?? []].flatMap(([name, entries]) => {
    const job = jobOf(entries);
    return job ? [{ ...job, key: jobKeyOf(name) }] : [];
  }).sort((one, other) => one.due.localeCompare(other.due));
  const selected = jobs.find(job => job.key === jobKey);

  return <div className="split">
    <nav className="stack" aria-label="My jobs">
      <h2>My jobs</h2>
      {jobs.map(job => <a key={job.key} className="card" href={`#Jobs/${job.key}`} aria-current={job === selected}>
        <div className="row"><strong>{job.title}</strong>{job.isClosed && <JobStatus job={job} />}</div>
        {job.customer.name}
        <small>Job {job.key} · {formatDay(job.due)}</small>
      </a>)}
      {sheets && jobs.length === 0 && <p className="empty">You have no open jobs.</p>}
    </nav>
    {selected ? <ErrorBoundary key={selected.key}><Sheet jobKey={selected.key} /></ErrorBoundary> : <p className="card empty">Choose a job.</p>}
  </div>;
}
