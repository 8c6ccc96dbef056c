// The page comes from a cached release, so the site's newest one must be fetched first.
import { keepOffline } from '../hhs.js';

/** Caches the site's newest release for the next visit. */
export const fetchRelease = () => keepOffline({ cacheFirst: true });

/** Not every browser tells a service worker that a request is a reload. */
export async function reloadNewest() {
  await fetchRelease().catch(console.warn);   // without a service worker, the reload asks the site anyway
  location.reload();
}
