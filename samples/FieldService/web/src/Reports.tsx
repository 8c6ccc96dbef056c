// These screens read the server's own tables, so they need a connection.
import { useEffect, useState, type ReactNode } from 'react';
import { useAll, useMap } from 'hhs-actors/react';
import type { Customer } from './model';
import { api, useSession } from './session';
import { formatCents, formatTime, Table, UserName } from './widgets';

type Invoice = { id: number; jobKey: string; customerId: string; cents: number; time: string };
type AuditRow = { userId: string; action: string; jobKey: string | null; time: string };
type Device = { userId: string; isConnected: boolean; lastSeen: string; behind: string[]; obsoleteCopies: number };

export function Invoices() {
  const customers = useAll(useMap<Customer>(useSession().hhs, 'customers/all'));
  return <Report<Invoice> title="Invoices" path="invoices" columns={{
    Invoice: invoice => `No. ${invoice.id}`,
    Job: invoice => invoice.jobKey,
    Customer: invoice => customers?.get(invoice.customerId)?.name,
    Amount: invoice => formatCents(invoice.cents),
    Written: invoice => formatTime(invoice.time),
  }} />;
}

export function Audit() {
  return <Report<AuditRow> title="Audit trail" path="audit" columns={{
    User: row => <UserName id={row.userId} />,
    Action: row => row.action,
    Job: row => row.jobKey,
    Received: row => formatTime(row.time),
  }} />;
}

export function Devices() {
  return <Report<Device> title="Devices" path="devices" columns={{
    User: device => <UserName id={device.userId} />,
    Connection: device => device.isConnected ? <span className="badge good">Online</span> : <span className="badge">Offline</span>,
    Data: device => device.behind.length === 0 ? 'Up to date' : <span className="warning">Behind in {device.behind.join(', ')}</span>,
    'Copies to erase': device => device.obsoleteCopies > 0 ? <span className="warning">{device.obsoleteCopies}</span> : 'None',
    'Last seen': device => formatTime(device.lastSeen),
  }} />;
}

function Report<Row>({ title, path, columns }: { title: string; path: string; columns: Record<string, (row: Row) => ReactNode> }) {
  const [{ rows, problem }, setResult] = useState<{ rows?: Row[]; problem?: string }>({});
  useEffect(() => {
    const load = () => api<Row[]>('GET', path).then(rows => setResult({ rows }), error => setResult({ problem: error.message }));
    const timer = setInterval(load, 2000);
    load();
    return () => clearInterval(timer);
  }, [path]);

  return <>
    <h1>{title}</h1>
    {problem ? <p className="card empty">{problem}</p> : <Table columns={Object.keys(columns)}>
      {rows?.map((row, i) => <tr key={i}>{Object.entries(columns).map(([name, cell]) => <td key={name}>{cell(row)}</td>)}</tr>)}
    </Table>}
  </>;
}
