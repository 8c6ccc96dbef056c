// The measured page. It makes the calls of the first screen of samples/Coop.
// A visit resolves after its first write, with a function that reports the result once the clock has stopped.
import { open } from './hhs.js'

const PageSize = 10
const Newest = { where: { replyTo: null }, orderBy: { at: 'desc' }, take: PageSize + 1 }
const steps = []

/**
 * @param {string} kind A name of VisitKind.
 * @param {string} invitation
 */
export async function visitGroup (kind, invitation) {
  const hhs = await step('runtime', () => open())
  const group = await step('open', () => hhs.group('coop', { invitation }))
  follow(group.watchStatus())
  const posts = group.map('Posts'), post = { by: group.me, at: -1, text: 'Hello' }
  const { isSealer } = await step('status', () => group.status())
  const people = (await step('people', () => group.map('People').all())).size
  const lostLoans = (await step('review', () => group.review())).length
  const threads = [...await step('newest', () => posts.find(Newest))].slice(0, PageSize)
  await step('replies', () => Promise.all(threads.map(([key]) => posts.find({ where: { replyTo: key }, orderBy: 'at' }))))
  const final = await step('marks', () => count(threads, key => posts.isFinal(key)))
  const refused = await step('buttons', () => count(threads, key => refusesChanges(key, change => group.whyRefused(change))))
  const members = (await step('members', () => group.members())).length
  await step('write', () => posts.add(post))
  window.postFinally = () => posts.add(post).then(written => until(() => posts.isFinal(written)))
  return () => report(posts, threads, { people, lostLoans, isSealer, final, refused, members }, group.me)
}

async function follow (stream) {
  const changes = stream[Symbol.asyncIterator]()
  while (!(await changes.next()).done);
}

async function refusesChanges (key, isRefused) {
  const edit = await isRefused({ do: [['Posts', 'update', key, { text: 'a' }]] })
  const removal = await isRefused({ do: [['Posts', 'delete', key]] })
  return edit && removal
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
