import { button, field, folded, form, redraw } from './controls.js';
import { h } from './dom.js';

/** @import { Attachment } from '../hhs.js' */
/** @import { Coop } from './coop.js' */
/** @typedef {{ by: string, at: number, text: string, replyTo?: string, photo?: Attachment }} Post */

const PageSize = 10;
const RetryMs = 10_000;
let shownMax = PageSize;

/** @param {Coop} coop */
export async function forum(coop) {
  const posts = [...await coop.map('Posts').find({ where: { replyTo: null }, orderBy: { at: 'desc' }, take: shownMax + 1 })];
  const photoField = h('input', { type: 'file', name: 'photo', accept: 'image/*', 'aria-label': 'Photo' });
  return h('section', {},
    coop.canWrite && h('article', {}, form('Post', values => write(coop, values), field('textarea', 'text', 'Write to your neighbours'), photoField)),
    posts.length === 0 && h('p.empty', {}, 'No posts yet.'),
    posts.slice(0, shownMax).map(([key, post]) => thread(coop, key, post)),
    posts.length > shownMax && button('Show older posts', () => { shownMax += PageSize; }));
}

/**
 * @param {Coop} coop
 * @param {{ text?: string, photo?: File, replyTo?: string }} values
 */
async function write(coop, { text, photo, replyTo }) {
  await coop.map('Posts').add({ by: coop.me, at: Date.now(), text, replyTo, photo: photo?.size ? await coop.hhs.attach(photo) : undefined });
}

/**
 * @param {Coop} coop
 * @param {string} key
 * @param {Post} post
 */
async function thread(coop, key, post) {
  const replies = await coop.map('Posts').find({ where: { replyTo: key }, orderBy: 'at' });
  return h('article', { 'data-key': key },
    message(coop, key, post),
    h('div.replies', {},
      [...replies].map(([replyKey, reply]) => message(coop, replyKey, reply)),
      coop.canWrite && form('Reply', ({ text }) => write(coop, { text, replyTo: key }), field('input', 'text', 'Your reply'))));
}

/**
 * @param {Coop} coop
 * @param {string} key
 * @param {Post} post
 */
async function message(coop, key, post) {
  const canEdit = await coop.allows([['Posts', 'update', key, { text: post.text === 'a' ? 'b' : 'a' }]]);   // rules judge only real changes
  const editor = () => h('textarea', { name: 'text', 'aria-label': 'Your text' }, post.text);
  return h('div.message', { 'data-key': key },
    coop.byline('Posts', key, post),
    h('p', {}, post.text),
    post.photo && picture(coop, post.photo),
    h('div.actions', {},
      canEdit && folded('Edit', form('Save', ({ text }) => coop.map('Posts').update(key, { text }), editor())),
      coop.action('Remove', [['Posts', 'delete', key]])));
}

/** @type {Map<string, string | null>} The URL of each photo, or null while it loads. */
const urls = new Map();

/**
 * The post does not wait for its photo, which can arrive much later.
 * @param {Coop} coop
 * @param {Attachment} photo
 */
function picture(coop, photo) {
  const id = JSON.stringify(photo);

  async function load() {
    urls.set(id, null);
    try {
      urls.set(id, await coop.hhs.url(photo, { preview: true }));
    } catch {
      await new Promise(next => setTimeout(next, RetryMs));
      urls.delete(id);
    }
    redraw();
  }

  if (!urls.has(id)) load();
  const src = urls.get(id);
  return src ? h('img', { src, alt: 'Photo' }) : h('p.empty', {}, 'The photo has not arrived yet.');
}
