using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Predecessors of an entry that is written on a version with more tips than readers take.</summary>
/// <remarks>
/// A tip that is left out counts as unseen, and later writes join it. So an operation names what it overrides and what it is judged by.
/// The other tips are drawn at random, so that writers join different ones.
/// An operation that decides about others' writes stands on all tips: empty entries join them first.
/// </remarks>
/// <param name="replica">The object.</param>
/// <param name="tipsMax">How many tips an entry names at most; two at least.</param>
internal sealed class TipChooser(Replica replica, int tipsMax)
{
    /// <summary>Answers the version that an operation is to be written on; null and the reason where it cannot be.</summary>
    /// <param name="operation">The operation, as made for the whole version.</param>
    /// <param name="on">That version.</param>
    /// <param name="own">What its author wrote before, as far as that is known.</param>
    /// <param name="author">Who signs.</param>
    /// <param name="write">Writes an entry before it; answers its number, or -1 and the reason.</param>
    /// <param name="why">The reason.</param>
    public DagVersion? Choose(Literal.Map operation, DagVersion on, int own, SecretKey author, Write write, out Reject why)
    {
        var (log, target) = (replica.Log, replica.Object!);
        bool standsOnAll = target.DecidesAboutOthers(operation);
        why = default;
        while (on.Tips.Length > tipsMax)
        {
            var needed = TipsAbove(on, [own, .. Named(operation), .. target.StandsOn(operation, on)]);
            var chosen = log.VersionOf([.. needed.Take(tipsMax), .. Others(on, needed, tipsMax - needed.Count)]);
            if (!standsOnAll && needed.Count <= tipsMax) return chosen;
            int joined = target.Before(operation, chosen, author) is { } first ? write(target.SignedAt(first, chosen, author), chosen, out why) : -1;
            if (joined < 0 && !standsOnAll) return chosen;
            if (joined < 0)
            {
                why = NotJoined(on.Tips.Length, why);
                return null;
            }
            on = new([.. on.Tips.ToArray().Except(chosen.Tips.ToArray()), joined], log.Joined(on.Clock, joined));
        }
        return on;
    }

    /// <summary>Writes an entry; answers its number, or -1 and the reason.</summary>
    public delegate int Write(Literal payload, DagVersion on, out Reject why);

    private Reject NotJoined(int tips, Reject refusal)
    {
        string problem = $"{tips} entries were written concurrently, and such an operation must be based on all of them, of which {tipsMax} fit";
        string cause = refusal.Detail is null
            ? "Its author may not write an entry that merges them first"
            : $"The entry that would merge them first is refused: {refusal.Detail}";
        return new(RejectCode.OverLimit, $"{problem}. {cause}");
    }

    // One above each entry that is in the version.
    private List<int> TipsAbove(DagVersion on, IEnumerable<int> entries)
    {
        var log = replica.Log;
        var tips = new List<int>();
        var below = HistoryClock.Empty;
        foreach (int entry in entries)
        {
            if (entry < 0 || log.Includes(below, entry) || !log.Includes(on, entry)) continue;
            int tip = entry;
            if (on.Tips.BinarySearch(entry) < 0) foreach (int other in on.Tips) if (log.Precedes(entry, tip = other)) break;
            tips.Add(tip);
            below = log.Joined(below, tip);
        }
        return tips;
    }

    private int[] Others(DagVersion on, List<int> needed, int count)
    {
        int[] others = [.. on.Tips.ToArray().Except(needed)];
        if (count <= 0 || count >= others.Length) return count <= 0 ? [] : others;
        var random = new byte[count * sizeof(uint)];
        replica.Object!.Scope.Nonces?.Random.Fill(random);
        for (int i = 0; i < count; i++)
        {
            int at = i + (int)(BitConverter.ToUInt32(random, i * sizeof(uint)) % (uint)(others.Length - i));
            (others[i], others[at]) = (others[at], others[i]);
        }
        return others[..count];
    }

    // Whatever in an operation is the name of an entry: a nested object, an element's place.
    private IEnumerable<int> Named(Literal literal) => literal switch
    {
        Literal.Array list => list.Items.ToArray().SelectMany(Named),
        Literal.Map map => map.Entries.ToArray().SelectMany(each => Named(each.Key).Concat(Named(each.Value))),
        Literal.String { Value: var text } => ContentHash.TryParse(text, out var name) && replica.Log.TryIndex(name, out int entry) ? [entry] : [],
        _ => [],
    };
}
