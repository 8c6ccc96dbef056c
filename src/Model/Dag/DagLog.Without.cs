namespace Hhs.Model.Dag;

public sealed partial class DagLog
{
    /// <summary>The largest version that has none of some entries in its history. Costs a search a chain.</summary>
    /// <param name="entries">The entries; those that are not in the log are in no history anyway.</param>
    /// <param name="count">Only entries with lower numbers are taken.</param>
    internal DagVersion VersionWithout(IEnumerable<ContentHash> entries, int count)
    {
        var numbers = entries.Select(hash => TryIndex(hash, out int entry) ? entry : -1).Where(entry => entry >= 0);
        int[] earliest = [.. numbers.Order().DistinctBy(ChainOf)];
        var ends = new List<int>();
        for (int chain = 0; chain < _chains.Count; chain++)
        {
            // A chain is totally ordered, so the entries that are taken are its beginning.
            int taken = 0, left = _chains.LengthOf(chain);
            while (taken < left)
            {
                int middle = (taken + left) / 2, entry = _chains.EntryAt(chain, middle);
                if (entry >= count || Array.Exists(earliest, other => Precedes(other, entry))) left = middle;
                else taken = middle + 1;
            }
            if (taken > 0) ends.Add(_chains.EntryAt(chain, taken - 1));
        }
        return MinimalVersionOf(ends);
    }
}
