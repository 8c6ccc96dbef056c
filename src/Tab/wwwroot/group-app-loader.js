// The first script of a group's page: it shows the stored screen, and only then loads the library and the app, which take a quarter of the time.
// It is published as a small bundle of its own. group-app/last-screen.js takes the screen over.
import { lastPlace, readPage } from './group-app/stored-page.js';
import { storedScreen } from './stored-screen.js';

async function showStoredScreen() {
  const place = lastPlace(), root = document.getElementById('page');
  const page = place && await readPage(storedScreen, place);
  if (!page || !root) return;
  root.toggleAttribute('inert', true);   // a form without a handler would send its text to the server
  root.replaceChildren(...page.childNodes);
}

// They run in this order, so the kit can report an error in the app's script.
function loadApp() {
  for (const src of ['hhs.js', 'group-app.js', 'app/main.js']) {
    document.head.append(Object.assign(document.createElement('script'), { type: 'module', async: false, src }));
  }
}

showStoredScreen().finally(loadApp);
