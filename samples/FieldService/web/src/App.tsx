import { useSyncExternalStore, type ComponentType } from 'react';
import { isCurrent } from 'hhs-actors';
import { useSync } from 'hhs-actors/react';
import { Board } from './Board';
import { Customers } from './Customers';
import type { Role } from './model';
import { MyJobs } from './MyJobs';
import { ErrorBoundary, FailedAction, FirstSync, RejectedWrites } from './Notices';
import { Audit, Devices, Invoices } from './Reports';
import { api, useSession } from './session';
import { UserName } from './widgets';

const screensByRole: Record<Role, Record<string, ComponentType<{ jobKey?: string }>>> = {
  technician: { Jobs: MyJobs },
  dispatcher: { Jobs: Board, Invoices, Audit },
  admin: { Devices, Customers, Jobs: Board, Invoices, Audit },
};

export function App({ showLogin }: { showLogin: (problem?: string) => void }) {
  const { me, hhs } = useSession();
  const sync = useSync(hhs);
  const { status, trouble, unsaved, rejected } = sync;
  const route = useSyncExternalStore(onHashChange, () => location.hash.slice(1));
  const [wanted, jobKey] = route.split('/');
  const names = Object.keys(screensByRole[me.role]);
  const current = names.includes(wanted) ? wanted : names[0];
  const Screen = screensByRole[me.role][current];
  const isOnline = status === 'online';
  const pending = unsaved > 0 ? `${unsaved} unsaved` : rejected.length > 0 ? `${rejected.length} rejected` : null;

  async function logOut() {
    // signOut deletes this browser's copy, so it refuses while that has the only copy of some work.
    const refusal = await hhs.signOut().catch((error: Error) => error);
    if (refusal && !confirm(`Log out and lose work? ${refusal.message}`)) return;
    if (refusal) await hhs.signOut({ lose: true });
    localStorage.removeItem('me');
    await api('POST', 'logout').catch(() => showLogin('Your data is deleted here, but the server could not end your login.'));
  }

  return <>
    <header>
      <strong>Field Service</strong>
      <nav>{names.length > 1 && names.map(name => <a key={name} href={`#${name}`} aria-current={name === current}>{name}</a>)}</nav>
      <span role="status" className={`badge ${isOnline && !pending ? 'good' : 'warning'}`} title={trouble ?? undefined}>
        {isCurrent(sync) ? `${isOnline ? 'Online' : 'Offline'} · ${pending ?? 'all saved'}` : 'Starting…'}
      </span>
      <span className="user"><UserName id={me.id} /></span>
      {status === 'expired' ? <button onClick={() => showLogin()}>Log in again</button> : <button onClick={logOut}>Log out</button>}
    </header>
    <main>
      <FirstSync hhs={hhs} />
      <FailedAction />
      <RejectedWrites />
      <ErrorBoundary key={current}><Screen jobKey={jobKey} /></ErrorBoundary>
    </main>
  </>;
}

function onHashChange(notify: () => void) {
  addEventListener('hashchange', notify);
  return () => removeEventListener('hashchange', notify);
}
