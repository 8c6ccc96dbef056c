using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>Three apps write from many threads, while the server refuses some of the writes, and both sides restart.</summary>
public sealed partial class CheckStressTests : IDisposable
{
    private const string Map = "parts/a", List = "steps/a", Log = "visits/a";
    private static readonly string[] Users = ["ann", "bob", "eve"];

    private readonly DataFolder _folder = new();
    private readonly PortForwarder _forwarder = new();
    // The titles that must be saved in the end, and those that must be rejected.
    private readonly ConcurrentBag<(string Name, string Title)> _good = [], _bad = [];
    private readonly ConcurrentQueue<string> _warnings = [];
    private int _titles;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _forwarder.Dispose();
        _folder.Dispose();
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public Task Under_stress_each_write_is_saved_or_rejected_once_by_the_server_check_and_all_copies_agree() => RunAsync(restarts: 1, writes: 2);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public Task Under_stress_no_write_checked_by_the_server_is_lost_or_repeated_across_many_restarts() =>
        RunAsync(restarts: Edition.Of(12, small: 3), writes: 6);

    private async Task RunAsync(int restarts, int writes)
    {
        int sales = (restarts + 1) * Users.Length * writes, stock = sales / 2;
        for (int round = 0; round < restarts; round++)
        {
            Task[] apps;
            await using (var early = await StartServerAsync())
            {
                if (round == 0) await PrepareAsync(early, stock);
                apps = [.. Users.Select(user => Task.Run(() => RunAppAsync(user, writes, waitsForSync: user == Users[round % Users.Length])))];
                await apps[round % Users.Length];
                _forwarder.ForwardTo(0);
            }
            await Task.WhenAll(apps);
        }

        await using var server = await StartServerAsync();
        await using HhsPeer ann = StartApp("ann"), bob = StartApp("bob"), eve = StartApp("eve");
        HhsPeer[] devices = [ann, bob, eve];
        using var liveParts = ann.Map(Map, PartJson.Default.Part).Live();
        using var liveSteps = bob.List(List, PartJson.Default.Part).Live();
        using var liveVisits = eve.Log(Log, PartJson.Default.Part).Live();
        await Task.WhenAll(devices.Select(app => WriteAsync(app, writes)));
        // The first sync sends each device's writes, and the second fetches those of the others.
        await Task.WhenAll(devices.Select(SyncAsync));
        await Task.WhenAll(devices.Select(SyncAsync));

        var saved = await ReadAsync(PartsOf(server), Get<IReplicatedLists<Part>>(server)["a"], Get<IReplicatedLogs<Part>>(server)["a"]);
        Assert.Equal(_good.Order(), saved.Select(each => (each.Name, each.Part.Title)).Order());
        Assert.Equal(0, (await PartsOf(server).GetAsync("pump"))!.Stock);
        var rejected = new List<(string, string)>();
        foreach (var app in devices)
        {
            var type = PartJson.Default.Part;
            Assert.Equal(saved, await ReadAsync(app.Map(Map, type), app.List(List, type), app.Log(Log, type)));
            foreach (string name in (string[])[Map, List, Log])
                rejected.AddRange((await app.RejectedAsync(name, type)).Select(write => (name, write.Item!.Title)));
        }
        Assert.Equal(_bad.Concat(Enumerable.Repeat((Map, "pump"), sales - stock)).Order(), rejected.Order());
        foreach (var (name, live) in new[] { (Map, liveParts), (List, liveSteps), (Log, liveVisits) })
        {
            await live.WhenCurrentAsync(Cancel);
            var shown = live.Select(row => row.Item);
            Assert.Equal(saved.Where(each => each.Name == name).Select(each => each.Part), name == Map ? shown.OrderBy(part => part.Title) : shown);
        }
        Assert.Empty(_warnings);
    }

    private async Task PrepareAsync(TeamServer server, int stock)
    {
        await PartsOf(server).PutAsync("pump", new("pump", stock));
        _good.Add((Map, "pump"));
        foreach (string user in Users)
        {
            await using var app = StartApp(user);
            await SyncAsync(app);
        }
    }

