// A visit in classic Jazz, with WebAssembly cryptography and IndexedDB. It is the counterpart of group-page.mjs.
import { LocalNode } from 'cojson'
import { getIndexedDBStorage } from 'cojson-storage-indexeddb'
import { createWebSocketPeer } from 'cojson-transport-ws'
import { WasmCrypto } from 'cojson/crypto/WasmCrypto'

/**
 * Shows the newest posts, and writes one. A next visit has no server, so it can only succeed from the store.
 * @param {string} kind
 * @param {string} invitation
 */
export async function visitMap (kind, invitation) {
  const host = { crypto: await WasmCrypto.create(), storage: await getIndexedDBStorage() }
  const node = kind === 'Join'
    ? await join(host, JSON.parse(invitation))
    : await LocalNode.withLoadedAccount({ ...host, ...JSON.parse(localStorage.account), peers: [] })
  const { core } = await node.load(localStorage.map)
  if (core.isStreaming()) await core.waitForFullStreaming()
  const map = core.getCurrentContent()
  const threads = Object.values(map.asObject()).filter(post => !post.replyTo)
  const newest = threads.sort((one, other) => other.at - one.at).slice(0, 10).map(post => post.text).join('|')
  map.set(crypto.randomUUID(), { by: 'me', at: -1, text: 'Hello' })
  return async () => {
    await node.syncManager.waitForAllCoValuesSync(600_000)
    return { screen: { newest, posts: map.keys().length } }
  }
}

/**
 * @param {object} host
 * @param {{ port: number, map: string, group: string, secret: string }} invitation
 */
async function join (host, { port, map, group, secret }) {
  const server = createWebSocketPeer({ id: 'server', role: 'server', expectPings: false, websocket: new WebSocket(`ws://127.0.0.1:${port}`) })
  const { node, ...account } = await LocalNode.withNewlyCreatedAccount({ ...host, creationProps: { name: 'guest' }, peers: [server] })
  await node.acceptInvite(group, secret)
  Object.assign(localStorage, { map, account: JSON.stringify(account) })
  return node
}
