import { connect, createServer } from 'node:net'
import Hypercore from 'hypercore'
import { element, measured, timed } from './shared.mjs'

export async function fill (question) { await (await filled(question)).close() }

// Opens what is there, and reads one block.
export async function open ({ folder }) {
  const core = new Hypercore(folder)
  const done = await measured(async () => ({ element: await core.get(500) }))
  await core.close()
  return done
}

export async function serve (question) {
  const core = await filled(question)
  const server = createServer(socket => join(socket, core.replicate(false)))
  await new Promise(done => server.listen(0, '127.0.0.1', done))
  return { port: server.address().port, name: core.key.toString('hex') }
}

export async function sync ({ port, name, folder, count }) {
  const core = new Hypercore(folder, Buffer.from(name, 'hex'))
  const done = await timed(async () => {
    const socket = connect(port, '127.0.0.1')
    join(socket, core.replicate(true))
    await core.download({ start: 0, end: count }).done()
    socket.destroy()
    return { count: core.contiguousLength }
  })
  await core.close()
  return done
}

async function filled ({ count, folder }) {
  const core = new Hypercore(folder)
  for (let from = 0; from < count; from += 100000) {
    await core.append(Array.from({ length: Math.min(100000, count - from) }, (_, i) => Buffer.from(element(from + i))))
  }
  return core
}

export function join (socket, stream) {
  socket.on('error', () => {})
  stream.on('error', () => {})
  socket.pipe(stream).pipe(socket)
}
