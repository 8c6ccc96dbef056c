// The server of HocuspocusCompany.cs. It stores each document in a file, and accepts any token.
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Database } from '@hocuspocus/extension-database'
import { Server } from '@hocuspocus/server'

/** @type {Server} */
let server

/**
 * @param {{ folder: string }} options
 * @returns {Promise<{ port: number }>}
 */
export async function start ({ folder }) {
  const files = new Database({
    fetch: ({ documentName }) => readFile(join(folder, documentName)),
    store: ({ documentName, state }) => writeFile(join(folder, documentName), state, { flush: true })
  })
  server = new Server({ address: '127.0.0.1', port: 0, quiet: true, extensions: [files], onAuthenticate: async ({ token }) => ({ user: token }) })
  await server.listen()
  return { port: server.address.port }
}

/** Saves the documents that have changed, and stops. */
export async function stop () {
  await server.destroy()
}
