using Hhs.Actors.Node;

namespace Hhs.Node.Commands.Inspection;

/// <summary>Sample of a node's activity within one second.</summary>
/// <param name="SessionCount">Peers that are connected.</param>
/// <param name="ObjectCount">Objects in the store.</param>
/// <param name="Awake">Those that have an actor at present.</param>
/// <param name="Entries">Entries in the store.</param>
/// <param name="EntriesPerSecond">Entries stored, written here or come from peers.</param>
/// <param name="CommitsPerSecond">Durable writes that these shared.</param>
/// <param name="CommitMs">How long one of them took on average; null if there was none.</param>
/// <param name="ReceivedPerSecond">Bytes from peers.</param>
/// <param name="SentPerSecond">Bytes to peers.</param>
/// <param name="Sessions">The sessions with the longest round trips.</param>
/// <param name="Objects">The objects that grew most.</param>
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
    IReadOnlyList<TopSample.Growing> Objects)
{
    /// <summary>A peer that is connected.</summary>
    public sealed record Session(string KeyId, string Remote, bool Inbound, double? RoundTripMs);

    /// <summary>An object that grows.</summary>
    public sealed record Growing(string Id, string Name, double EntriesPerSecond);

    /// <summary>Looks at a node for a second.</summary>
    public static async Task<TopSample> TakeAsync(HhsNode node, CancellationToken cancel)
    {
        using var rates = new NodeRates();
        var before = (await node.ObjectsAsync()).ToDictionary(o => o.Id, o => o.Entries);
        await Task.Delay(Span, cancel);
        var now = await node.ObjectsAsync();
        var sessions = await node.PeersAsync();
        double commits = rates["hhs.journal.commits"];
        var growing = now
            .Select(o => (o.Id, Grown: o.Entries - before.GetValueOrDefault(o.Id)))
            .Where(o => o.Grown > 0)
            .OrderByDescending(o => o.Grown)
            .Take(Most)
            .ToArray();
        var names = growing.Length == 0 ? null : new ObjectNames(node.Journal).All.ToLookup(n => n.Id, n => n.Name);
        var slowest = sessions.OrderByDescending(s => s.RoundTrip).Take(Most);
        return new(
            SessionCount: sessions.Count,
            ObjectCount: now.Count,
            Awake: AwakeIn(node),
            Entries: now.Sum(o => o.Entries),
            EntriesPerSecond: rates.PerSecond(rates["hhs.journal.entries"]),
            CommitsPerSecond: rates.PerSecond(commits),
            CommitMs: commits > 0 ? Math.Round(rates["hhs.journal.commit.duration"] / commits * 1000, 2) : null,
            ReceivedPerSecond: rates.PerSecond(rates["hhs.transport.bytes_received"]),
            SentPerSecond: rates.PerSecond(rates["hhs.transport.bytes_sent"]),
            Sessions: [.. slowest.Select(s => new Session(s.KeyId.ToString(), Report.Visible(s.Remote), s.Inbound, s.RoundTrip?.TotalMilliseconds))],
            Objects: [.. growing.Select(o => new Growing(o.Id.ToString(), Report.Visible(string.Join(", ", names![o.Id])), rates.PerSecond(o.Grown)))]);
    }

    // Beside its objects the registry has one actor, for those that sleep.
    private static int AwakeIn(HhsNode node) => ((node.Actors("objects/registry", most: 0) ?? node.Actors("objects", most: 0))?.ChildCount ?? 1) - 1;

    private const int Most = 20;
    private static readonly TimeSpan Span = TimeSpan.FromSeconds(1);
}