    // An app that does not wait for its sync closes amid refusals and replays.
    private async Task RunAppAsync(string user, int writes, bool waitsForSync)
    {
        await using var app = StartApp(user);
        await WriteAsync(app, writes);
        if (waitsForSync) await SyncAsync(app);
    }

    private Task WriteAsync(HhsPeer app, int writes)
    {
        var type = PartJson.Default.Part;
        var (parts, steps, visits) = (app.Map(Map, type), app.List(List, type), app.Log(Log, type));
        Func<Task>[] work =
        [
            () => parts.UpdateAsync("pump", part => part with { Stock = part.Stock - 1 }),
            () => parts.PutAsync(new[] { Good(Map), Bad(Map), Good(Map) }.ToDictionary(part => part.Title)),
            () => AddAndEditUnawaitedAsync(parts, Bad(Map), Good(Map)),
            () => AddAndEditUnawaitedAsync(parts, Good(Map), Bad(Map)),
            async () => await steps.MoveAsync(await steps.AddAsync(Good(List)), 0),
            async () => await steps.RemoveAsync(await steps.InsertAsync(1, Bad(List))),
            () => Task.WhenAll(visits.AppendAsync(Good(Log)), visits.AppendAsync(Bad(Log)), visits.AppendAsync(Good(Log))),
        ];
        return Task.WhenAll(work.Select(write => Task.Run(async () =>
        {
            for (int i = 0; i < writes; i++) await write();
        })));
    }

    private static Task AddAndEditUnawaitedAsync(IReplicatedMap<Part> parts, Part added, Part edited) =>
        Task.WhenAll(parts.PutAsync(added.Title, added), parts.PutAsync(added.Title, edited));

    private Part Good(string name) => NewPart(name, "good", _good);

    private Part Bad(string name) => NewPart(name, "bad", _bad);

    private Part NewPart(string name, string prefix, ConcurrentBag<(string, string)> expected)
    {
        string title = $"{prefix} {Interlocked.Increment(ref _titles)}";
        expected.Add((name, title));
        return new(title);
    }

    private static async Task<(string Name, Part Part)[]> ReadAsync(IReplicatedMap<Part> parts, IReplicatedList<Part> steps, IReplicatedLog<Part> visits) =>
    [
        .. (await parts.ToDictionaryAsync()).Values.OrderBy(part => part.Title).Select(part => (Map, part)),
        .. (await steps.ToListAsync()).Select(step => (List, step.Item)),
        .. (await visits.ReadAsync()).Select(visit => (Log, visit.Item!)),
    ];

    private static async Task SyncAsync(HhsPeer app) => Assert.True(await app.SyncAsync(Hang.Wait, Cancel));

    private HhsPeer StartApp(string user)
    {
        var app = new HhsPeer
        {
            Folder = Path.Join(_folder.Path, user),
            Server = new($"http://127.0.0.1:{_forwarder.Port}/sync"),
            Token = _ => Task.FromResult<string?>(TeamServer.TokenOf(user)),
            Warn = _warnings.Enqueue,
        };
        app.Map(Map, PartJson.Default.Part);
        app.List(List, PartJson.Default.Part);
        app.Log(Log, PartJson.Default.Part);
        return app;
    }

    private async Task<TeamServer> StartServerAsync()
    {
        var server = new TeamServer
        {
            Callback = (string name) => Access.Write,
            Collections = hhs => hhs.AddMaps<Part>("parts").Check(Check).AddLists<Part>("steps").Check(Check).AddLogs<Part>("visits").Check(Check),
        };
        await server.StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = Path.Join(_folder.Path, "server"));
        _forwarder.ForwardTo(server.Address.Port);
        return server;
    }

    private static string? Check(Change<Part> change) => change.After switch
    {
        { Stock: < 0 } => "Sold out.",
        { Title: var title } when title.StartsWith("bad", StringComparison.Ordinal) => "Bad title.",
        _ => null,
    };

    private static IReplicatedMap<Part> PartsOf(TeamServer server) => Get<IReplicatedMaps<Part>>(server)["a"];

    private static T Get<T>(TeamServer server) where T : notnull => server.Services.GetRequiredService<T>();

    internal sealed record Part(string Title, [Counter] int Stock = 0);

    [JsonSerializable(typeof(Part))]
    private sealed partial class PartJson : JsonSerializerContext;
}
