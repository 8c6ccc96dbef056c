// The devices of HocuspocusCompany.cs. Each has one WebSocket for all its documents. ICompany.cs describes the steps.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider'
import WebSocket from 'ws'
import * as Y from 'yjs'
import { pause } from './shared.mjs'

/**
 * @typedef {object} Device
 * @property {string} user
 * @property {string} firstJob
 * @property {Map<string, Y.Doc>} documents
 * @property {Map<string, HocuspocusProvider>} providers
 * @property {HocuspocusProviderWebsocket} [socket]
 */

const sharedMap = 'shared-a'
const sharedMaps = [sharedMap, 'shared-b']

/** @type {Device[]} */
const allDevices = []
let itemsWritten = 0
let sharedItems = 0

/**
 * Writes the server's documents, and creates devices with empty ones.
 * @param {{ folder: string, devices: number, jobsPerDevice: number, itemsPerJob: number, itemsPerSharedMap: number }} sizes
 */
export function prepare ({ folder, devices, jobsPerDevice, itemsPerJob, itemsPerSharedMap }) {
  sharedItems = itemsPerSharedMap
  for (const name of sharedMaps) storeDocument(join(folder, name), itemsPerSharedMap)
  for (let number = 0; number < devices; number++) {
    const jobs = Array.from({ length: jobsPerDevice }, (_, job) => `job-${number}-${job}`)
    for (const name of jobs) storeDocument(join(folder, name), itemsPerJob)
    const documents = new Map([...sharedMaps, ...jobs].map(name => [name, new Y.Doc()]))
    allDevices.push({ user: `user-${number}`, firstJob: jobs[0], documents, providers: new Map() })
  }
}

/** @param {{ port: number }} server */
export async function connect ({ port }) {
  await Promise.all(allDevices.map(device => connectDevice(device, port)))
  await whenAllHaveSharedItems()
}

export function disconnect () {
  for (const device of allDevices) {
    device.socket.destroy()
    for (const provider of device.providers.values()) provider.destroy()
  }
}

/** @param {{ device: number }} writer */
export async function shareChange ({ device }) {
  addItem(allDevices[device].documents.get(sharedMap))
  sharedItems++
  await whenAllHaveSharedItems()
}

/** @param {{ writers: number, count: number }} writes */
export async function writeOwn ({ writers, count }) {
  await Promise.all(allDevices.slice(0, writers).map(device => write(device.providers.get(device.firstJob), count)))
}

/** @param {{ writers: number, count: number }} writes */
export async function writeShared ({ writers, count }) {
  await Promise.all(allDevices.slice(0, writers).map(device => write(device.providers.get(sharedMap), count)))
  sharedItems += writers * count
  await whenAllHaveSharedItems()
}

/**
 * @param {Device} device
 * @param {number} port
 */
async function connectDevice (device, port) {
  device.socket = new HocuspocusProviderWebsocket({ url: `ws://127.0.0.1:${port}`, WebSocketPolyfill: WebSocket })
  await Promise.all([...device.documents].map(([name, document]) => new Promise(onSynced => {
    const provider = new HocuspocusProvider({ websocketProvider: device.socket, name, document, token: device.user, awareness: null, onSynced })
    device.providers.set(name, provider)
    provider.attach()
  })))
}

/**
 * @param {HocuspocusProvider} provider
 * @param {number} count
 */
async function write (provider, count) {
  for (let i = 0; i < count; i++) {
    addItem(provider.document)
    while (provider.hasUnsyncedChanges) await whenUnsyncedCountChanges(provider)
  }
}

/**
 * @param {HocuspocusProvider} provider
 * @returns {Promise<void>}
 */
function whenUnsyncedCountChanges (provider) {
  return new Promise(resolve => {
    provider.on('unsyncedChanges', function listener () {
      provider.off('unsyncedChanges', listener)
      resolve()
    })
  })
}

async function whenAllHaveSharedItems () {
  for (const device of allDevices) {
    while (device.documents.get(sharedMap).getMap('items').size < sharedItems) await pause(10)
  }
}

/**
 * @param {string} path
 * @param {number} itemCount
 */
function storeDocument (path, itemCount) {
  const document = new Y.Doc()
  for (let i = 0; i < itemCount; i++) addItem(document)
  writeFileSync(path, Y.encodeStateAsUpdate(document))
}

/**
 * Adds an item like that of Item.cs: ten properties that merge separately, and about 400 bytes of JSON.
 * @param {Y.Doc} document
 */
function addItem (document) {
  const properties = Array.from({ length: 10 }, (_, index) => [`property${index}`, randomBytes(11).toString('hex')])
  document.getMap('items').set(`k${itemsWritten++}`, new Y.Map(properties))
}
