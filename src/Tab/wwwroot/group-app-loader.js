// The first script of a group's page: it shows the stored screen, and only then loads the library and the app, which take a quarter of the time.
// It is published as a small bundle of its own, which the server puts into the page. group-app/last-screen.js takes the screen over.
import { lastPlace, readPage } from './group-app/stored-page.js';
import { storedScreen } from './stored-screen.js';

async function showStoredScreen() {
  const place = lastPlace(), root = document.getElementById('page');
  if (!place || !root) return;
  root.hidden = true;   // or "Starting…" would flash, and painting it would delay the screen
  const page = await readPage(storedScreen, place);
  root.hidden = false;
  if (!page) return;
  root.toggleAttribute('inert', true);   // a form without a handler would send its text to the server
  root.replaceChildren(...page.childNodes);
}

// They run in this order, so the kit can report an error in the app's script.
function loadApp() {
  for (const src of ['hhs.js', 'group-app.js', 'app/main.js']) {
    document.head.append(Object.assign(document.createElement('script'), { type: 'module', async: false, src }));
  }
}

// The browser would fetch the manifest and the icon beside the stored screen.
function addLinks() {
  for (const link of document.querySelectorAll('link[data-href]')) link.setAttribute('href', link.getAttribute('data-href') ?? '');
}

showStoredScreen().finally(loadApp).finally(addLinks);
