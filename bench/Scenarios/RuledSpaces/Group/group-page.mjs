// The measured page. It makes the calls of the first screen of samples/Coop, and only those that the previous release has too.
// A visit resolves after its first write, with a function that reports the result once the clock has stopped.
import { open } from './hhs.js'

const PageSize = 10
const Newest = { where: { replyTo: null }, orderBy: { at: 'desc' }, take: PageSize + 1 }
const steps = []

/**
 * @param {string} kind A name of VisitKind.
 * @param {string} secret The invitation, or the owner's recovery phrase.
 */
export async function visitSpace (kind, secret) {
  const hhs = await step('runtime', () => open())
  const space = await step('open', () => kind === 'Join' ? hhs.space('coop', { invitation: secret }) : reopen(hhs))
  localStorage.coop = space.id
  if (kind === 'Appoint') await space.appointSealer(secret)
  listen(space)
  const posts = space.map('Posts')
  const person = await step('author', () => space.author())
  await step('status', () => space.status())
  const people = (await step('people', () => space.map('People').all())).size
  const lostLoans = (await step('review', () => space.review())).filter(work => work.do?.[0][0] === 'Loans').length
  const isSealer = (await step('sealer', () => space.sealing())).isThisDevice
  const threads = [...await step('newest', () => posts.find(Newest))].slice(0, PageSize)
  await step('replies', () => Promise.all(threads.map(([key]) => posts.find({ where: { replyTo: key }, orderBy: 'at' }))))
  const final = await step('marks', () => count(threads, key => posts.isFinal(key)))
  const refused = await step('buttons', () => count(threads, key => refusesChanges(space, key)))
  const members = (await step('members', () => space.members())).length
  const written = await step('write', () => posts.add({ by: person, at: -1, text: 'Hello' }))
  if (isSealer) await step('seal', () => until(() => posts.isFinal(written)))
  return () => report(posts, threads, { people, lostLoans, isSealer, final, refused, members }, person)
}

/**
 * @param {string} kind
 * @param {string} invitation
 */
export async function visitMap (kind, invitation) {
  const hhs = await step('runtime', () => open())
  const posts = await step('open', () => hhs.map('posts', kind === 'Join' ? { invitation } : {}))
  if (kind === 'Join') await step('sync', () => posts.whenSynced())
  const threads = [...await step('newest', () => posts.find(Newest))].slice(0, PageSize)
  await step('replies', () => Promise.all(threads.map(([key]) => posts.find({ where: { replyTo: key }, orderBy: 'at' }))))
  const members = (await step('members', () => posts.members())).length
  await step('write', () => posts.add({ by: 'me', at: -1, text: 'Hello' }))
  return () => report(posts, threads, { members })
}

async function reopen (hhs) {
  const known = (await hhs.objects()).find(({ id }) => id === localStorage.coop)
  return hhs.open(known.id)
}

async function listen (space) {
  const changes = space.changes({ all: true })[Symbol.asyncIterator]()
  while (!(await changes.next()).done);
}

async function refusesChanges (space, key) {
  const edit = await space.check({ do: [['Posts', 'update', key, { text: 'a' }]] })
  const removal = await space.check({ do: [['Posts', 'delete', key]] })
  return !edit.isAllowed && !removal.isAllowed
}

async function count (threads, holds) {
  return (await Promise.all(threads.map(([key]) => holds(key)))).filter(Boolean).length
}

async function until (holds) {
  while (!await holds()) await new Promise(resolve => setTimeout(resolve, 250))
}

async function step (name, work) {
  const start = performance.now()
  const result = await work()
  steps.push(`${name} ${Math.round(performance.now() - start)}`)
  return result
}

async function report (posts, threads, screen, person) {
  const newest = threads.map(([, post]) => post.text).join('|')
  return { screen: { ...screen, newest, posts: await posts.count() }, person, steps: `elapsed ms: ${steps.join(', ')}` }
}
