import { readFileSync, writeFileSync } from 'node:fs'
import { LoroDoc } from 'loro-crdt'
import { timed } from './shared.mjs'

export function save ({ trace, file }) {
  const doc = new LoroDoc()
  const text = doc.getText('text')
  for (const [index, inserted] of JSON.parse(readFileSync(trace))) {
    if (inserted) text.insert(index, inserted)
    else text.delete(index, 1)
  }
  doc.commit()
  const state = doc.export({ mode: 'snapshot' })
  writeFileSync(file, state)
  return { bytes: state.length, text: text.toString() }
}

// The stored text, read once as an editor would, is made what it was after the first `edits` of the trace.
export async function rewind ({ file, edits }) {
  const doc = LoroDoc.fromSnapshot(readFileSync(file))
  doc.getText('text').toString()
  const [{ peer }] = doc.frontiers()
  const { ms } = await timed(() => {
    doc.revertTo([{ peer, counter: edits - 1 }])
    doc.commit()
  })
  return { ms, text: doc.getText('text').toString() }
}

export const load = ({ file }) => timed(() => ({ text: LoroDoc.fromSnapshot(readFileSync(file)).getText('text').toString() }))
