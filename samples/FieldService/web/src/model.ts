// The items of the synced collections. SyncedData.cs has the same types, and the server refuses items that do not fit them.
import type { Attachment } from 'hhs-actors';

export type Role = 'technician' | 'dispatcher' | 'admin';
export type Person = { name: string; role: Role };
export type Customer = { name: string; address: string; isErased: boolean };
export type Part = { name: string; cents: number; delivered: number; used: number };
export type Job = { title: string; customerId: string; customer: Customer; due: string; technicianId: string | null; isClosed: boolean };

export type WorkDetails =
  | { kind: 'note'; text: string }
  | { kind: 'photo'; file: Attachment }
  | { kind: 'part'; partId: string; count: number }
  | { kind: 'completion' };
export type Work = WorkDetails & { authorId: string; time: string };
export type SheetEntry = Work | { kind: 'assignment'; job: Job };

/** Returns the job of a sheet. A sheet has none before it arrives, and after it is erased. */
export function jobOf(entries: Map<string, SheetEntry> | undefined) {
  const entry = entries?.get('assignment');
  return entry?.kind === 'assignment' ? { ...entry.job, isClosed: entries!.has('completion') } : undefined;
}

export const jobKeyOf = (sheetName: string) => sheetName.slice('sheets/'.length);
