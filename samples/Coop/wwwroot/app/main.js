import { start } from '../group-app.js';
import { bank } from './bank.js';
import { describe } from './describe.js';
import { forum } from './forum.js';
import { moderatorActions } from './moderators.js';
import { polls } from './polls.js';
import { deleteItem, tools } from './tools.js';

start({
  name: 'coop',
  about: 'A forum, polls, a tool library and a time bank. Only members can read them, and every member’s device enforces the rules.',
  screens: { Forum: forum, Polls: polls, Tools: tools, Time: bank },
  news: { Forum: 'Posts', Polls: 'Polls', Tools: 'Tools', Time: 'Payments' },
  memberActions: moderatorActions,
  describe,
  deleteItem,
});
