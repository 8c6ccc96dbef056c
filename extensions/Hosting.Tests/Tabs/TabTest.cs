using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Loop;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Tabs;

/// <summary>Real peers in the tabs of a fake browser, with a real server. Browser.Tests has the real browser.</summary>
public abstract class TabTest : IAsyncLifetime
{
    private readonly List<IAsyncDisposable> _started = [];

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected ConcurrentQueue<string> Warnings { get; } = [];

    private protected FakeBrowser Browser { get; } = new();

    /// <summary>While it is false, the tabs cannot log in at the server.</summary>
    protected bool IsOnline { get; set; } = true;

    /// <summary>No tab counts as frozen or refreshes, and no call is interrupted or delayed, unless a test says so.</summary>
    private protected TurnTimings Timings { get; set; } = new()
    {
        Linger = TimeSpan.FromMilliseconds(10), AskInterval = TimeSpan.FromMilliseconds(10), ProbeInterval = TimeSpan.FromMilliseconds(20),
        StealAfter = Hang.Wait, RecallLimit = Hang.Wait, DelayMax = TimeSpan.FromSeconds(10),
        ReadDelay = TimeSpan.Zero, RefreshInterval = TimeSpan.FromDays(1),
    };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var one in _started) await one.DisposeAsync();
        GC.SuppressFinalize(this);
        string[] bugs = ["a step", "a call failed", "the store was not"];
        Assert.DoesNotContain(Warnings, warning => bugs.Any(start => warning.StartsWith(start, StringComparison.Ordinal)));
    }

    protected T Ended<T>(T started) where T : IAsyncDisposable
    {
        _started.Insert(0, started);
        return started;
    }

    private protected async Task<TeamServer> StartServerAsync() => Ended(await new TeamServer
    {
        Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> change) => change.After?.Title == "bad" ? "No." : null),
    }.StartAsync());

    protected async Task<HhsNode> StartRelayAsync() =>
        Ended(await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } }));

    private protected OpenTab Open(TeamServer? server = null, HhsNode? relay = null)
    {
        var app = Ended(new HhsPeer
        {
            Folder = "app",
            Server = server?.Address,
            Peers = relay is null ? [] : [$"{relay.Address()}"],
            Token = _ => IsOnline ? Task.FromResult<string?>(TeamServer.TokenOf("ann")) : throw new IOException("there is no network"),
            Warn = Warnings.Enqueue,
        });
        var tab = Browser.NewTab();
        TabLifetime.Attach(app, tab, Timings);
        return new(app, tab, app.Map<Card>("boards/a"));
    }

    private protected static Task ShowsAsync(LiveList<Card> rows, params string[] titles) =>
        Eventually.Holds(() => TitlesOf(rows)?.SequenceEqual(titles) == true, $"the list shows [{string.Join(", ", titles)}]");

    // The list changes on another thread.
    private static string[]? TitlesOf(LiveList<Card> rows)
    {
        try
        {
            return [.. rows.Select(row => row?.Item.Title ?? "").Order(StringComparer.Ordinal)];
        }
        catch (Exception changed) when (changed is InvalidOperationException or ArgumentException or IndexOutOfRangeException)
        {
            return null;
        }
    }

    private protected sealed record OpenTab(HhsPeer App, FakeBrowser.Tab Tab, IReplicatedMap<Card> Board)
    {
        public void Use() => Tab.Raise(TabEvent.Used);

        // The other tab's live lists may still make a call.
        public Task TakeOverAsync(OpenTab other) => Eventually.Holds(async () =>
        {
            await App.OpenAsync(Cancel);
            return other.App.IsPaused;
        }, "the other tab is paused");
    }
}
