using Hhs.Model.Settling;

namespace Hhs.Model;

/// <summary>Finds the concurrent entries that a transaction has lost to, if it breaks a rule or its item is gone.</summary>
/// <remarks>
/// The winners are the writes of the refused item. If there are none, the rule has read something else. The winners are then the amendments,
/// and the writes of items that the transaction names, such as a reply's post. No verdict depends on them.
/// The search reads entries, so it is bounded.
/// </remarks>
internal sealed class RuleWinners(GroupSpace space)
{
    private readonly DagLog _log = space.Space.Scope.Log;

    public int[] Of(Settled<SpaceState> lost) =>
        lost.Verdict.Reason is SettledReason.RuleFails { Map.Length: > 0 } or SettledReason.Inapplicable ? Search(lost, [.. RivalsOf(lost)]) : [];

    // Returns the live entries before this one that its author had not received, the nearest first.
    private IEnumerable<int> RivalsOf(Settled<SpaceState> lost)
    {
        for (var other = lost.Before; other is not null && lost.Place - other.Place <= SearchedPlaces; other = other.Before)
        {
            bool wasReceived = _log.Precedes(other.Entry, lost.Entry);
            if (wasReceived && other.Seal == other) yield break;
            if (!wasReceived && other.Verdict.IsLive && space.IsWrite(other.Entry)) yield return other.Entry;
        }
    }

    private int[] Search(Settled<SpaceState> lost, int[] rivals)
    {
        var (map, key) = RefusedItemOf(lost);
        var onMap = GroupSpace.TagOfMap(map);
        var inMap = rivals.Where(rival => _log.TagsOf(rival).Contains(onMap)).Take(ReadRivals);
        int[] writers = [.. inMap.Where(rival => space.Writes(rival, map, key))];
        if (writers.Length > 0) return writers;

        HashSet<string> named = [key, space.AuthorOf(lost.Entry), .. StringsIn(lost.Entry)];
        return [.. rivals.Take(ReadRivals).Where(rival => space.EntryAt(rival) is Amendment || WritesNamedItem(rival))];

        bool WritesNamedItem(int rival) => space.OperationsOf(rival).Any(operation => named.Contains(GroupPayloads.KeyOf(operation.Payload)));
    }

    private (string Map, string Key) RefusedItemOf(Settled<SpaceState> lost)
    {
        if (lost.Verdict.Reason is SettledReason.RuleFails rule) return (rule.Map, rule.Key);
        var (map, operation) = space.OperationsOf(lost.Entry)[((SettledReason.Inapplicable)lost.Verdict.Reason!).Index];
        return (map.Name, GroupPayloads.KeyOf(operation));
    }

    private IEnumerable<string> StringsIn(int entry) => space.OperationsOf(entry)
        .SelectMany(operation => (operation.Payload["value"] as Literal.Map)?.Entries.ToArray() ?? [])
        .Select(property => (property.Value as Literal.String)?.Value)
        .OfType<string>();

    private const int SearchedPlaces = 4096, ReadRivals = 256;
}
