using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Hosting;
using Hhs.Node;
using Hhs.Peer;
using Hhs.Replicas;
using Hhs.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.FieldService;

/// <summary>Yesterday's backup is put back under samples/FieldService, and the app is started. The devices are .NET apps, so no browser runs.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class FieldServiceRestoreTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-field").FullName;
    private readonly Dictionary<string, (string Id, string Cookie)> _logins = [];
    private readonly List<HhsPeer> _peers = [];
    private PostgresServer? _database;
    private FieldServiceApp _app = null!;

    private string Data => Path.Combine(_folder, "data");

    private string Store => Path.Combine(Data, "hhs", JournalStore.FileName);

    private string Backup => Path.Combine(_folder, "backup");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_app is not null) await StopAsync();
        _database?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    // It calls the code of 'hhs backup' and 'hhs restore'. The app's own database is not restored, so the feeds' cursors are ahead.
    [Fact(Timeout = Hang.Test)]
    public Task Work_revocations_and_erasures_come_back_after_restoring_an_hhs_backup() =>
        RunAsync(backUp: () => SqliteBackup.Write(Store, Backup, default), restore: () => SqliteBackup.Restore(Backup, Store));

    // The copy includes the app's own database, which therefore lacks the invoice.
    [Fact(Timeout = Hang.Test)]
    public Task Work_revocations_and_erasures_come_back_after_restoring_a_copy_of_the_folder() =>
        RunAsync(backUp: () => CopyFolder(Data, Backup), restore: () =>
        {
            Directory.Delete(Data, recursive: true);
            CopyFolder(Backup, Data);
        });

    // Only the feeds' cursors show this restore before a device connects.
    [Fact(Timeout = Hang.Test)]
    public Task Work_revocations_and_erasures_come_back_after_restoring_a_pg_dump()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        _database = PostgresServer.Start();
        return RunAsync(
            backUp: () => RunClient("pg_dump", "--schema", "hhs", "--file", Backup),
            restore: () => RunClient("psql", "--set", "ON_ERROR_STOP=1", "--command", "ALTER SCHEMA hhs RENAME TO old", "--file", Backup));
    }

    private async Task RunAsync(Action backUp, Action restore)
    {
        Start();
        foreach (string user in (string[])["adam", "dora", "tina", "tom"]) await LogInAsync(user);
        await WorkYesterdayAsync();
        await StopAsync();
        backUp();

        Start();
        await WorkTodayAsync();
        await StopAsync();
        restore();

        Start();
        var (tom, tina, dora) = (Connect("tom"), Connect("tina"), Connect("dora"));
        var synced = Task.WhenAll(tom.OpenAsync(), SyncAsync(tina), SyncAsync(dora));
        var storage = _app.Services.GetRequiredService<HhsStorage>();
        // Only 'hhs restore' declares the restore. Otherwise the operator confirms the erasures that come back.
        await Eventually.Holds(async () => (await storage.ResolveErasuresAsync(confirm: true)).Status == RecoveryStatus.Completed, "the recovery has ended");
        await synced;

        await tom.StoreSyncStatesAsync().FirstAsync(state => state.Status == SyncStatus.Expired);
        Assert.Equal("only on her phone", (await Map(dora, "sheets/1003").GetAsync("note")).GetProperty("text").GetString());
        Assert.Equal(3, await Map(dora, "sheets/1002").CountAsync());
        Assert.True((await Map(dora, "board/all").GetAsync("1002")).GetProperty("isClosed").GetBoolean());
        await AssertErasedAsync();

        // The feed delivers a sheet's changes in order, so it has passed the earlier ones when this invoice exists.
        await AddWorkAsync(tina, "1003", "completion", new() { ["kind"] = "completion" });
        await Eventually.Holds(async () => await InvoicesAsync() is ["1002: 27800", "1003: 8900"], "each invoice exists once");
        // Tom's device may have come in before its revocation was back, which is a finding of another kind.
        Assert.DoesNotContain((await storage.RecoveryReportAsync()).Findings, finding => finding is { NeedsReview: true, Kind: not RecoveryFindingKind.Other });
    }

    private async Task WorkYesterdayAsync()
    {
        var dora = Connect("dora");
        foreach (string name in (string[])["board/all", "customers/all", "parts/all", "sheets/1002"]) await Map(dora, name).CountAsync();
        foreach (var peer in new[] { dora, Connect("tina"), Connect("tom") }) await SyncAsync(peer);
    }

    private async Task WorkTodayAsync()
    {
        var (tina, dora) = (Connect("tina"), Connect("dora"));
        await AddWorkAsync(tina, "1003", "note", new() { ["kind"] = "note", ["text"] = "only on her phone" });
        await AddWorkAsync(tina, "1002", "pump", new() { ["kind"] = "part", ["partId"] = "pump", ["count"] = 1 });
        await AddWorkAsync(tina, "1002", "completion", new() { ["kind"] = "completion" });
        await Eventually.Holds(async () => await InvoicesAsync() is ["1002: 27800"], "invoiced");
        await _app.Services.GetRequiredService<HhsUsers>().RevokeAsync(_logins["tom"].Id);
        using var admin = ClientOf("adam");
        (await admin.DeleteAsync("/api/customers/c0")).EnsureSuccessStatusCode();
        await SyncAsync(tina);
        await SyncAsync(dora);
    }

    private async Task AssertErasedAsync()
    {
        var adam = Connect("adam");
        Assert.Equal("Erased customer", (await Map(adam, "customers/all").GetAsync("c0")).GetProperty("name").GetString());
        Assert.Equal(1_998, await Map(adam, "board/all").CountAsync());
        var journal = _app.Services.GetRequiredService<HhsNode>().Journal;
        var names = new LocalNames(journal).All.Select(named => named.Name);
        Assert.Equal(["sheets/1002", "sheets/1003", "sheets/1005"], names.Where(name => name.StartsWith("sheets/", StringComparison.Ordinal)).Order());
        foreach (string name in (string[])["board/all", "customers/all"])
            await Eventually.Holds(() => new GenerationStore(journal).Read(name) is { Number: > 0, Pending: null }, "the history is forgotten");
    }

    private async Task AddWorkAsync(HhsPeer tina, string job, string key, Dictionary<string, object> entry)
    {
        (entry["authorId"], entry["time"]) = (_logins["tina"].Id, DateTimeOffset.UtcNow);
        await Map(tina, $"sheets/{job}").PutAsync(key, JsonSerializer.SerializeToElement(entry));
    }

    private async Task<string[]> InvoicesAsync()
    {
        using var http = ClientOf("dora");
        var invoices = await http.GetFromJsonAsync<JsonElement[]>("/api/invoices");
        return [.. invoices!.Select(invoice => $"{invoice.GetProperty("jobKey")}: {invoice.GetProperty("cents")}").Order()];
    }

    private static IReplicatedMap<JsonElement> Map(HhsPeer peer, string name) => peer.Map<JsonElement>(name);

    private static async Task SyncAsync(HhsPeer peer) => Assert.True(await peer.SyncAsync(Hang.Wait));

    private void Start()
    {
        _app = new(_folder, _database?.ConnectionString);
        _app.StartWithoutPage();
    }

    private async Task StopAsync()
    {
        foreach (var peer in _peers) await peer.DisposeAsync();
        _peers.Clear();
        await _app.DisposeAsync();
    }

    private async Task LogInAsync(string user)
    {
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{_app.Port}") };
        using var response = await http.PostAsJsonAsync("/api/login", new { Name = user, FieldServiceApp.Password });
        string id = (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetString()!;
        _logins[user] = (id, response.Headers.GetValues("Set-Cookie").Last().Split(';')[0]);
    }

    private HttpClient ClientOf(string user) =>
        new() { BaseAddress = new($"http://127.0.0.1:{_app.Port}"), DefaultRequestHeaders = { { "Cookie", _logins[user].Cookie } } };

    private HhsPeer Connect(string user)
    {
        _peers.Add(new()
        {
            Folder = Path.Combine(_folder, user),
            Server = new($"http://127.0.0.1:{_app.Port}/sync"),
            Token = _ => Task.FromResult<string?>(_logins[user].Cookie),
        });
        return _peers[^1];
    }

    private void RunClient(string program, params string[] arguments)
    {
        string[] server = ["--host", "127.0.0.1", "--port", $"{_database!.Port}", "--username", "postgres", "--dbname", "postgres"];
        using var process = Process.Start(new ProcessStartInfo(program, [.. server, .. arguments]) { RedirectStandardOutput = true })!;
        process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }

    private static void CopyFolder(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (string folder in Directory.GetDirectories(from)) CopyFolder(folder, Path.Combine(to, Path.GetFileName(folder)));
    }
}
