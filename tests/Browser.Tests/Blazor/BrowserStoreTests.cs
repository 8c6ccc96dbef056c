using Hhs.Actors.Tests;
using static Hhs.Browser.Tests.Blazor.LabScripts;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>The store of a Blazor app in one tab.</summary>
[Trait("Category", "Long")]
public sealed class BrowserStoreTests(LabFixture lab) : IClassFixture<LabFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_browser_that_is_killed_while_it_writes_offline_keeps_each_acknowledged_write_and_syncs_it_later()
    {
        await using var server = await LabServer.StartAsync();
        string profile = Directory.CreateTempSubdirectory("hhs-profile-").FullName;
        var killed = await lab.StartAsync(profile);
        var page = await lab.OpenAsync(killed.DefaultContext, server, "ann");
        await page.CallAsync("Texts", Todos);
        server.Site.CutOff();
        await page.RunAsync("await new Promise((reached, failed) => addMany('a', 100_000, count => count === 20 && reached()).catch(failed));");
        killed.Process.Kill(entireProcessTree: true);
        await killed.Process.WaitForExitAsync();
        Assert.Equal("", await server.TextsAsync());

        server.Site.Reconnect();
        var restarted = await lab.StartAsync(profile);
        page = await lab.OpenAsync(restarted.DefaultContext, server, "ann");
        string stored = await page.CallAsync<string>("Texts", Todos);
        Assert.Equal(Joined(Numbered("a", Math.Max(20, stored.Split(',').Length))), stored);
        await Eventually.Holds(async () => await server.TextsAsync() == stored, "the server has the writes");
        restarted.Process.Kill(entireProcessTree: true);
        await restarted.Process.WaitForExitAsync();
        Directory.Delete(profile, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_whose_commit_fails_neither_shows_nor_leaves_and_a_full_store_can_be_read_and_recovers()
    {
        await using var server = await LabServer.StartAsync();
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        await page.CallAsync("Show", Todos);
        await page.CallAsync("Put", Todos, "before");
        await page.ReturnsAsync("Online 0", "State");

        await page.RunAsync(FailSlowly);
        Assert.Contains("cannot write to IndexedDB", await page.FailureOfAsync("Put", Todos, "doomed"), StringComparison.Ordinal);
        await page.CallAsync("Put", Todos, "next");
        await page.ShowsAsync("#rows", "before,next");
        await page.ReturnsAsync("Online 0", "State");
        Assert.Equal("before,next", await server.TextsAsync());
        await page.RunAsync("same([shown.length > 0, shown.filter(rows => rows.includes('doomed'))], [true, []]);");

        await page.RunAsync(FillDisk);
        foreach (string text in (string[])["fails at the commit", "is refused at once"])
            Assert.Contains("QuotaExceededError", await page.FailureOfAsync("Put", Todos, text), StringComparison.Ordinal);
        Assert.Equal("before,next", await page.CallAsync<string>("Texts", Todos));
        await page.RunAsync("isFull = false; await until(() => call('Put', 'todos/a', 'later').then(() => true, () => false));");
        await Eventually.Holds(async () => await server.TextsAsync() == "before,later,next", "the server has only the acknowledged writes");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_that_cannot_open_gives_its_reason_leaves_nothing_open_and_opens_when_the_cause_is_gone()
    {
        await using var server = await LabServer.StartAsync();
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        await page.RunAsync(Obstacles + """
            await without(Navigator.prototype, 'locks', undefined, () => refused('Unwritable', 'no Web Locks', 'https or localhost'));
            await without(window, 'indexedDB', undefined, () => refused('Unwritable', 'no IndexedDB'));
            const deny = () => { throw new DOMException('denied', 'SecurityError'); };
            await without(IDBFactory.prototype, 'open', deny, () => refused('Unwritable', 'SecurityError', 'lets it store data'));
            same(await add('a'), 'a');
            await call('DisposeOther', 'peer');

            // A transaction that does not end blocks the store. The test shortens the store's timeout.
            const blocker = await connect(), realTimer = setTimeout;
            let isBlocking = true;
            const spin = meta => { if (isBlocking) meta.get('head').onsuccess = () => spin(meta); };
            spin(blocker.transaction('meta', 'readwrite').objectStore('meta'));
            const hurried = (work, ms, ...rest) => realTimer(work, ms === 15_000 && rest.length > 0 ? 0 : ms, ...rest);
            await without(window, 'setTimeout', hurried, () => refused('Locked', 'close the other tabs'));
            isBlocking = false;
            blocker.close();
            same(await add('b'), 'a,b');
            await call('DisposeOther', 'peer');

            await change('chunks', chunks => chunks.put(new Uint8Array(16 << 10).map((_, i) => i * 37 % 251), [0, 0]));
            await refused('Corrupt', "Clear this site's data");
            await change('meta', meta => meta.delete('head'));
            await refused('Corrupt', 'damaged', "Clear this site's data");
            await until(async () => (await navigator.locks.query()).held.length === 0);
            await resultOf(indexedDB.deleteDatabase('hhs app other'));
            same(await add('new'), 'new');
            """);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Peers_of_one_page_work_with_different_folders_and_take_the_same_folder_only_one_after_the_other()
    {
        await using var server = await LabServer.StartAsync();
        await using var page = await lab.OpenAsync(await lab.StartAsync(), server, "ann");
        Assert.Equal("a1", await AddAsync("first", "ann", "a1"));
        Assert.Equal("b1", await AddAsync("second", "bob", "b1"));
        Assert.Equal("a1,a2", await AddAsync("first", "ann", "a2"));
        Assert.Matches("^Locked: .*'ann'.*another HhsPeer of this page", await AddAsync("third", "ann", "refused"));

        await page.CallAsync("DisposeOther", "first");

        Assert.Equal("a1,a2,a3", await AddAsync("third", "ann", "a3"));
        Assert.Equal("b1,b2", await AddAsync("second", "bob", "b2"));

        Task<string> AddAsync(string peer, string folder, string text) => page.CallAsync<string>("AddWithOther", peer, folder, text);
    }

    private const string Todos = "todos/a";

    // The commit of the text "doomed" stays open for many tasks, in which the peer could show or send the write, and then aborts.
    private const string FailSlowly = """
        window.shown = [];
        new MutationObserver(() => shown.push(rows.textContent)).observe(rows, { subtree: true, childList: true, characterData: true });
        const { put } = IDBObjectStore.prototype, { commit } = IDBTransaction.prototype;
        let doomed;
        IDBObjectStore.prototype.put = function (value, key) {
          if (value.buffer && new TextDecoder().decode(value).includes('doomed')) doomed ??= this.transaction;
          return put.call(this, value, key);
        };
        IDBTransaction.prototype.commit = function () {
          const spin = left => left === 0 ? this.abort() : this.objectStore('meta').get('head').onsuccess = () => spin(left - 1);
          if (this === doomed) spin(300);
          else commit.call(this);
        };
        """;

    private const string FillDisk = """
        window.isFull = true;
        const { put } = IDBObjectStore.prototype;
        IDBObjectStore.prototype.put = function (value, key) {
          if (isFull) throw new DOMException('says the test', 'QuotaExceededError');
          return put.call(this, value, key);
        };
        """;

    private const string Obstacles = """
        const add = text => call('AddWithOther', 'peer', 'other', text);
        const refused = async (fault, ...parts) => {
          const error = await add('refused');
          if (!error.startsWith(`${fault}: `) || ["'other'", ...parts].some(part => !error.includes(part))) throw new Error(`not ${fault}, ${parts}: ${error}`);
        };
        const without = async (owner, name, value, work) => {
          const real = Object.getOwnPropertyDescriptor(owner, name);
          Object.defineProperty(owner, name, { value, configurable: true });
          await work();
          Object.defineProperty(owner, name, real);
        };
        const resultOf = request => new Promise((resolve, onerror) => Object.assign(request, { onsuccess: () => resolve(request.result), onerror }));
        const connect = () => resultOf(indexedDB.open('hhs app other'));
        const change = async (name, write) => {
          const database = await connect();
          await resultOf(write(database.transaction(name, 'readwrite').objectStore(name)));
          database.close();
        };
        """;
}
