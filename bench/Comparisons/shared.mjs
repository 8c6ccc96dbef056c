// As in PeersScenario.cs.
export const key = i => (Math.imul(i, 2654435761) >>> 0).toString(16).padStart(8, '0')

export const element = i => `item ${key(i)}`

// As in PartsData.cs: 96 characters that do not compress below half of that.
export const row = i => {
  let text = ''
  for (let word = 0, x = i + 1; word < 12; word++) {
    x = Math.imul(x ^ (x >>> 15), 2246822519)
    x = Math.imul(x ^ (x >>> 13), 3266489917) + word
    text += (x >>> 0).toString(16).padStart(8, '0')
  }
  return text
}

export const pause = ms => new Promise(done => setTimeout(done, Math.max(ms, 0)))

// The clock of the machine, the same in all its processes.
export const now = () => Number(process.hrtime.bigint()) / 1e6

export const timed = async work => {
  const began = now()
  const result = await work()
  return { ...result, ms: now() - began }
}

// How long each change took to be heard: its value is when it was made.
export class Delays {
  all = []
  heard (made) { this.all.push(now() - made) }
  take () { return { delays: this.all.splice(0) } }
}

// What it keeps in memory, too: `kept` is let go of afterwards.
export async function measured (work) {
  const before = memory()
  const { ms, ...kept } = await timed(work)
  const result = { ms, memory: memory() - before }
  Object.keys(kept)
  return result
}

function memory () {
  globalThis.gc()
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}
