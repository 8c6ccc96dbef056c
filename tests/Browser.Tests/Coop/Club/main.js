// A sports club's app, as a new user writes it: no screen does anything about concurrent edits, positions or rolled-back writes.
import { attach, button, field, folded, form, h, photoField, picture, start, text } from '../group-app.js';

start({
  name: 'club',
  about: 'News, outings and minutes. Only members can read them.',
  screens: { News: news, Events: events, Minutes: minutes, Boats: boats },
});

function news(group) {
  const post = async values => group.map('News').add({ by: group.me, at: Date.now(), text: values.text, photo: await attach(group, values.photo) });
  return h('section', {},
    group.canManage && form('Announce', post, field('textarea', 'text', 'Announcement'), photoField()),
    group.latest('News', {}, (item, key) => h('article', {},
      group.byline('News', key, item), text(item.text), picture(group, item.photo),
      group.action('Remove', [['News', 'delete', key]])), 'No news yet.'));
}

function events(group) {
  const plan = values => group.map('Events').add({ ...values, taken: 0, waiting: 0 });
  return h('section', {},
    group.canManage && folded('New event', form('Add', plan, field('input', 'title', 'Title'),
      field('input', 'when', 'When', { type: 'datetime-local' }), field('input', 'places', 'Places', { type: 'number', min: 1 }))),
    group.list('Events', { orderBy: 'when' }, (event, key) => eventCard(group, event, key), 'No events yet.'));
}

async function eventCard(group, event, id) {
  const all = [...await group.map('Signups').find({ where: { event: id }, orderBy: 'at' })];
  const going = all.filter(([, one]) => one.taken), waiting = all.filter(([, one]) => one.waiting);
  const myKey = `${id}|${group.me}`, count = (taken, waiting) => ['Events', 'increment', id, { taken, waiting }];
  const join = (taken, waiting) => [['Signups', 'put', myKey, { event: id, by: group.me, at: Date.now(), taken, waiting }], count(taken, waiting)];
  const leave = (key, one) => one.taken && waiting.length
    ? [['Signups', 'delete', key], ['Signups', 'update', waiting[0][0], { taken: 1, waiting: 0 }], count(0, -1)]
    : [['Signups', 'delete', key], count(-one.taken, -one.waiting)];
  const row = ([key, one]) => h('div.row', {}, h('span.grow', {}, group.nameOf(one.by)),
    group.finality('Signups', key), group.action('Cancel', leave(key, one)));
  const time = new Date(event.when).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
  const isFull = event.taken >= event.places || waiting.length > 0;
  return h('article', {},
    h('h2', {}, event.title),
    h('p.hint', {}, `${time} · ${event.taken} of ${event.places} places taken`),
    going.map(row), waiting.length > 0 && h('h3', {}, 'Waiting list'), waiting.map(row),
    !all.some(([key]) => key === myKey) && (isFull ? group.action('Join the waiting list', join(0, 1)) : group.action('Sign up', join(1, 0))));
}

function minutes(group) {
  const add = values => group.map('Minutes').add({ by: group.me, at: Date.now(), ...values });
  return h('section', {},
    group.canWrite && folded('New minutes', form('Add', add, field('input', 'title', 'Meeting'), field('textarea', 'text', 'Minutes'))),
    group.latest('Minutes', {}, (item, key) => h('article', {},
      h('h2', {}, item.title), group.byline('Minutes', key, item), text(item.text),
      group.canWrite && folded('Edit', form('Save', values => group.map('Minutes').update(key, { ...values, version: (item.version ?? 0) + 1 }),
        field('textarea', 'text', 'Minutes', { value: item.text })))), 'No minutes yet.'));
}

let renamed;   // a copy of the boat, taken at the click

// Each kind of field, and a save that writes the whole item.
function boats(group) {
  const add = ({ name }) =>
    group.map('Boats').add({ name, seats: 2, isReady: false, keeper: group.me, crew: [], shed: 'North', price: { euros: 1.5, tax: null } });
  const shed = (boat, value) => h('label', {}, h('input', { type: 'radio', name: 'shed', value, checked: boat.shed === value }), value);
  async function save(boat, key, { fee, ...values }) {
    await window.gate;   // a test's way to make the save slow
    await group.map('Boats').put(key, { ...boat, ...values, price: { ...boat.price, euros: fee } });
  }
  const editor = (boat, key) => form('Save', values => save(boat, key, values),
    field('input', 'name', 'Name', { value: boat.name }),
    field('input', 'note', 'Note', { value: boat.note, required: false }),
    field('input', 'seats', 'Seats', { type: 'number', value: boat.seats }),
    field('input', 'fee', 'Fee', { type: 'number', step: 0.01, value: boat.price.euros }),
    field('input', 'isReady', 'Ready', { type: 'checkbox', value: boat.isReady }),
    group.chooseMember('keeper', 'Keeper', { value: boat.keeper }),
    group.chooseMembers('crew', 'Crew', { value: boat.crew }),
    h('fieldset', {}, h('legend', {}, 'Shed'), ['North', 'South', 'West'].map(value => shed(boat, value))));
  async function rename(values) {
    await group.map('Boats').update(renamed.key, values);
    renamed = null;
  }
  const facts = ({ name, note, seats, price, isReady, keeper, crew, shed }) =>
    [name, note || 'no note', seats, price.euros, isReady, group.nameOf(keeper), crew.map(person => group.nameOf(person)).sort().join('+'), shed].join(', ');
  return h('section', {},
    form('Add the boat', add, field('input', 'name', 'New boat', { value: `Boat ${Date.now() % 1e6}` })),
    renamed && form('Set the name', rename, field('input', 'name', 'New name', { value: renamed.name })),
    group.list('Boats', {}, (boat, key) => h('article', {},
      h('p', {}, facts(boat)), editor(boat, key), button('Rename', () => { renamed = { ...boat, key }; }))));
}
