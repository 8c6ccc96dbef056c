using System.Globalization;
using Hhs.Model.Types.Counter;

namespace Hhs.Model;

/// <summary>
/// Computes the operations that undo changes to a counter or restore an earlier total.
/// They add the opposite of the reverted amounts, so additions that are not reverted still count.
/// </summary>
internal static class CounterPatch
{
    public static IEnumerable<Literal.Map> Of(ReplicatedCounter counter, Patch patch)
    {
        var (_, to, _) = patch.VersionsFor(counter.Scope, counter.Authority);
        Int128 difference = 0;
        foreach (int entry in patch.ChangedEntries(counter.Scope, counter.Authority, ReplicatedCounter.AmountKey))
        {
            Int128 amount = long.Parse(counter.Scope.TagsOf(entry, ReplicatedCounter.AmountKey).First().Value, CultureInfo.InvariantCulture);
            difference += to.Has(entry) ? amount : -amount;
        }
        while (difference != 0)
        {
            long step = long.CreateSaturating(difference);
            difference -= step;
            yield return CounterPayloads.Add(step);
        }
    }
}
