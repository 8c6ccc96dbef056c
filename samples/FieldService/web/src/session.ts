import { createContext, use } from 'react';
import type { Hhs } from 'hhs-actors';
import type { Part, Person, Role, SheetEntry } from './model';

/** The page remembers this to start offline. It only chooses the screens: the server decides what a user gets. */
export type Me = { id: string; role: Role };

export async function openSession(hhs: Hhs, me: Me) {
  const [staff, parts, sheets] = await Promise.all([hhs.map<Person>('staff/all'), hhs.map<Part>('parts/all'), hhs.maps<SheetEntry>('sheets')]);
  return { me, hhs, staff, parts, sheets };
}

export const Session = createContext<Awaited<ReturnType<typeof openSession>> | null>(null);
export const useSession = () => use(Session)!;

/** Calls an endpoint of Api.cs. */
export async function api<T>(method: string, path: string, body?: object): Promise<T> {
  const request: RequestInit = { method, cache: 'no-store', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`/api/${path}`, request).catch(() => null);
  if (!response) throw new Error('This needs a connection to the server.');
  if (!response.ok) throw new Error(response.status === 401 ? 'The login is not valid.' : `The server answered with error ${response.status}.`);
  return JSON.parse(await response.text() || 'null');
}
