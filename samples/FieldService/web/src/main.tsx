import { createRoot } from 'react-dom/client';
import { keepOffline } from 'hhs-actors';
import { App } from './App';
import { Login } from './Login';
import { openSession, Session, type Me } from './session';

const root = createRoot(document.getElementById('root')!);
const showLogin = (problem?: string) => root.render(<Login problem={problem} />);

async function showApp(me: Me) {
  const session = await openSession(me);
  session.hhs.onSignedOut(() => showLogin());
  root.render(<Session value={session}><App showLogin={showLogin} /></Session>);
}

const me = localStorage.getItem('me');
if (me) await showApp(JSON.parse(me)).catch(error => showLogin(error.message));
else showLogin();
if (import.meta.env.PROD) await keepOffline({ server: '/sync' });
