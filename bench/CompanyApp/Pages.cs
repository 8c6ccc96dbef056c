using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.FileProviders;

namespace Hhs.CompanyApp;

/// <summary>Two pages that show the first 20 items by title: one with hhs.js, and one with plain IndexedDB.</summary>
/// <remarks>
/// Each page times itself from its navigation, because a script that the benchmark injects would start late.
/// The promise <c>visit</c> has the times and the titles. With <c>items=N</c> in its address, a page first downloads that many items.
/// With <c>write</c>, its second time includes a change of the first item. The setting <c>Site</c> names a folder with a further app, for /site.
/// </remarks>
internal static class Pages
{
    public static void Map(WebApplication app)
    {
        app.MapGet("/hhs.html", () => Page(WithHhs));
        app.MapGet("/indexeddb.html", () => Page(WithIndexedDb));
        if (app.Configuration["Site"] is { } folder) Serve(app, folder);
    }

    // A cookie works only for an app of the server's own origin.
    private static void Serve(WebApplication app, string folder)
    {
        var options = new FileServerOptions { FileProvider = new PhysicalFileProvider(folder), RequestPath = "/site" };
        options.StaticFileOptions.ServeUnknownFileTypes = true;
        app.UseFileServer(options);
    }

    private static IResult Page(string script) => Results.Content($"""
        <!DOCTYPE html>
        <link rel="icon" href="data:,">
        <script type="module">
        const address = new URLSearchParams(location.search), items = Number(address.get('items'));
        const titlesOf = list => [...list].map(item => item.title);
        {script}
        window.visit = showList();
        </script>
        """, "text/html");

    private const string WithHhs = """
        import * as library from '/sync/hhs.js';

        const { keepOffline, live, open, isCurrent = () => true } = library;   // An older runtime has no stored results.
        window.keepOffline = () => keepOffline({ server: '/sync' });

        async function showList() {
          const hhs = await open(address.has('no-login') ? { store: 'no-login' } : { server: '/sync', storedResults: address.has('stored-results') });
          const map = window.map = await hhs.map(address.get('map'));
          if (items > 0) {
            await map.whenSynced();
            while (await map.count() < items) await new Promise(next => setTimeout(next, 50));
          }
          const query = { orderBy: 'title', take: 20 };
          return address.has('no-view') ? findOnce(map, query) : follow(live(map, query));
        }

        async function findOnce(map, query) {
          const list = await map.find(query), shown = performance.now();
          if (address.has('write')) await changeFirst(map, list);
          return { shown, current: performance.now(), titles: titlesOf(list.values()) };
        }

        function changeFirst(map, list) {
          const [key] = list.keys(), status = `visited at ${Date.now()}`;
          if (key) return map.update(key, { status });
          // The server rejects an item that lacks a property.
          return map.add({ title: 'first', sku: '', customer: '', address: '', notes: '', status, quantity: 0, price: 0, due: '', done: false });
        }

        function follow(view) {
          let shown;
          return new Promise((resolve, reject) => view.subscribe(list => {
            if (view.error) reject(view.error);
            if (!list) return;
            shown ??= performance.now();
            if (isCurrent(list)) resolve({ shown, current: performance.now(), titles: titlesOf(list.values()) });
          }));
        }
        """;

    private const string WithIndexedDb = """
        const resultOf = request => new Promise((resolve, reject) => {
          request.onsuccess = () => resolve(request.result);
          request.onerror = () => reject(request.error);
        });

        async function showList() {
          const opening = indexedDB.open('plain');
          opening.onupgradeneeded = () => opening.result.createObjectStore('items').createIndex('title', 'title');
          const database = await resultOf(opening);
          if (items > 0) await download(database);
          const list = await resultOf(database.transaction('items').objectStore('items').index('title').getAll(null, 20));
          const shown = performance.now();
          return { shown, current: shown, titles: titlesOf(list) };
        }

        async function download(database) {
          const all = await (await fetch('/download')).json();
          const transaction = database.transaction('items', 'readwrite'), table = transaction.objectStore('items');
          for (const key in all) table.put(all[key], key);
          await new Promise((resolve, reject) => {
            transaction.oncomplete = resolve;
            transaction.onabort = () => reject(transaction.error);
          });
        }
        """;
}
