import { Component, useEffect, useState, type ReactNode } from 'react';
import type { Hhs } from 'hhs-actors';
import { useSync } from 'hhs-actors/react';
import { jobKeyOf, type Job, type Work } from './model';
import { useSession } from './session';
import { WorkContent } from './Sheet';

/** Shows how much has arrived of the collections that this browser downloads for the first time. */
export function FirstSync({ hhs }: { hhs: Hhs }) {
  const { progress } = useSync(hhs);
  if (!progress) return null;
  const { received, expected } = progress;
  return <label className="card row">Downloading <progress className="grow" value={expected ? received / expected : undefined} /></label>;
}

/** Lists the writes that the server has refused, so that the user can pass the work on. */
export function RejectedWrites() {
  const { hhs } = useSession();
  const { rejected } = useSync(hhs);
  if (rejected.length === 0) return null;
  return <section role="alert" className="card notice stack">
    <div className="row"><strong>These changes were not saved</strong><button onClick={() => hhs.dismissRejected()}>Dismiss</button></div>
    {rejected.map(({ name, key, item, reason }, i) => <div key={i}>
      {name === 'board/all'
        ? <>Job {key}: {(item as Partial<Job> | null)?.title ?? 'An edit'}</>
        : <>Job {jobKeyOf(name)}: {item ? <WorkContent work={item as Work} /> : 'A removal'}</>}
      <small>{reason}</small>
    </div>)}
  </section>;
}

/** Shows the error of any event handler whose promise has failed. */
export function FailedAction() {
  const [message, setMessage] = useState('');
  useEffect(() => {
    const show = (event: PromiseRejectionEvent) => setMessage(event.reason?.message ?? 'That did not work.');
    addEventListener('unhandledrejection', show);
    return () => removeEventListener('unhandledrejection', show);
  }, []);
  return message && <div role="alert" className="card notice row">{message}<button onClick={() => setMessage('')}>OK</button></div>;
}

/** Shows why a collection cannot be opened, for example for the first time while offline. */
export class ErrorBoundary extends Component<{ children: ReactNode }> {
  state: { error?: Error } = {};

  static getDerivedStateFromError = (error: Error) => ({ error });

  render() {
    if (!this.state.error) return this.props.children;
    return <div role="alert" className="card notice row">
      {this.state.error.message}
      <button onClick={() => this.setState({ error: undefined })}>Try again</button>
    </div>;
  }
}
