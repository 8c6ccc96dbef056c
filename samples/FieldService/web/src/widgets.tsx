import type { ReactNode } from 'react';
import { useAll } from 'hhs-actors/react';
import type { Job } from './model';
import { useSession } from './session';

export const formatDay = (day: string) => new Date(`${day}T00:00`).toLocaleDateString('en-GB', { dateStyle: 'medium' });
export const formatTime = (time: string) => new Date(time).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
export const formatCents = (cents: number) => (cents / 100).toLocaleString('en-GB', { style: 'currency', currency: 'EUR' });

export function UserName({ id }: { id: string }) {
  return useAll(useSession().staff)?.get(id)?.name;
}

export function JobStatus({ job }: { job: Job }) {
  if (job.isClosed) return <span className="badge good">Closed</span>;
  return job.technicianId ? <span className="badge active">Assigned</span> : <span className="badge">Unassigned</span>;
}

/** A table whose rows are undefined while they load. */
export function Table({ columns, children }: { columns: string[]; children: ReactNode[] | undefined }) {
  return <div className="card table">
    <table>
      <thead><tr>{columns.map(column => <th key={column}>{column}</th>)}</tr></thead>
      <tbody>{children}</tbody>
    </table>
    {!children?.length && <p className="empty">{children ? 'Nothing found.' : 'Loading…'}</p>}
  </div>;
}
