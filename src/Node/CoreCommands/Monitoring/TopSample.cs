using Hhs.Actors.Node;

namespace Hhs.Node;

/// <summary>A one-second sample of a node's activity.</summary>
/// <param name="SessionCount">The number of connected peers.</param>
/// <param name="ObjectCount">The number of objects in the store.</param>
/// <param name="Awake">The number of objects that are loaded, not passivated.</param>
/// <param name="Entries">The number of entries in the store.</param>
/// <param name="EntriesPerSecond">The rate of stored entries, both written locally and received from peers.</param>
/// <param name="CommitsPerSecond">The rate of journal commits. One commit can store many entries.</param>
/// <param name="CommitMs">The average duration of a commit in milliseconds, or null if there was no commit.</param>
/// <param name="ReceivedPerSecond">The bytes per second received from peers.</param>
/// <param name="SentPerSecond">The bytes per second sent to peers.</param>
/// <param name="Sessions">The sessions with the longest round-trip times.</param>
/// <param name="Objects">The objects that gained the most entries.</param>
internal sealed record TopSample(
    int SessionCount,
    int ObjectCount,
    int Awake,
    long Entries,
    double EntriesPerSecond,
    double CommitsPerSecond,
    double? CommitMs,
    double ReceivedPerSecond,
    double SentPerSecond,
    IReadOnlyList<TopSample.Session> Sessions,
    IReadOnlyList<TopSample.GrowingObject> Objects)
{
    /// <summary>A session with a connected peer.</summary>
    public sealed record Session(string KeyId, string Remote, bool Inbound, double? RoundTripMs);

    /// <summary>An object that gained entries during the sample.</summary>
    public sealed record GrowingObject(string Id, string Name, double EntriesPerSecond);

    /// <summary>Measures a node's activity for one second.</summary>
    public static async Task<TopSample> TakeAsync(HhsNode node, CancellationToken cancel)
    {
        using var rates = new NodeRates();
        var before = (await node.Objects.ListAsync()).ToDictionary(o => o.Id, o => o.Entries);
        await Task.Delay(Duration, cancel);
        var now = await node.Objects.ListAsync();
        var sessions = await node.Peers.ListAsync();
        double commits = rates["hhs.journal.commits"];
        var growing = now
            .Select(o => (o.Id, Grown: o.Entries - before.GetValueOrDefault(o.Id)))
            .Where(o => o.Grown > 0)
            .OrderByDescending(o => o.Grown)
            .Take(RowsMax)
            .ToArray();
        var names = growing.Length == 0 ? null : new ObjectNames(node.Journal).All.ToLookup(n => n.Id, n => n.Name);
        var slowest = sessions.OrderByDescending(s => s.RoundTrip).Take(RowsMax);
        return new(
            SessionCount: sessions.Count,
            ObjectCount: now.Count,
            Awake: CountLoadedObjects(node),
            Entries: now.Sum(o => o.Entries),
            EntriesPerSecond: rates.PerSecond(rates["hhs.journal.entries"]),
            CommitsPerSecond: rates.PerSecond(commits),
            CommitMs: commits > 0 ? Math.Round(rates["hhs.journal.commit.duration"] / commits * 1000, 2) : null,
            ReceivedPerSecond: rates.PerSecond(rates["hhs.transport.bytes_received"]),
            SentPerSecond: rates.PerSecond(rates["hhs.transport.bytes_sent"]),
            Sessions: [.. slowest.Select(s => new Session(s.KeyId.ToString(), Report.Visible(s.Remote), s.Inbound, s.RoundTrip?.TotalMilliseconds))],
            Objects: [.. growing.Select(o => new GrowingObject(o.Id.ToString(), Report.Visible(string.Join(", ", names![o.Id])), rates.PerSecond(o.Grown)))]);
    }

    // Counts the loaded objects by counting child actors. Each loaded object has one.
    // One further child represents all unloaded objects together, so it is subtracted.
    private static int CountLoadedObjects(HhsNode node) => ((node.Actors("objects/registry", most: 0) ?? node.Actors("objects", most: 0))?.ChildCount ?? 1) - 1;

    private const int RowsMax = 20;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(1);
}
