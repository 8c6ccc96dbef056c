// Nothing is kept while you develop. The published app has service-worker.published.js under this name.
