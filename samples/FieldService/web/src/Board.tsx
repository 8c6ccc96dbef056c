import { useState } from 'react';
import type { Query, ReplicatedMap } from 'hhs-actors';
import { useAll, useMap } from 'hhs-actors/react';
import type { Customer, Job } from './model';
import { ErrorBoundary } from './Notices';
import { useSession } from './session';
import { Sheet } from './Sheet';
import { formatDay, JobStatus, Table } from './widgets';

const PageSize = 25;
const filters: Record<string, Query<Job>['where']> = {
  'All jobs': {},
  Unassigned: { technicianId: null },
  Assigned: { technicianId: { $ne: null }, isClosed: false },
  Closed: { isClosed: true },
};

/** The office's list of all jobs. Searching, assigning and creating run on this browser's copy, so they work offline. */
export function Board({ jobKey }: { jobKey?: string }) {
  const { hhs } = useSession();
  const board = useMap<Job>(hhs, 'board/all');
  const customers = useAll(useMap<Customer>(hhs, 'customers/all'));
  const [isCreating, setCreating] = useState(false);
  const [search, setSearch] = useState({ title: '', customer: '', filter: 'All jobs', page: 0 });
  const change = (part: Partial<typeof search>) => setSearch({ ...search, page: 0, ...part });
  const found = useAll(board, {
    where: { ...filters[search.filter], title: { $contains: search.title }, 'customer.name': { $contains: search.customer } },
    orderBy: 'due',
    skip: search.page * PageSize,
    take: PageSize + 1,   // One more shows whether there is a next page.
  });
  if (jobKey) return <ErrorBoundary key={jobKey}><Sheet jobKey={jobKey} /></ErrorBoundary>;

  async function create(job: Job) {
    await board!.add(job);
    setCreating(false);
    change({ title: job.title, customer: job.customer.name, filter: 'All jobs' });
  }

  return <div className="stack">
    <div className="row"><h1>Jobs</h1><button className="primary" onClick={() => setCreating(!isCreating)}>New job</button></div>
    {isCreating && board && customers && <NewJob customers={customers} create={create} />}
    <search className="row wrap">
      <SearchBox label="Search titles" value={search.title} onChange={title => change({ title })} />
      <SearchBox label="Search customers" value={search.customer} onChange={customer => change({ customer })} />
      <select aria-label="Status" value={search.filter} onChange={event => change({ filter: event.target.value })}>
        {Object.keys(filters).map(name => <option key={name}>{name}</option>)}
      </select>
    </search>
    <Table columns={['Job', 'Customer', 'Due', 'Technician', 'Status']}>
      {board && found && [...found].slice(0, PageSize).map(([key, job]) => <JobRow key={key} jobKey={key} job={job} board={board} />)}
    </Table>
    <div className="row">
      <button disabled={search.page === 0} onClick={() => change({ page: search.page - 1 })}>Previous</button>
      <small>Page {search.page + 1}</small>
      <button disabled={!found || found.size <= PageSize} onClick={() => change({ page: search.page + 1 })}>Next</button>
    </div>
  </div>;
}

function SearchBox({ label, value, onChange }: { label: string; value: string; onChange: (value: string) => void }) {
  return <input type="search" className="grow" aria-label={label} placeholder={label} value={value} onChange={event => onChange(event.target.value)} />;
}

function JobRow({ jobKey, job, board }: { jobKey: string; job: Job; board: ReplicatedMap<Job> }) {
  const technicians = [...useAll(useSession().staff) ?? []].filter(([, person]) => person.role === 'technician');
  const assign = (id: string) => board.update(jobKey, { technicianId: id || null });
  return <tr>
    <td>{job.technicianId ? <a href={`#Jobs/${jobKey}`}>{job.title}</a> : job.title}<small>Job {jobKey}</small></td>
    <td>{job.customer.name}<small>{job.customer.address}</small></td>
    <td>{formatDay(job.due)}</td>
    <td>
      <select aria-label={`Technician of ${jobKey}`} disabled={job.isClosed} value={job.technicianId ?? ''} onChange={event => assign(event.target.value)}>
        <option value="">Nobody</option>
        {technicians.map(([id, person]) => <option key={id} value={id}>{person.name}</option>)}
      </select>
    </td>
    <td><JobStatus job={job} /></td>
  </tr>;
}

function NewJob({ customers, create }: { customers: Map<string, Customer>; create: (job: Job) => Promise<void> }) {
  function submit(form: FormData) {
    const { title, customerId, due } = Object.fromEntries(form) as Record<string, string>;
    return create({ title, customerId, customer: customers.get(customerId)!, due, technicianId: null, isClosed: false });
  }

  return <form className="card row wrap" action={submit}>
    <input name="title" className="grow" aria-label="Title" placeholder="What needs doing?" maxLength={200} autoComplete="off" required autoFocus />
    <select name="customerId" aria-label="Customer" required>
      {[...customers].map(([id, customer]) => !customer.isErased && <option key={id} value={id}>{customer.name}</option>)}
    </select>
    <input name="due" type="date" aria-label="Due" defaultValue={new Date().toISOString().slice(0, 10)} required />
    <button>Create</button>
  </form>;
}
