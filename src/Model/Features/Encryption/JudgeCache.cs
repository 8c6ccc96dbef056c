namespace Hhs.Model;

/// <summary>Keeps the recently used judges of a private object, so that versions which differ only in their contents share one.</summary>
internal sealed class JudgeCache(PrivateObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly List<CachedJudge> _recent = [];   // The most recently used judge is last.

    /// <summary>Returns the judge that knows exactly the entries of a version.</summary>
    public RightsJudge From(DagVersion version)
    {
        int index = _recent.Count - 1;
        while (index >= 0 && !HasSameRights(version, _recent[index])) index--;
        var found = index >= 0 ? _recent[index] : Search(version);
        found.Version = version;
        if (_recent.Count > 0 && _recent[^1] == found) return found.Judge;
        _recent.Remove(found);
        if (_recent.Count == JudgesMax) _recent.RemoveAt(0);
        _recent.Add(found);
        return found.Judge;
    }

    // A shortcut for ordinary writes. The search visits each branch with an entry about rights, and a removed member can add any number.
    private bool HasSameRights(DagVersion version, CachedJudge known)
    {
        if (ReferenceEquals(version, known.Version)) return true;
        if (!obj.Plain.HasAtMost(known.PlainEntries, version) && !AddsOnlyContent(version, known.Version)) return false;
        return _log.Includes(version, known.Version) || _log.Includes(version, known.Judge.From);
    }

    private bool AddsOnlyContent(DagVersion version, DagVersion known)
    {
        foreach (int tip in version.Tips)
        {
            if (!_log.Includes(known, tip) && !IsContentOn(known, tip)) return false;
        }
        return true;
    }

    private bool IsContentOn(DagVersion version, int entry)
    {
        foreach (int predecessor in _log.PrevOf(entry))
        {
            if (!_log.Includes(version, predecessor)) return false;
        }
        return !obj.Plain.Contains(entry);
    }

    private CachedJudge Search(DagVersion version)
    {
        var from = _log.VersionOf([.. _log.Cover(version, obj.PlainEntries)]);
        return _recent.Find(known => known.Judge.From.Tips.SequenceEqual(from.Tips))
            ?? new(new(obj, from, _recent.Select(known => known.Judge)), obj.Plain.CountIn(version));
    }

    private const int JudgesMax = 4;

    private sealed class CachedJudge(RightsJudge judge, int plainEntries)
    {
        public RightsJudge Judge => judge;

        // The number of entries about rights and keys that the judge knows.
        public int PlainEntries => plainEntries;

        // The last version for which the judge was returned.
        public DagVersion Version { get; set; } = judge.From;
    }
}
