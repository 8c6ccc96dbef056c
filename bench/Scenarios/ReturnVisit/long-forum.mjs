// Runs after visit-probe.mjs in the co-op's page. Once that has written its post, it times posts and searches, each between two marks.
/* global mark, submitField, whenFound */

const sizes = new URLSearchParams(location.search)
const shown = Number(sizes.get('shown')), rounds = Number(sizes.get('rounds'))
const PauseMs = 2000

const threads = () => document.querySelectorAll('section > article[data-list]')
const postWith = text => [...document.querySelectorAll('p.text')].find(post => post.textContent.includes(text))
const whenFinal = text => whenFound(() => postWith(text)?.closest('.message')?.querySelector('.pending') === null)
const pause = () => new Promise(resolve => setTimeout(resolve, PauseMs))
const whenPainted = () => new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve)))

/**
 * @param {string} name
 * @param {(round: number) => Promise<unknown>} work
 */
async function time (name, work) {
  await work(0)   // The first round builds indexes, and compiles code.
  for (let round = 1; round <= rounds; round++) {
    await pause()
    mark(`before-${name}-${round}`)
    await work(round)
    await whenPainted()
    mark(`${name}-${round}`)
  }
}

async function post () {
  const text = `Timed ${Math.random()}`
  await whenFound(() => !document.querySelector('form[aria-busy]'))
  await submitField('form[data-key=Post] textarea', text)
  await whenFinal(text)
}

/** @param {string} value */
function typeSearch (value) {
  Object.assign(document.querySelector('.search'), { value }).dispatchEvent(new Event('input'))
}

/**
 * Only one post has the words, so the search reads all.
 * @param {number} round
 */
function search (round) {
  typeSearch(`Number ${round}.`)
  return whenFound(() => threads().length === 1 && postWith(`number ${round}.`))
}

async function showMore () {
  for (let count; (count = threads().length) < shown;) {
    const more = await whenFound(() => document.querySelector('section > [data-key="Show more"]:not([aria-busy])'))
    more.dispatchEvent(new MouseEvent('click'))
    await whenFound(() => threads().length > count)
  }
}

async function measure () {
  const written = await new Promise(resolve => addEventListener('submit', ({ target }) => target.text && resolve(target.text.value), { capture: true }))
  await whenFinal(written)
  mark('visit')
  if (rounds === 0) return
  await showMore()
  await time('long', post)   // first, so that the runtime's warming up does not favor it
  await time('search', search)
  typeSearch('')
  await whenFound(() => threads().length > 1)
  await time('short', post)
  mark('done')
}

document.querySelector('meta[name=hhs-relay]')?.setAttribute('content', '{{relay}}')
measure()
