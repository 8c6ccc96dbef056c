using System.Text.Json.Nodes;
using System.Threading.Channels;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.EntityFrameworkCore.Tests.Migrations;

/// <summary>A device reads a table that the server does not have.</summary>
/// <remarks>The warnings of one map keep their order, so a later warning shows that an earlier read was silent.</remarks>
public sealed class UnknownTableTests : IDisposable
{
    private readonly DataFolder _folder = new();
    private readonly Channel<string> _warnings = Channel.CreateUnbounded<string>();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Each_kind_of_read_warns_once_with_the_servers_tables_also_in_a_scope_without_rows()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database);
        await using var device = DeviceOf(server, "3");
        var rows = device.Rows("carers/3");
        Assert.Empty(await rows.Table<Named>("Visit").ToDictionaryAsync());
        await server.Sync.RefreshAsync(3);
        Assert.True(await device.SyncAsync(Hang.Wait));
        Assert.Empty(await rows.Table<Named>("Visit").ToDictionaryAsync());

        Dictionary<string, Func<IReplicatedMap<Named>, Task>> reads = new()
        {
            ["visit"] = table => table.ToDictionaryAsync(),
            ["Counted"] = table => table.CountAsync(),
            ["Got"] = table => table.GetAsync("Got:1"),
            ["Compared"] = table => table.WhereAsync(row => row.Name, "a"),
            ["Queried"] = table => table.Where(row => row.Name == "a").ToListAsync(),
        };
        foreach (var (name, read) in reads)
        {
            await read(rows.Table<Named>(name));
            await read(rows.Table<Named>(name));
            Assert.Equal($"'carers/3': the server had no table '{name}' at the last sync. Its tables are Client, Visit, VisitTask", await NextWarningAsync());
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_listener_is_told_when_its_empty_table_is_dropped_and_the_new_list_pauses_nothing()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await CareDb.SeedAsync(database);
        bool hasCarers = true;
        await using var server = await new RowsServer<CareDb>(database, hhs => CareDb.AddRows(hhs, rows =>
        {
            if (hasCarers) rows.Table(db => db.Carers.Where(c => c.Id < 0).Select(c => Row.For(c.Id, c)), c => c.Name);
        })).StartAsync();
        await using var device = DeviceOf(server, "1");
        var carers = device.Rows("carers/1").Table<Named>("Carer");
        Assert.Equal(0, await carers.CountAsync());
        using var stop = new CancellationTokenSource();
        var listening = carers.ChangesAsync(withAll: true, stop.Token).ToListAsync().AsTask();

        hasCarers = false;
        await server.RestartAsync();
        Assert.True(await device.SyncAsync(Hang.Wait));

        Assert.EndsWith("no table 'Carer' at the last sync. Its tables are Client, Visit, VisitTask", await NextWarningAsync());
        Assert.True(await server.Sync.RestoreReportAsync() is { IsPaused: false, IsComplete: true });
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => listening);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_without_a_valid_list_of_tables_never_warns()
    {
        await using var device = new HhsPeer { Folder = _folder.Path, Warn = Warn };
        var (map, rows) = (device.Map<JsonObject>("rows"), device.Rows("rows"));
        Assert.Empty(await rows.Table<Named>("Silent").ToDictionaryAsync());
        string tooLong = string.Join(", ", Enumerable.Repeat("Visit", ServerTables.LengthMax));
        JsonObject[] markers = [VersionMarker.Create(5), new() { ["tables"] = 1 }, new() { ["tables"] = "a\nb" }, new() { ["tables"] = tooLong[..20_000] }];
        foreach (var marker in markers)
        {
            await map.PutAsync(VersionMarker.Key, marker);
            Assert.Empty(await rows.Table<Named>("Silent").ToDictionaryAsync());
        }

        await map.PutAsync(VersionMarker.Key, new() { ["tables"] = "Visit" });
        await rows.Table<Named>("Last").CountAsync();
        Assert.Contains("'Last'", await NextWarningAsync());
        Assert.Null(ServerTables.ListOf(tooLong.Split(", ")));
    }

    private HhsPeer DeviceOf(RowsServer<CareDb> server, string user) =>
        new() { Folder = _folder.Path, Server = new($"http://127.0.0.1:{server.Port}/sync"), Token = _ => Task.FromResult<string?>(user), Warn = Warn };

    private void Warn(string warning)
    {
        if (warning.Contains("no table", StringComparison.Ordinal)) _warnings.Writer.TryWrite(warning);
    }

    private Task<string> NextWarningAsync() => _warnings.Reader.ReadAsync().AsTask().WaitAsync(Hang.Wait);

    private sealed record Named(string Name);
}
