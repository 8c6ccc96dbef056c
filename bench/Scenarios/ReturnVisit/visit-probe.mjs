// Runs in each measured page, in front of its own script: it joins if the address has an invitation, waits for a post, and writes one until it is final.

/**
 * Blocks the page until the times are read.
 * @param {string} name
 * @param {string} [text]
 */
function mark (name, text = '') {
  const request = new XMLHttpRequest()
  request.open('POST', `{{marks}}/${name}`, false)
  request.send(text)
}

/**
 * @template T
 * @param {() => T} find
 * @returns {Promise<NonNullable<T>>}
 */
function whenFound (find) {
  return new Promise(resolve => {
    const observer = new MutationObserver(look)
    function look () {
      const found = find()
      if (!found) return
      observer.disconnect()
      resolve(found)
    }
    observer.observe(document, { childList: true, subtree: true, attributes: true, characterData: true })
    look()
  })
}

/**
 * @param {string} selector
 * @param {string} value
 */
async function submitField (selector, value) {
  const input = /** @type {HTMLInputElement} */ (await whenFound(() => document.querySelector(selector)))
  input.value = value
  input.form?.requestSubmit()
}

async function probe () {
  if (location.hash.startsWith('#join=')) await submitField('[data-key=invited] [name=name]', 'Guest')
  await whenFound(() => document.querySelector('.message'))
  mark('content')
  whenFound(() => document.querySelector('.unsent:not([aria-busy])')).then(() => mark('unsent'))
  const written = `New ${Math.random()}`
  await submitField('form[data-key=Post] textarea:not([inert] *)', written)
  const findPost = () => [...document.querySelectorAll('p.text')].find(text => text.textContent === written)?.parentElement
  await whenFound(findPost)
  mark('write')
  await whenFound(() => findPost()?.matches('.message:not(:has(.pending))'))
  mark('final')
}

addEventListener('error', ({ message }) => mark('error', message))
addEventListener('unhandledrejection', ({ reason }) => mark('error', String(reason)))
probe()
