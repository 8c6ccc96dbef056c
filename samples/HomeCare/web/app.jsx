import { createRoot } from 'react-dom/client';
import { keepOffline, open } from 'hhs-actors';
import { call, logIn } from './api.js';
import { Carer } from './Carer.jsx';
import { Office } from './Office.jsx';

const root = createRoot(document.getElementById('root'));

/** @param {string} [problem] The reason why the last carer's page did not open. */
async function showLogin(problem) {
  const { carers } = await call('GET', '/demo').catch(() => ({ carers: [] }));
  const choose = carer => {
    localStorage.carer = JSON.stringify(carer);   // so that her page also opens offline
    location.reload();
  };
  root.render(<main>
    <h1>Home care</h1>
    <p>This is a demo: anybody can log in as any carer, and as the office.</p>
    {carers.map(carer => <button key={carer.id} onClick={() => choose(carer)}>Log in as {carer.name}</button>)}
    <p role="alert">{carers.length > 0 ? problem : 'The app is not running, or has no demo login.'}</p>
  </main>);
}

/** @param {{ id: number, name: string }} carer */
async function showCarer(carer) {
  const hhs = await open({ server: '/sync', token: () => logIn(`${carer.id}`) });
  const rows = await hhs.map(`carers/${carer.id}`);
  hhs.onSignedOut(() => {
    localStorage.removeItem('carer');
    showLogin();
  });
  root.render(<><Carer name={carer.name} hhs={hhs} rows={rows} /><Office rows={rows} /></>);
}

if (localStorage.carer) await showCarer(JSON.parse(localStorage.carer)).catch(error => showLogin(error.message));
else await showLogin();
await keepOffline({ server: '/sync' });
