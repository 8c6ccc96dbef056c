import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { WebSocketServer } from 'ws'
import { next as A } from '@automerge/automerge'
import { Repo } from '@automerge/automerge-repo'
import { WebSocketClientAdapter, WebSocketServerAdapter } from '@automerge/automerge-repo-network-websocket'
import { NodeFSStorageAdapter } from '@automerge/automerge-repo-storage-nodefs'
import { Delays, element, now, pause, timed } from './shared.mjs'

const delays = new Delays()

export function save ({ trace, file }) {
  let doc = A.from({ text: '' })
  const edits = JSON.parse(readFileSync(trace))
  // A hundred a change, as when somebody's typing is gathered.
  for (let from = 0; from < edits.length; from += 100) {
    doc = A.change(doc, d => {
      for (const [index, inserted] of edits.slice(from, from + 100)) A.splice(d, ['text'], index, inserted ? 0 : 1, inserted ?? '')
    })
  }
  const state = A.save(doc)
  writeFileSync(file, state)
  return { bytes: state.length, text: doc.text }
}

export const load = ({ file }) => timed(() => ({ text: A.load(readFileSync(file)).text }))

export async function serve ({ count, folder }) {
  let filled = A.from({ set: {}, live: {} })
  // A thousand a change: each copies the whole map, so one by one would take minutes.
  for (let from = 0; from < count; from += 1000) {
    filled = A.change(filled, d => { for (let i = from; i < Math.min(count, from + 1000); i++) d.set[element(i)] = true })
  }
  const server = createServer()
  await new Promise(done => server.listen(0, '127.0.0.1', done))
  const repo = new Repo({ network: [new WebSocketServerAdapter(new WebSocketServer({ server }))], storage: new NodeFSStorageAdapter(folder) })
  const handle = repo.import(A.save(filled))
  await repo.flush()
  handle.on('change', ({ patches, patchInfo }) => {
    for (const patch of patches) if (patch.path[0] === 'live' && patch.path.length === 2) delays.heard(patchInfo.after.live[patch.path[1]])
  })
  return { port: server.address().port, name: handle.url }
}

export const heard = () => delays.take()

export async function sync ({ port, name, folder }) {
  const repo = connect(port, new NodeFSStorageAdapter(folder))
  const done = await timed(async () => {
    const handle = await repo.find(name)
    await repo.flush()
    return { count: Object.keys(handle.doc().set).length }
  })
  await repo.shutdown()
  return done
}

let writer

export async function write ({ port, name, count, wait }) {
  writer ??= await connect(port).find(name)
  for (let i = 0; i < count; i++) {
    writer.change(d => { d.live[`change ${i}`] = now() })
    await pause(wait)
  }
}

const connect = (port, storage) => new Repo({ network: [new WebSocketClientAdapter(`ws://127.0.0.1:${port}`)], storage })
