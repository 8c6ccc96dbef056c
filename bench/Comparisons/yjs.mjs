import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import WebSocket, { WebSocketServer } from 'ws'
import * as Y from 'yjs'
import { LeveldbPersistence } from 'y-leveldb'
import { WebsocketProvider } from 'y-websocket'
import { getYDoc, setPersistence, setupWSConnection } from '@y/websocket-server/utils'
import { Delays, element, measured, now, pause, timed } from './shared.mjs'

const delays = new Delays()

export function save ({ trace, file }) {
  const doc = new Y.Doc()
  const text = doc.getText('text')
  for (const [index, inserted] of JSON.parse(readFileSync(trace))) {
    if (inserted) text.insert(index, inserted)
    else text.delete(index, 1)
  }
  const state = Y.encodeStateAsUpdate(doc)
  writeFileSync(file, state)
  return { bytes: state.length, text: text.toString() }
}

export const load = ({ file }) => timed(() => {
  const doc = new Y.Doc()
  Y.applyUpdate(doc, readFileSync(file))
  return { text: doc.getText('text').toString() }
})

// Types into the stored text, a transaction a keystroke, and takes that back.
export async function undo ({ file, index, typed }) {
  const doc = new Y.Doc()
  Y.applyUpdate(doc, readFileSync(file))
  const text = doc.getText('text'), steps = new Y.UndoManager(text, { captureTimeout: Infinity })
  for (const [i, letter] of [...typed].entries()) text.insert(index + i, letter)
  const before = text.toString()
  const { ms } = await timed(() => { steps.undo() })
  return { ms, before, text: text.toString() }
}

export function fill ({ count, folder }) {
  const doc = new Y.Doc()
  put(doc, count)
  writeFileSync(join(folder, 'state'), Y.encodeStateAsUpdate(doc))
}

export const open = ({ folder }) => measured(() => {
  const doc = new Y.Doc()
  Y.applyUpdate(doc, readFileSync(join(folder, 'state')))
  return { has: doc.getMap('set').has(element(500)), doc }
})

// A server with what it has on disk, as y-websocket's own.
export async function serve ({ count, folder }) {
  const store = new LeveldbPersistence(folder)
  const filled = new Y.Doc()
  put(filled, count)
  await store.storeUpdate('bench', Y.encodeStateAsUpdate(filled))
  const loading = []
  setPersistence({ bindState: (name, doc) => loading.push(bind(store, name, doc)), writeState: async () => {} })
  const doc = getYDoc('bench')
  await Promise.all(loading)
  doc.getMap('live').observe(event => { for (const key of event.keysChanged) delays.heard(doc.getMap('live').get(key)) })
  doc.conns.set({ readyState: 1, send () {} }, new Set())   // or it is forgotten when the last client leaves
  const server = createServer()
  const sockets = new WebSocketServer({ server })
  sockets.on('connection', setupWSConnection)
  await new Promise(done => server.listen(0, '127.0.0.1', done))
  return { port: server.address().port }
}

export const heard = () => delays.take()

export async function sync ({ port, folder }) {
  const doc = new Y.Doc()
  const store = new LeveldbPersistence(folder)
  const done = await timed(async () => {
    let stored
    doc.on('update', update => { stored = store.storeUpdate('bench', update) })
    const provider = connect(port, doc)
    await synced(provider)
    await stored
    provider.destroy()
    return { count: doc.getMap('set').size }
  })
  await store.destroy()
  return done
}

let writer

export async function write ({ port, count, wait }) {
  if (!writer) {
    writer = new Y.Doc()
    await synced(connect(port, writer))
  }
  for (let i = 0; i < count; i++) {
    writer.getMap('live').set(`change ${i}`, now())
    await pause(wait)
  }
}

// Stays connected, and does nothing.
export async function stay ({ port }) { await synced(connect(port, new Y.Doc())) }

let crowd

export async function gather ({ port, count }) {
  process.setMaxListeners(0)   // each client waits for the end of the process
  crowd = Array.from({ length: count }, () => connect(port, new Y.Doc()))
  await Promise.all(crowd.map(synced))
  crowd[0].doc.getText('text').insert(0, 'x'.repeat(1000))
  for (const [i, { awareness }] of crowd.entries()) awareness.setLocalStateField('user', { name: `Person ${i}` })
  while (crowd.some(({ doc, awareness }) => doc.getText('text').length === 0 || awareness.getStates().size < count)) await pause(20)
}

// Each moves once in `every` ms, one after the other. Done when everybody sees everybody's last cursor.
export async function move ({ from, moves, every }) {
  const began = now()
  for (let turn = 0; turn < moves * crowd.length; turn++) {
    await pause(began + turn * every / crowd.length - now())
    const { doc, awareness } = crowd[turn % crowd.length]
    const at = Y.createRelativePositionFromTypeIndex(doc.getText('text'), from + Math.floor(turn / crowd.length))
    awareness.setLocalStateField('cursor', { anchor: at, head: at })
  }
  const last = JSON.stringify(crowd[0].awareness.getLocalState().cursor)
  const seesAll = ({ awareness }) => [...awareness.getStates().values()].filter(({ cursor }) => JSON.stringify(cursor) === last).length === crowd.length
  while (!crowd.every(seesAll)) await pause(20)
}

const put = (doc, count) => doc.transact(() => { for (let i = 0; i < count; i++) doc.getMap('set').set(element(i), true) })

const connect = (port, doc) => new WebsocketProvider(`ws://127.0.0.1:${port}`, 'bench', doc, { WebSocketPolyfill: WebSocket, disableBc: true })

const synced = provider => new Promise(done => provider.on('sync', is => is && done()))

async function bind (store, name, doc) {
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(await store.getYDoc(name)))
  doc.on('update', update => { store.storeUpdate(name, update) })
}
