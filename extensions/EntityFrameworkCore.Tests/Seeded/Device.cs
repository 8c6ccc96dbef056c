using System.Text.Json.Nodes;
using Hhs.Hosting.Tests;
using Hhs.Hosting.Tests.Stress;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>An addition or edit. It is known by its unique value.</summary>
/// <param name="Row">The name of the job or step.</param>
/// <param name="Column">The edited property, or null for an addition.</param>
/// <param name="Seen">The value that the edit replaced on the device.</param>
/// <param name="Value">The written value.</param>
internal sealed record Write(string Row, string? Column, string? Seen, string Value);

/// <summary>A worker's app, which makes random writes and remembers them.</summary>
internal sealed class Device(string name, int worker, Script script) : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
    private readonly PortForwarder _network = new();
    private HhsPeer? _peer;

    public int Worker => worker;

    /// <summary>The name of a job that only this device writes to.</summary>
    public string OwnJob { get; set; } = "";

    /// <summary>Whether the history of the device's scope may have been forgotten.</summary>
    public bool IsHistoryForgotten { get; set; }

    public List<Write> Writes { get; } = [];

    public List<(string Key, string Row)> Removals { get; } = [];

    /// <summary>The instance that the device reaches, or null while it is offline.</summary>
    public Instance? Instance { get; private set; }

    public ReplicatedRows Rows { get; private set; } = null!;

    public void ConnectTo(Instance? instance)
    {
        Instance = instance;
        _network.ForwardTo(instance?.Port ?? 0);
    }

    public async Task RestartAsync()
    {
        if (_peer is not null) await _peer.DisposeAsync();
        Uri server = new($"http://127.0.0.1:{_network.Port}/sync");
        _peer = new() { Folder = _folder.Path, Server = server, Token = _ => Task.FromResult<string?>($"{worker}"), Warn = _ => { } };
        Rows = _peer.Rows($"workers/{worker}");
    }

    public Task<bool> SyncAsync(TimeSpan within) => _peer!.SyncAsync(within);

    public Task<IReadOnlyDictionary<string, JsonObject>> ReadAsync(string table) => Rows.Table<JsonObject>(table).ToDictionaryAsync();

    public async Task ActAsync()
    {
        int kind = script.Steps.Next(12);
        await (kind switch
        {
            0 or 1 => AddJobAsync(),
            2 => WithRowAsync("Job", (key, _) => AddStepAsync(key)),
            3 => WithRowAsync(script.Steps.Next(2) == 0 ? "Job" : "Step", RemoveAsync),
            4 or 5 => WithRowAsync("Step", (key, _) => EditAsync(key, "notes", script.NextValue())),
            6 or 7 => WithRowAsync("Job", (key, _) => EditAsync(key, "remarks", script.NextValue())),
            8 or 9 => WithRowAsync("Job", (key, _) => EditAsync(key, "notes", SometimesInvalid(script.NextValue()))),
            _ => EditOwnJobAsync(kind == 10 ? "notes" : "remarks"),
        });
    }

    public async Task EditOwnJobAsync(string column) => await EditAsync(await FindOwnJobAsync(), column, script.NextValue());

    public async Task AddOwnStepAsync() => await AddStepAsync(await FindOwnJobAsync());

    public async ValueTask DisposeAsync()
    {
        if (_peer is not null) await _peer.DisposeAsync();
        _network.Dispose();
        _folder.Dispose();
    }

    public override string ToString() => name;

    private async Task<string> FindOwnJobAsync() => (await ReadAsync("Job")).Single(job => NameOf(job.Value) == OwnJob).Key;

    private async Task WithRowAsync(string table, Func<string, string, Task> write)
    {
        var rows = (await ReadAsync(table)).Select(row => (row.Key, Name: NameOf(row.Value))).Where(row => row.Name[0] != OwnPrefix);
        if (script.Pick(rows.OrderBy(row => Script.NumberOf(row.Name))) is ({ } key, var row)) await write(key, row);
    }

    private async Task AddJobAsync()
    {
        int steps = script.Steps.Next(3);
        if (script.Pick((await ReadAsync("Customer")).Keys.Order(StringComparer.Ordinal)) is not { } customer) return;
        string value = script.NextValue();
        string job = await AddAsync("Job", new() { ["customerId"] = customer, ["name"] = value, ["notes"] = SometimesInvalid(value), ["remarks"] = value });
        for (int i = 0; i < steps; i++) await AddStepAsync(job);
    }

    private Task<string> AddStepAsync(string job)
    {
        string value = script.NextValue();
        return AddAsync("Step", new() { ["jobId"] = job, ["name"] = value, ["notes"] = value });
    }

    private async Task<string> AddAsync(string table, JsonObject row)
    {
        string key = await Rows.Table<JsonObject>(table).AddAsync(row);
        Writes.Add(new(NameOf(row), null, null, NameOf(row)));
        script.Note($"{name} adds {key} {row.ToJsonString()}");
        return key;
    }

    private async Task EditAsync(string key, string column, string value)
    {
        string? seen = null;
        var row = await Rows.Table<JsonObject>(key.Split(':')[0]).UpdateAsync(key, row =>
        {
            (seen, row[column]) = ((string?)row[column], value);
            return row;
        });
        if (row is null) return;
        Writes.Add(new(NameOf(row), column, seen, value));
        script.Note($"{name} sets {column} of {NameOf(row)} from '{seen}' to {value}");
    }

    private async Task RemoveAsync(string key, string row)
    {
        if (!await Rows.Table<JsonObject>(key.Split(':')[0]).RemoveAsync(key)) return;
        Removals.Add((key, row));
        script.Note($"{name} removes {row}");
    }

    private string SometimesInvalid(string value) => script.Rows.Next(6) == 0 ? value + JobsDb.Invalid : value;

    private static string NameOf(JsonObject row) => (string?)row["name"] ?? throw new InvalidDataException($"a row has no name: {row.ToJsonString()}");

    /// <summary>The first letter in the name of each device's own job.</summary>
    public const char OwnPrefix = 'o';
}
