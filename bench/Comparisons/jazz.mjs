// Classic Jazz: a sync server in memory, which also serves the page, and a founder who writes all posts to one CoMap.
// package.json overrides its two native cores, which nothing here loads. One of them would install React Native.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { LocalNode } from 'cojson'
import { createWebSocketPeer } from 'cojson-transport-ws'
import { WasmCrypto } from 'cojson/crypto/WasmCrypto'
import { build } from 'esbuild'
import { WebSocket, WebSocketServer } from 'ws'

const crypto = await WasmCrypto.create()

/**
 * Writes each post as a private transaction, and returns the invitation for jazz-page.mjs.
 * @param {{ posts: Record<string, object>, page?: string }} question `page` is the site's HTML.
 */
export async function found ({ posts, page = '<!DOCTYPE html>' }) {
  const port = await listen(page)
  const server = createWebSocketPeer({ id: 'server', role: 'server', expectPings: false, websocket: new WebSocket(`ws://127.0.0.1:${port}`) })
  const { node } = await LocalNode.withNewlyCreatedAccount({ creationProps: { name: 'founder' }, peers: [server], crypto })
  const group = node.createGroup()
  const map = group.createMap()
  for (const [index, [key, post]] of Object.entries(posts).entries()) {
    map.set(key, post)
    if (index % 200 === 0) await new Promise(setImmediate)
  }
  const secret = group.createInvite('writer')
  await node.syncManager.waitForAllCoValuesSync(900_000)
  return { port, map: map.id, group: group.id, secret }
}

/** @param {string} page */
async function listen (page) {
  const { outputFiles } = await build({ entryPoints: ['jazz-page.mjs'], bundle: true, minify: true, format: 'esm', write: false })
  const http = createServer((request, response) => request.url === '/group-page.mjs'
    ? response.writeHead(200, { 'content-type': 'text/javascript', 'cache-control': 'max-age=3600' }).end(outputFiles[0].contents)
    : response.writeHead(200, { 'content-type': 'text/html' }).end(page))
  await once(http.listen(0, '127.0.0.1'), 'listening')

  const secret = crypto.newRandomAgentSecret()
  const node = new LocalNode(secret, crypto.newRandomSessionID(crypto.getAgentID(secret)), crypto)
  let devices = 0
  new WebSocketServer({ server: http }).on('connection', websocket => node.syncManager.addPeer(
    createWebSocketPeer({ id: `device ${devices++}`, role: 'client', websocket, expectPings: false, deletePeerStateOnClose: true })))
  return http.address().port
}
