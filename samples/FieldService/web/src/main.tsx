import { createRoot } from 'react-dom/client';
import { keepOffline, open } from 'hhs-actors';
import { App } from './App';
import { Login } from './Login';
import { FirstSync } from './Notices';
import { openSession, Session, type Me } from './session';

const root = createRoot(document.getElementById('root')!);
const showLogin = (problem?: string) => root.render(<Login problem={problem} />);

async function showApp(me: Me) {
  // With stored results, the last visit's lists show while the runtime starts.
  const hhs = await open({ server: '/sync', storedResults: true });
  hhs.onSignedOut(() => showLogin());
  root.render(<main><p className="empty">Loading…</p><FirstSync hhs={hhs} /></main>);
  const session = await openSession(hhs, me);
  root.render(<Session value={session}><App showLogin={showLogin} /></Session>);
  await hhs.ready;   // It fails if the runtime cannot start.
}

const me = localStorage.getItem('me');
if (me) await showApp(JSON.parse(me)).catch(error => showLogin(error.message));
else showLogin();
if (import.meta.env.PROD) await keepOffline({ server: '/sync' });
