import { attach, field, folded, form, h, photoField, picture, text } from '../group-app.js';

/** @typedef {{ by: string, at: number, text: string, replyTo?: string, photo?: import('../hhs.js').Attachment }} Post */

/** @param {import('../group-app.js').Group} group */
export function forum(group) {
  const posts = group.map('Posts');

  /** @param {{ text?: string, photo?: File, replyTo?: string }} values */
  async function write(values) {
    await posts.add({ ...values, by: group.me, at: Date.now(), photo: await attach(group, values.photo) });
  }

  /**
   * @param {Post | null} post
   * @param {string} key
   */
  function thread(post, key) {
    return h('article', {},
      post ? message(post, key) : h('p.hint', {}, 'This post was removed.'),
      h('div.replies', {},
        group.list('Posts', { where: { replyTo: key }, orderBy: 'at', take: 30 }, message),
        post && group.canWrite && form('Reply', values => write({ ...values, replyTo: key }), field('input', 'text', 'Your reply'))));
  }

  /**
   * @param {Post} post
   * @param {string} key
   */
  async function message(post, key) {
    const otherText = post.text === 'a' ? 'b' : 'a';   // rules judge only real changes
    const canEdit = await group.allows([['Posts', 'update', key, { text: otherText }]]);
    const editor = field('textarea', 'text', 'Your text', { value: post.text });
    return h('div.message', {},
      group.byline('Posts', key, post),
      text(post.text),
      picture(group, post.photo),
      h('div.actions', {},
        canEdit && folded('Edit', form('Save', values => posts.update(key, values), editor)),
        group.action('Remove', [['Posts', 'delete', key]])));
  }

  return h('section', {},
    group.canWrite && h('article', {}, form('Post', write, field('textarea', 'text', 'Write to your neighbours'), photoField())),
    group.latest('Posts', { replies: 'replyTo', search: ['text'] }, thread, 'No posts yet.'));
}
