using Hhs.Model.Packing;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>Finds the concurrent entries that a transaction has lost to, if it breaks a rule or its item is gone.</summary>
/// <remarks>
/// The winners are the writes of the refused item. If there are none, the rule has read something else. The winners are then the amendments,
/// and the writes of items that the transaction names, such as a reply's post. No verdict depends on them.
/// The search decrypts entries, so it is bounded, and its results are saved with the local snapshot.
/// </remarks>
internal sealed class RuleWinners(RuledSpace space, RuledOrder order)
{
    private readonly DagLog _log = space.Space.Scope.Log;

    public EntryBytesCache Cache { get; } = new();

    public static bool Explains(Settled<SpaceState> lost) =>
        lost.Verdict.Reason is SettledReason.RuleFails { Map.Length: > 0 } or SettledReason.Inapplicable;

    public int[] Of(Settled<SpaceState> lost)
    {
        if (!Explains(lost)) return [];
        int[] rivals = [.. RivalsOf(lost)];
        return Cached(lost, rivals) ?? Search(lost, rivals);
    }

    /// <summary>Caches the winners against these entries.</summary>
    public void Prepare(IEnumerable<Settled<SpaceState>> lost)
    {
        var byEntry = lost.Where(Explains).Take(PreparedCount).ToDictionary(node => node.Entry);
        foreach (var node in byEntry.Values.Where(each => Cached(each, RivalsOf(each)) is null)) Cache.Remove(node.Entry);
        Cache.Keep(byEntry.Keys, entry => Encode(byEntry[entry]));
    }

    private int[]? Cached(Settled<SpaceState> lost, IEnumerable<int> rivals)
    {
        if (Cache.Find(lost.Entry) is not { } bytes) return null;
        var reader = new SnapshotReader(bytes);
        // Later entries can change the order, and with it the winners.
        return reader.ReadString() == Fingerprint(lost, [.. rivals]) ? reader.ReadInts().ToArray() : null;
    }

    private byte[] Encode(Settled<SpaceState> lost)
    {
        int[] rivals = [.. RivalsOf(lost)];
        var writer = new SnapshotWriter();
        writer.WriteString(Fingerprint(lost, rivals));
        writer.WriteInts(Search(lost, rivals));
        return writer.ToArray();
    }

    private string Fingerprint(Settled<SpaceState> lost, int[] rivals) =>
        $"{RefusedItemOf(lost)} {rivals.Aggregate(0UL, (sum, rival) => unchecked((sum * 1_000_003) + (ulong)rival))}";

    // Returns the live entries before this one that its author had not received, the nearest first.
    private IEnumerable<int> RivalsOf(Settled<SpaceState> lost)
    {
        for (var other = lost.Before; other is not null && lost.Place - other.Place <= SearchedPlaces; other = other.Before)
        {
            bool wasReceived = _log.Precedes(other.Entry, lost.Entry);
            if (wasReceived && other.Seal == other) yield break;
            if (!wasReceived && other.Verdict.IsLive && order.HasContents(other.Entry)) yield return other.Entry;
        }
    }

    private int[] Search(Settled<SpaceState> lost, int[] rivals)
    {
        var (map, key) = RefusedItemOf(lost);
        var onMap = RuledSpace.TagOfMap(map);
        var inMap = rivals.Where(rival => _log.TagsOf(rival).Contains(onMap)).Take(ReadRivals);
        int[] writers = [.. inMap.Where(rival => space.Writes(rival, map, key))];
        if (writers.Length > 0) return writers;

        HashSet<string> named = [key, space.AuthorOf(lost.Entry), .. StringsIn(lost.Entry)];
        return [.. rivals.Take(ReadRivals).Where(rival => space.EntryAt(rival) is RuledEntry.Amendment || WritesNamedItem(rival))];

        bool WritesNamedItem(int rival) => space.OperationsOf(rival).Any(operation => named.Contains(RuledPayloads.KeyOf(operation.Payload)));
    }

    private (string Map, string Key) RefusedItemOf(Settled<SpaceState> lost)
    {
        if (lost.Verdict.Reason is SettledReason.RuleFails rule) return (rule.Map, rule.Key);
        var (map, operation) = space.OperationsOf(lost.Entry)[((SettledReason.Inapplicable)lost.Verdict.Reason!).Index];
        return (map.Name, RuledPayloads.KeyOf(operation));
    }

    private IEnumerable<string> StringsIn(int entry) => space.OperationsOf(entry)
        .SelectMany(operation => (operation.Payload["value"] as Literal.Map)?.Entries.ToArray() ?? [])
        .Select(property => (property.Value as Literal.String)?.Value)
        .OfType<string>();

    private const int SearchedPlaces = 4096, ReadRivals = 256, PreparedCount = 200;
}
