namespace Hhs.Model;

/// <summary>Groups the entries of a space that follow the same changes of rights, and precede the same revokes.</summary>
/// <remarks>
/// Everybody has the same rights at all entries of a group, so one answer serves them all.
/// A number stands for a set of entries. Equal numbers mean equal sets, but one set may have several numbers.
/// </remarks>
internal sealed class RightsGroups(DagLog log)
{
    private readonly List<int> _earlierChanges = [];
    private readonly Dictionary<(int, int), int> _unionsOfChanges = [];
    private readonly HashSet<int> _revokes = [];
    // Filled on demand, from the last revoke backward.
    private Dictionary<int, int> _laterRevokes = [];
    private Dictionary<(int, int), int> _unionsOfRevokes = [];
    private int _nextToVisit;

    /// <summary>Adds the next entry of the log. After a revoke, the groups have new numbers.</summary>
    public void Append(int entry, bool changesRights, bool isRevoke)
    {
        _earlierChanges.Add(changesRights ? entry : ChangesBefore(entry));
        if (!isRevoke) return;
        _revokes.Add(entry);
        (_laterRevokes, _unionsOfRevokes, _nextToVisit) = ([], [], entry);
    }

    public (int EarlierChanges, int LaterRevokes) GroupOf(int entry)
    {
        for (; _nextToVisit > entry; _nextToVisit--)
        {
            int revokes = _revokes.Contains(_nextToVisit) ? _nextToVisit : RevokesAfter(_nextToVisit);
            foreach (int before in log.PrevOf(_nextToVisit)) _laterRevokes[before] = Union(RevokesAfter(before), revokes, _unionsOfRevokes);
        }
        return (_earlierChanges[entry], RevokesAfter(entry));
    }

    private int ChangesBefore(int entry)
    {
        int changes = None;
        foreach (int before in log.PrevOf(entry)) changes = Union(changes, _earlierChanges[before], _unionsOfChanges);
        return changes;
    }

    private int RevokesAfter(int entry) => _laterRevokes.GetValueOrDefault(entry, None);

    // Unions get negative numbers, so that they differ from the entries' numbers.
    private static int Union(int one, int other, Dictionary<(int, int), int> unions)
    {
        if (one == None) return other;
        if (other == None || other == one) return one;
        unions.TryAdd((one, other), None - 1 - unions.Count);
        return unions[(one, other)];
    }

    private const int None = -1;
}
