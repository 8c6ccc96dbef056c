using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Dag;

/// <summary>Base of a part's log: entries that come to a state which is believed, in the place of a history that is not here.</summary>
/// <remarks>
/// Above them is one that stands for the whole version: whatever has all of it in its history stands on that one. What has only some of it was written
/// beside it, and its predecessors are missing for good.
/// </remarks>
public sealed partial class DagLog
{
    private Position? _base;
    private int _baseEntry = -1;

    /// <summary>Whether an entry is one of those that the log began with, in the place of others.</summary>
    /// <remarks>Those count, whoever wrote them: they were judged before.</remarks>
    internal bool IsOfBase(int entry) => entry <= _baseEntry;

    /// <summary>Has all entries count, also those to come: of a log that is made of what was judged before.</summary>
    internal void CountAll() => _baseEntry = int.MaxValue;

    /// <summary>Whether all count, whoever wrote them.</summary>
    internal bool CountsAll => _baseEntry == int.MaxValue;

    /// <summary>Ends the beginning: what is in the log by now comes to this version.</summary>
    internal void EndBase(Position version)
    {
        var name = CanonicalJson.Hash(version.ToLiteral());
        int entry = Append(new Header(name, PositionOf(FrontierVersion), name), []);
        (_base, _baseEntry) = (version, entry);
    }

    // The numbers of a position's entries; false if some are not here.
    private bool TryAbove(Position position, [NotNullWhen(true)] out int[]? numbers)
    {
        numbers = null;
        var found = new List<int>(position.Count);
        var above = _base!;
        bool hasBase = above.All(position.Contains);
        if (hasBase) found.Add(_baseEntry);
        foreach (var hash in position)
        {
            if (hasBase && above.Contains(hash)) continue;
            if (!IsAbove(hash, out int number)) return false;
            found.Add(number);
        }
        numbers = [.. found];
        return true;
    }

    // What stands on nothing of it was written beside it.
    private Position MissingAbove(Position position)
    {
        var above = _base!;
        if (position.Count == 0) return above;
        bool hasBase = above.All(position.Contains);
        return Position.Of([.. position.Where(hash => !(hasBase && above.Contains(hash)) && !IsAbove(hash, out _))]);
    }

    // A name that the beginning has is the name of something else there, or of a history without what is beside it.
    private bool IsAbove(ContentHash hash, out int number) => _hashes.TryFind(hash, out number) && number > _baseEntry;
}
