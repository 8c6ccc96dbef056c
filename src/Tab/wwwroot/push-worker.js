// The service worker that shows the notifications of one group. push.js registers it, with the texts and the app's address in the query.
// It has no key of the group, and a message has no content.

const worker = /** @type {any} */ (globalThis);
const query = new URLSearchParams(location.search);
const app = new URL(query.get('url') ?? '/', location.origin);

worker.oninstall = () => worker.skipWaiting();

// Safari ends a subscription whose messages show nothing, so there is no condition here.
worker.onpush = (/** @type {any} */ event) => event.waitUntil(show(query.get('text')));

// Only the page can give the relay a new subscription.
worker.onpushsubscriptionchange = (/** @type {any} */ event) => event.waitUntil(show('Open the app to keep getting notifications.').catch(() => {}));

worker.onnotificationclick = (/** @type {any} */ event) => {
  event.notification.close();
  event.waitUntil(openApp());
};

/** @param {string | null} body */
async function show(body) {
  await closeEarlier().catch(() => {});
  return worker.registration.showNotification(query.get('title'), { body, tag: worker.registration.scope, renotify: true });
}

// Safari ignores `tag`, so a new notification replaces none there.
async function closeEarlier() {
  for (const notification of await worker.registration.getNotifications()) notification.close();
}

// An open page is not reloaded, because it may have typed text.
async function openApp() {
  /** @type {{ url: string, focus(): Promise<unknown>, postMessage(message: unknown): void }[]} */
  const pages = await worker.clients.matchAll({ type: 'window', includeUncontrolled: true });
  const page = pages.find(({ url }) => new URL(url).pathname === app.pathname);
  if (!page) return worker.clients.openWindow(app.href);
  page.postMessage({ notificationClicked: app.href });
  return page.focus().catch(() => worker.clients.openWindow(app.href));
}
