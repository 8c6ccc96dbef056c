import { useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { isCurrent, keepOffline, open } from 'hhs-actors';
import { useAll, useSync } from 'hhs-actors/react';

const call = (method, url) => fetch(url, { method }).then(answer => answer.ok ? answer : Promise.reject(new Error(`${url}: ${answer.status}`)));
const loadingPeople = call('GET', '/people').then(answer => answer.json(), () => []);   // nobody while offline
const root = createRoot(document.getElementById('root'));

// The page remembers the team, to find its board offline. The server alone decides who gets that board.
const logIn = person => call('POST', `/login/${person.name}`).then(() => { localStorage.me = JSON.stringify(person); location.reload(); });
const showLogin = problem => root.render(<Login problem={problem} />);

function usePeople() {
  const [people, setPeople] = useState([]);
  useEffect(() => { loadingPeople.then(setPeople); }, []);
  return people;
}

function Login({ problem }) {
  return <>
    <p>Demo users have no password: anybody can log in as any of them.</p>
    {usePeople().map(p => <button key={p.name} onClick={() => logIn(p).catch(alert)}>{p.name}, {p.isEditor ? 'editor' : 'viewer'} of team {p.team}</button>)}
    <p role="alert">{problem}</p>
  </>;
}

function FirstSync({ hhs }) {
  const { progress } = useSync(hhs);
  return <label>Loading… {progress && <progress max={progress.expected} value={progress.expected ? progress.received : undefined} />}</label>;
}

function Board({ me, hhs, board }) {
  const cards = useAll(board) ?? [], sync = useSync(board), people = usePeople();
  const { access, status, unsaved, rejected, trouble } = sync;
  const [problem, setProblem] = useState(''), fail = error => setProblem(error.message);
  const logOut = async () => {
    const lose = isCurrent(sync) && unsaved > 0;
    if (lose && !confirm('Lose your unsaved changes?')) return;
    await hhs.signOut({ lose });   // first: it deletes this browser's copy, or refuses
    localStorage.removeItem('me');
    await call('POST', '/logout').catch(() => showLogin('Your cards are deleted here, but the server could not end your login.'));
  };
  return <>
    <h1>Team {me.team}</h1>
    <p role="status">{me.name}: {isCurrent(sync) ? `${status}, access: ${access}, ${unsaved} unsaved` : 'starting…'}</p>
    {trouble && <p>{trouble}</p>}
    {status === 'expired' && <button onClick={() => logIn(me).catch(fail)}>Log in again</button>}
    <button onClick={() => logOut().catch(fail)}>Log out</button> <a href="/report">Report</a>
    <fieldset disabled={access !== 'write'}>
      <form action={form => board.add({ title: form.get('title'), done: false }).catch(fail)}><input name="title" placeholder="New card" required /></form>
      {[...cards].map(([key, { title, done }]) =>
        <label key={key}><input type="checkbox" checked={done} onChange={() => board.update(key, { done: !done }).catch(fail)} />{title}</label>)}
      {people.filter(p => p.team === me.team && p.name !== me.name).map(({ name }) =>
        <button key={name} onClick={() => call('DELETE', `/people/${name}`).then(() => location.reload(), fail)}>Remove {name}</button>)}
    </fieldset>
    {rejected.length > 0 && <p role="alert">
      Rejected: {rejected.map(({ item }) => item?.title ?? 'a removal').join(', ')}
      <button onClick={() => board.dismissRejected().catch(fail)}>Dismiss</button>
    </p>}
    <p role="alert">{problem}</p>
  </>;
}

async function showBoard(me) {
  const hhs = await open({
    server: '/sync',
    storedResults: true,   // the last visit's cards show while the runtime starts
  });
  hhs.onSignedOut(() => showLogin());   // in each tab
  root.render(<FirstSync hhs={hhs} />);
  root.render(<Board me={me} hhs={hhs} board={await hhs.map(`boards/${me.team}`)} />);
  await hhs.ready;   // fails if the runtime cannot start
}

if (localStorage.me) await showBoard(JSON.parse(localStorage.me)).catch(error => showLogin(error.message));
else showLogin();
await keepOffline({ server: '/sync' });
