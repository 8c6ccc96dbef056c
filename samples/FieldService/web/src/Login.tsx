import { useEffect, useState } from 'react';
import { api, type Me } from './session';

export function Login({ problem }: { problem?: string }) {
  const [failure, setFailure] = useState<string>();
  const [demo, setDemo] = useState<{ password: string | null }>();
  useEffect(() => { api<typeof demo>('GET', 'demo').then(setDemo, error => setFailure(error.message)); }, []);

  async function logIn(form: FormData) {
    localStorage.setItem('me', JSON.stringify(await api<Me>('POST', 'login', Object.fromEntries(form))));
    location.replace('/');
  }

  return <form className="card stack login" action={form => logIn(form).catch(error => setFailure(error.message))}>
    <h1>Field Service</h1>
    <label>User name <input name="name" autoComplete="username" required autoFocus /></label>
    <label>Password <input name="password" type="password" autoComplete="current-password" required /></label>
    <button className="primary">Log in</button>
    <div role="alert" className="danger">{failure ?? problem}</div>
    {demo?.password && <small>Try the technicians tina and tom, the dispatcher dora, or the admin adam. The password is {demo.password}</small>}
  </form>;
}
