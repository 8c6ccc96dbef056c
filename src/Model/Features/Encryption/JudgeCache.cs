namespace Hhs.Model.Types.Sealed;

/// <summary>Keeps the recently used judges of a private object, so that versions which differ only in their contents share one.</summary>
internal sealed class JudgeCache(SealedObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    // The most recently used judge is last. `Version` is a version for which that judge was returned.
    private readonly List<(RightsJudge Judge, DagVersion Version)> _recent = [];

    /// <summary>Returns the judge that knows exactly the entries of a version.</summary>
    public RightsJudge From(DagVersion version)
    {
        var judge = _recent.FindLast(known => HasSameRights(version, known.Judge, known.Version)).Judge ?? Search(version);
        _recent.RemoveAll(known => known.Judge == judge);
        if (_recent.Count == JudgesMax) _recent.RemoveAt(0);
        _recent.Add((judge, version));
        return judge;
    }

    // A shortcut for consecutive writes. The search visits each branch with an entry about rights, and a removed member can add any number.
    private bool HasSameRights(DagVersion version, RightsJudge judge, DagVersion known)
    {
        if (ReferenceEquals(version, known)) return true;
        foreach (int tip in version.Tips)
        {
            if (!_log.Includes(known, tip) && !IsContentOn(known, tip)) return false;
        }
        return _log.Includes(version, known) || _log.Includes(version, judge.From);
    }

    private bool IsContentOn(DagVersion version, int entry)
    {
        foreach (int predecessor in _log.PrevOf(entry))
        {
            if (!_log.Includes(version, predecessor)) return false;
        }
        return !obj.Scope.TagsOf(entry, SealedTags.Plain.Key).Any();
    }

    private RightsJudge Search(DagVersion version)
    {
        var from = _log.VersionOf([.. _log.Cover(version, obj.PlainEntries)]);
        var judges = _recent.Select(known => known.Judge);
        return judges.FirstOrDefault(judge => judge.From.Tips.SequenceEqual(from.Tips)) ?? new(obj, from, judges);
    }

    private const int JudgesMax = 4;
}
