// Runs in Chromium: one CodeMirror, with our binding, that of Yjs, or none. EditorPairs.cs and EditorRows.cs call `bench`.
import { basicSetup, EditorView } from 'codemirror'
import { open } from 'hhs-actors'
import { hhsText } from 'hhs-actors/codemirror'
import { yCollab } from 'y-codemirror.next'
import { WebsocketProvider } from 'y-websocket'
import * as Y from 'yjs'

const now = () => performance.timeOrigin + performance.now()   // the same in all pages
const pause = ms => new Promise(done => setTimeout(done, ms))

let view, sent, changed, updated, arrivals = []

const bindings = {
  async ours ({ name, server, link }, isPrivate = false) {
    const notes = await (await open({ name, peers: [server], runtime: '/' })).text('notes', { invitation: link, private: isPrivate })
    const ask = notes.ask.bind(notes)
    notes.ask = (call, args) => {
      if (call === 'text.edit' && args.splices?.length > 0) sent = now()
      return ask(call, args)
    }
    return { binding: hhsText(notes), link: link || await notes.invite(isPrivate ? { right: 'write' } : {}) }
  },

  private: how => bindings.ours(how, true),

  async yjs ({ name, server }) {
    const doc = new Y.Doc(), provider = new WebsocketProvider(server, 'bench', doc, { disableBc: true })
    await new Promise(done => provider.once('sync', done))
    provider.awareness.setLocalStateField('user', { name })
    return { binding: yCollab(doc.getText('text'), provider.awareness), doc: doc.getText('text').toString() }
  },

  bare: () => ({ binding: [] })
}

async function until (holds) { while (!holds()) await pause(10) }

function type (letter) { view.dispatch(view.state.replaceSelection(letter), { userEvent: 'input.type', scrollIntoView: true }) }

function caretOfOther () {
  const box = document.querySelector('.cm-hhs-caret, .cm-ySelectionCaret')?.getBoundingClientRect()
  return box && view.posAtCoords({ x: (box.left + box.right) / 2, y: (box.top + box.bottom) / 2 })
}

window.bench = {
  async start (kind, how) {
    const { binding, doc, link } = await bindings[kind](how)
    const clock = EditorView.updateListener.of(({ docChanged, transactions }) => {
      if (docChanged) changed = now()
      if (transactions.length > 0) updated = now()
      for (const { changes } of transactions.filter(one => !one.isUserEvent('input'))) {
        for (let grown = changes.length; grown < changes.newLength; grown++) arrivals.push(changed)
      }
    })
    view = new EditorView({ doc, parent: document.body, extensions: [basicSetup, binding, clock, EditorView.theme({ '&': { height: '500px' } })] })
    await until(() => !view.state.readOnly)
    view.focus()
    return link ?? ''
  },

  fill (text) { view.dispatch({ changes: { from: 0, insert: text } }) },
  text: () => view.state.doc.toString(),
  sent: () => sent,

  type (letter) {
    const began = sent = now()
    type(letter)
    return began
  },

  move (anchor) {
    const began = now()
    view.dispatch({ selection: { anchor }, userEvent: 'select' })
    return began
  },

  // Both answer when the editor was told, which is before the frame that shows it.
  async hasLength (length) {
    await until(() => view.state.doc.length === length)
    return changed
  },

  async showsCaretAt (index) {
    await until(() => caretOfOther() === index)
    return updated
  },

  // When each letter was typed. Keys are 60 to 180 ms apart: 100 words a minute.
  async typeSteadily (count, seed) {
    const typed = []
    for (let i = 0; i < count; i++) {
      typed.push(now())
      type('abcdefg '[i % 8])
      await pause(60 + (i + 7 * seed) * 47 % 121)
    }
    return typed
  },

  forgetArrivals () { arrivals = [] },

  // When each letter of the other person came.
  async arrivals (count) {
    await until(() => arrivals.length >= count)
    return arrivals
  },

  // Microseconds of each keystroke.
  async strike (count, rest) {
    const taken = []
    for (let i = 1; i <= count; i++) {
      const began = performance.now()
      type(i % 50 === 0 ? '\n' : 'abcdefg '[i % 8])
      taken.push((performance.now() - began) * 1000)
      await pause(rest)
    }
    return taken
  }
}
