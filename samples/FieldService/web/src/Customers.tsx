import { useState } from 'react';
import { useAll, useMap } from 'hhs-actors/react';
import type { Customer } from './model';
import { api, useSession } from './session';
import { Table } from './widgets';

export function Customers() {
  const customers = useAll(useMap<Customer>(useSession().hhs, 'customers/all'), { orderBy: 'name', take: 1000 });
  const [progress, setProgress] = useState('');

  async function erase(id: string, { name }: Customer) {
    if (!confirm(`Erase ${name} with all jobs, notes and photos? This cannot be undone.`)) return;
    setProgress('Erasing…');
    setProgress(await api('DELETE', `customers/${id}`).then(
      () => 'The customer is erased. Offline devices erase their copies when they connect.',
      error => `${error.message} Erase the customer again.`));
  }

  return <>
    <h1>Customers</h1>
    {progress && <p role="status" className="card notice">{progress}</p>}
    <Table columns={['Customer', 'Address', '']}>
      {customers && [...customers].map(([id, customer]) => <tr key={id}>
        <td>{customer.name}<small>{id}</small></td>
        <td>{customer.address}</td>
        <td><button className="danger" onClick={() => erase(id, customer)}>{customer.isErased ? 'Erase again' : 'Erase'}</button></td>
      </tr>)}
    </Table>
  </>;
}
