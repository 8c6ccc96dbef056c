// The page comes from a cached release, so the site's newest one must be fetched first.
import { keepOffline } from '../hhs.js';

/** An update must not compete with the page's start. */
const UpdateDelayMs = 3000;

const fetchRelease = () => keepOffline({ cacheFirst: true });

/** Caches the site's newest release for the next visit. It fails only if the page has no cached release. */
export async function keepRelease() {
  if (navigator.serviceWorker?.controller) setTimeout(() => fetchRelease().catch(console.warn), UpdateDelayMs);
  else await fetchRelease();
}

/** Not every browser tells a service worker that a request is a reload. */
export async function reloadNewest() {
  await fetchRelease().catch(console.warn);   // without a service worker, the reload asks the site anyway
  location.reload();
}
