using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests;
using Hhs.Hosting.Tests.Stress;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>An addition or edit. It is known by its unique value.</summary>
/// <param name="Row">The name of the job or step.</param>
/// <param name="Column">The edited property, or null for an addition.</param>
/// <param name="Seen">The value that the edit replaced on the device.</param>
/// <param name="Value">The written value.</param>
/// <param name="Parent">For a new step, the name of its job.</param>
internal sealed record Write(string Row, string? Column, string? Seen, string Value, string? Parent = null);

/// <summary>A job or step on a device.</summary>
internal sealed record SeenRow(string Key, string Name)
{
    public string Table => Key.Split(':')[0];
}

/// <summary>A worker's app, which makes random writes and remembers them.</summary>
internal sealed class Device(string name, int worker, Script script) : IAsyncDisposable
{
    private readonly DataFolder _folder = new();
    private readonly PortForwarder _network = new();
    private HhsPeer? _peer;

    public ConcurrentQueue<string> Warnings { get; } = [];

    public int Worker => worker;

    /// <summary>The name of a job that only this device writes to.</summary>
    public string OwnJob { get; set; } = "";

    /// <summary>Whether the history of the device's scope may have been forgotten.</summary>
    public bool IsHistoryForgotten { get; set; }

    /// <summary>Whether an import has taken the device's own job out of its scope for a while.</summary>
    public bool HasOwnJobLeft { get; set; }

    public List<Write> Writes { get; } = [];

    public List<SeenRow> Removals { get; } = [];

    /// <summary>The instance that the device reaches, or null while it is offline.</summary>
    public Instance? Instance { get; private set; }

    public ReplicatedRows Rows { get; private set; } = null!;

    /// <summary>All tables as one map, which can be read at one moment.</summary>
    public IReplicatedMap<JsonObject> Map { get; private set; } = null!;

    public OrderWatcher Watcher => field ??= new(this, script);

    public void ConnectTo(Instance? instance)
    {
        Instance = instance;
        _network.ForwardTo(instance?.Port ?? 0);
    }

