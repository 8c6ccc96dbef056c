import { connect, createServer } from 'node:net'
import Hyperbee from 'hyperbee'
import Hypercore from 'hypercore'
import { join } from './hypercore.mjs'
import { key, row, timed } from './shared.mjs'

const settings = { keyEncoding: 'utf-8', valueEncoding: 'utf-8' }

export async function serve ({ count, folder }) {
  const core = new Hypercore(folder)
  const tree = new Hyperbee(core, settings)
  for (let from = 0; from < count; from += 10000) {
    const batch = tree.batch()
    for (let i = from; i < Math.min(from + 10000, count); i++) await batch.put(key(i), row(i))
    await batch.flush()
  }
  const server = createServer(socket => join(socket, core.replicate(false)))
  await new Promise(done => server.listen(0, '127.0.0.1', done))
  return { port: server.address().port, name: core.key.toString('hex') }
}

// Somebody who has nothing reads a range, and fetches the blocks that this takes.
export async function range ({ port, name, folder, upTo }) {
  const core = new Hypercore(folder, Buffer.from(name, 'hex'))
  const done = await timed(async () => {
    const socket = connect(port, '127.0.0.1')
    join(socket, core.replicate(true))
    await core.update({ wait: true })
    let count = 0
    for await (const _ of new Hyperbee(core, settings).createReadStream({ lt: upTo })) count++
    socket.destroy()
    return { count }
  })
  await core.close()
  return done
}
