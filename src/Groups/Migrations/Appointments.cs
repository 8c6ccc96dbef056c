using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>Decides which device is the sealer of a space with rules, and which seals count.</summary>
/// <remarks>
/// The first entry appoints the device that wrote it. A later appointment is a seal that names a device, written with an owner's own key.
/// No removal voids a seal, or a manager could undo finality by back-dating a removal. Source: docs/protocol/ruled-spaces.md#seals.
/// </remarks>
internal sealed class Appointments(ObjectScope scope, EntryAuthors authors, Func<int, Rank> rankOf)
{
    private readonly DagLog _log = scope.Log;
    private readonly Dictionary<int, string> _appointed = new() { [0] = authors.Founder };
    private readonly HashSet<int> _plainSeals = [];   // The seals whose author was the sealer in their own history.
    private int _indexed = 1;

    /// <summary>Returns the appointments in a version, in ascending order.</summary>
    public int[] In(DagVersion at)
    {
        CatchUp();
        return [.. _appointed.Keys.Where(entry => _log.Includes(at, entry)).Order()];
    }

    /// <summary>Returns the device that the latest appointment of a version names. Of concurrent appointments, the lowest rank decides.</summary>
    public string SealerAt(DagVersion at)
    {
        CatchUp();
        return LatestAppointed(at);
    }

    /// <summary>Returns true if an entry counts as a seal in the versions that have exactly the given appointments.</summary>
    public bool IsSeal(int entry, int[] appointments)
    {
        if (_appointed.ContainsKey(entry)) return true;
        if (!_plainSeals.Contains(entry)) return false;
        // An appointment ends the seals that it does not know, or a replaced sealer could go on sealing on an old version.
        return appointments.All(other => _log.Precedes(other, entry) || _log.Precedes(entry, other));
    }

    private void CatchUp()
    {
        while (_indexed < _log.Count)
        {
            int entry = _indexed++;
            if (_log.TagsOf(entry).Contains(ReplicatedSpace.SealTag)) Index(entry);
        }
    }

    private void Index(int seal)
    {
        string device = authors.DeviceOf(seal);
        if (scope.TagsOf(seal, SealerKey).ToArray() is [var named])
        {
            if (authors.IsOwnerKey(device)) _appointed.Add(seal, named.Value);
        }
        else if (device == LatestAppointed(_log.VersionOf(seal)))
        {
            _plainSeals.Add(seal);
        }
    }

    private string LatestAppointed(DagVersion at)
    {
        if (_appointed.Count == 1) return _appointed[0];
        var latest = _log.MinimalVersionOf(_appointed.Keys.Where(entry => entry == 0 || _log.Includes(at, entry)));
        return _appointed[latest.Tips.ToArray().MinBy(rankOf)];
    }

    /// <summary>The key of the index tag on a seal that names a device.</summary>
    public const string SealerKey = "sealer";
}