    public async Task RestartAsync()
    {
        await Watcher.StopAsync();
        if (_peer is not null) await _peer.DisposeAsync();
        Uri server = new($"http://127.0.0.1:{_network.Port}/sync");
        _peer = new() { Folder = _folder.Path, Server = server, Token = _ => Task.FromResult<string?>($"{worker}"), Warn = Warnings.Enqueue };
        Rows = _peer.Rows($"workers/{worker}");
        Map = _peer.Map<JsonObject>(Rows.Name);
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => Map.CountAsync()) is null, $"{name} opens its scope");
        Watcher.Start();
    }

    public Task<bool> SyncAsync(TimeSpan within) => _peer!.SyncAsync(within);

    public Task<IReadOnlyDictionary<string, JsonObject>> ReadAsync(string table) => Rows.Table<JsonObject>(table).ToDictionaryAsync();

    /// <summary>Returns true if the device has rejected a write by itself, because the row left its scope and the history was then forgotten.</summary>
    /// <remarks>A limit: it cannot know that the tables got the write just before a crash, or that a row which has returned is the same.</remarks>
    public bool IsOwnRejection(string reason) => IsHistoryForgotten && reason == "the item no longer exists";

    public async Task ActAsync()
    {
        int kind = script.Steps.Next(19);
        await (kind switch
        {
            0 or 1 => AddJobAsync(),
            2 => WithRowAsync("Job", AddStepAsync),
            3 => WithRowAsync(script.Steps.Next(2) == 0 ? "Job" : "Step", RemoveAsync),
            4 or 5 => WithRowAsync("Step", step => EditAsync(step, "notes", script.NextValue())),
            6 or 7 => WithRowAsync("Job", job => EditAsync(job, "remarks", script.NextValue())),
            8 or 9 => WithRowAsync("Job", job => EditAsync(job, "notes", SometimesBad(script.NextValue()))),
            10 or 11 => EditOwnJobAsync(kind == 10 ? "notes" : "remarks"),
            12 or 13 => new ProjectWriter(this, script).WriteAsync(),
            _ => TransactAsync(),
        });
    }

    public Task TransactAsync() => new OrderWriter(this, script).WriteAsync();

    /// <summary>Returns a job that the tables have had, and that others write to as well, or null.</summary>
    public async Task<SeenRow?> PickSavedJobAsync() => script.Pick(await FindAsync("Job", job => IsShared(job) && job["id"] is not null));

    public Task<SeenRow[]> StepsOfAsync(SeenRow job) => FindAsync("Step", step => (string?)step["jobId"] == job.Key);

    public Task EditOwnJobAsync(string column, BadValue? bad = null) => WithOwnJobAsync(job => EditAsync(job, column, $"{script.NextValue()}{bad?.Mark}"));

    public Task AddOwnStepAsync() => WithOwnJobAsync(AddStepAsync);

    public Task AddStepAsync(SeenRow job)
    {
        string value = script.NextValue();
        return AddAsync("Step", new() { ["jobId"] = job.Key, ["name"] = value, ["notes"] = value }, job.Name);
    }

    public async Task EditAsync(SeenRow row, string column, string value)
    {
        string? seen = null;
        var edited = await Rows.Table<JsonObject>(row.Table).UpdateAsync(row.Key, item =>
        {
            (seen, item[column]) = ((string?)item[column], value);
            return item;
        });
        if (edited is null) return;
        Writes.Add(new(NameOf(edited), column, seen, value));
        script.Note($"{name} sets {column} of {NameOf(edited)} from '{seen}' to {value}");
    }

    public async Task RemoveAsync(SeenRow row)
    {
        if (!await Rows.Table<JsonObject>(row.Table).RemoveAsync(row.Key)) return;
        Removals.Add(row);
        script.Note($"{name} removes {row.Name}");
    }

    public async ValueTask DisposeAsync()
    {
        await Record.ExceptionAsync(Watcher.StopAsync);
        if (_peer is not null) await _peer.DisposeAsync();
        _network.Dispose();
        _folder.Dispose();
    }

    public override string ToString() => name;

    public static string NameOf(JsonObject row) => (string?)row["name"] ?? throw new InvalidDataException($"a row has no name: {row.ToJsonString()}");

    private async Task<SeenRow[]> FindAsync(string table, Func<JsonObject, bool> isWanted)
    {
        var rows = (await ReadAsync(table)).Where(row => isWanted(row.Value)).Select(row => new SeenRow(row.Key, NameOf(row.Value)));
        return [.. rows.OrderBy(row => Script.NumberOf(row.Name))];
    }

    private async Task WithRowAsync(string table, Func<SeenRow, Task> write)
    {
        if (script.Pick(await FindAsync(table, IsShared)) is { } row) await write(row);
    }

    // After an import, the device can briefly have the scope without the job.
    private async Task WithOwnJobAsync(Func<SeenRow, Task> write)
    {
        var job = (await FindAsync("Job", row => NameOf(row) == OwnJob)).SingleOrDefault();
        if (job is not null) await write(job);
        else Assert.True(HasOwnJobLeft, $"{name} lacks its own job");
    }

    private async Task AddJobAsync()
    {
        int steps = script.Steps.Next(3);
        if (script.Pick((await ReadAsync("Customer")).Keys.Order(StringComparer.Ordinal)) is not { } customer) return;
        string value = script.NextValue();
        var job = await AddAsync("Job", new() { ["customerId"] = customer, ["name"] = value, ["notes"] = SometimesBad(value), ["remarks"] = value }, null);
        for (int i = 0; i < steps; i++) await AddStepAsync(job);
    }

    private async Task<SeenRow> AddAsync(string table, JsonObject row, string? parent)
    {
        string key = await Rows.Table<JsonObject>(table).AddAsync(row);
        Writes.Add(new(NameOf(row), null, null, NameOf(row), parent));
        script.Note($"{name} adds {key} {row.ToJsonString()}");
        return new(key, NameOf(row));
    }

    private string SometimesBad(string value) => script.Rows.Next(4) == 0 ? value + script.Pick(BadValue.All)!.Mark : value;

    private static bool IsShared(JsonObject row) => NameOf(row)[0] != OwnPrefix;

    /// <summary>The first letter in the name of each device's own job.</summary>
    public const char OwnPrefix = 'o';
}
