// Your screens. Each is drawn again after every change. The manual lists the calls in docs/reference/group-app.md.
import { field, folded, form, h, itemHistory, moveButtons, sharedText, start, text } from '../group-app.js';

/** @import { Group } from '../group-app.js' */
/** @typedef {{ by: string, at: number, text: string }} Post */

start({
  name: 'group',   // the browser's store: with a new name, every device starts empty
  about: 'Only members can read it, and it works offline.',
  screens: { Forum: forum, Agenda: agenda },
  news: { Forum: 'Posts', Agenda: 'Agenda' },   // each tab counts the new items of its map, and its lists mark them
});

/** @param {Group} group */
function forum(group) {
  return h('section', {},
    group.canWrite && postForm(group, 'Post', null),
    group.latest('Posts', { replies: 'replyTo', search: ['text'] }, (post, key) => thread(group, post, key), 'No posts yet.'));
}

/** @param {Group} group @param {Post | null} post @param {string} key */
function thread(group, post, key) {
  const replies = { where: { replyTo: key }, orderBy: 'at' };
  return h('article', {},
    post ? message(group, post, key) : h('p.hint', {}, 'This post was removed.'),
    h('div.replies', {}, group.list('Posts', replies, (reply, replyKey) => message(group, reply, replyKey))),
    post && group.canWrite && folded('Reply', postForm(group, 'Send', key)));
}

/** @param {Group} group @param {Post} post @param {string} key */
function message(group, post, key) {
  const canEdit = group.canWrite && post.by === group.me;
  const editor = field('textarea', 'text', 'Your text', { value: post.text });
  return h('div.message', {},
    group.byline('Posts', key, post),
    text(post.text),
    h('div.actions', {},
      canEdit && folded('Edit', form('Save', values => group.map('Posts').update(key, values), editor)),
      group.action('Remove', [['Posts', 'delete', key]])));   // shown only if the rules allow it
}

/** @param {Group} group @param {string} label @param {string | null} replyTo */
function postForm(group, label, replyTo) {
  return form(label,
    values => group.map('Posts').add({ by: group.me, at: Date.now(), text: values.text, replyTo }),
    field('textarea', 'text', 'Your text'));
}

/** @param {Group} group */
function agenda(group) {
  const add = (/** @type {string} */ title) => group.map('Agenda').add({ by: group.me, at: Date.now(), title, notes: '' });
  return h('section', {},
    group.canWrite && form('Add', values => add(values.title), field('input', 'title', 'A topic for the next meeting')),
    group.list('Agenda', { orderBy: 'place', search: ['title', 'notes'] }, (topic, key) => h('article', {},
      h('h2', {}, topic.title), sharedText(group, 'Agenda', key, 'notes', 'Notes, which all can type in'),
      h('div.actions', {}, moveButtons(group, 'Agenda', key, topic), itemHistory(group, 'Agenda', key), group.action('Remove', [['Agenda', 'delete', key]])))));
}
