namespace Hhs.Model.Types.Authority;

/// <summary>Decides which ref-advances count, as judged from one version. Only rule sets that can void a ref-advance use this class.</summary>
/// <remarks>
/// A ref-advance is an entry that imports a version of the capability object. It is live if its author has the right to advance at the imported version,
/// combined with the later versions that concurrent live ref-advances import. A void ref-advance is skipped.
/// Each verdict depends on the ref-advances that import more, so the greatest version is judged first.
/// Source: docs/protocol/capabilities.md#authority-of-other-objects.
/// </remarks>
/// <param name="authority">The permission checks of the protected object.</param>
/// <param name="caps">The capability object.</param>
/// <param name="from">The version of the protected object from which entries are judged.</param>
/// <param name="refFrom">The version of the capability object that applies at that version.</param>
internal sealed class AdvanceJudge(ObjectAuthority authority, ICapabilities caps, DagVersion from, DagVersion refFrom)
{
    private readonly ObjectScope _scope = authority.Scope;
    private readonly Dictionary<int, bool> _live = [];
    private readonly Dictionary<int, DagVersion> _imported = [];
    private Stack<int>? _undecided;   // The ref-advances that need a verdict. The one that imports the most is on top.

    /// <summary>Returns the version of the capability object by which an entry is judged.</summary>
    public DagVersion VersionFor(int entry)
    {
        var at = _scope.Log.VersionOf(entry);
        var advances = _scope.Log.Cover(at, authority.AdvanceFilter, IsLive).Concat(_scope.ConcurrentCover(from, at, authority.AdvanceFilter, IsLive));
        var version = Log.MinimalVersionOf(advances.SelectMany(TipsOf));
        return version.Tips.Length == 0 ? Log.VersionOf(0) : version;
    }

    private bool IsLive(int advance)
    {
        if (_scope.IsLive?.Invoke(advance) == false) return false;
        if (_live.TryGetValue(advance, out bool known)) return known;
        if (IsAlwaysLive(advance)) return true;
        // Fast path: usually no concurrent ref-advance needs a verdict first.
        if (ConcurrentLaterAdvances(advance, _scope.IsLive).All(IsAlwaysLive)) return _live[advance] = Judge(advance);
        _undecided ??= new(_scope.Log.EntriesBetween(DagVersion.Empty, from, authority.AdvanceFilter).Where(each => !IsAlwaysLive(each))
            .OrderBy(each => Log.HistorySizeOf(ImportedBy(each))));
        while (!_live.ContainsKey(advance) && _undecided.TryPop(out int next))
        {
            if (!_live.ContainsKey(next)) _live.Add(next, Judge(next));
        }
        return _live.TryGetValue(advance, out bool isLive) ? isLive : _live[advance] = Judge(advance);
    }

    private bool Judge(int advance)
    {
        var version = Log.MinimalVersionOf(ConcurrentLaterAdvances(advance, IsLive).Append(advance).SelectMany(TipsOf));
        string author = authority.AuthorOf(advance)!;
        return authority.Rules.RefAdvance.Any(capability => caps.HasCapability(author, capability, version, refFrom));
    }

    // Returns the latest concurrent ref-advances that import a later version and pass the filter.
    // Imported versions only grow along a log, so the search stops at a ref-advance that imports no later version.
    private IEnumerable<int> ConcurrentLaterAdvances(int advance, Func<int, bool>? passes)
    {
        var imported = ImportedBy(advance);
        return _scope.ConcurrentCover(from, _scope.Log.VersionOf(advance), authority.AdvanceFilter, Counts).Where(other => ImportsMoreThan(other, imported));

        bool Counts(int other) => !ImportsMoreThan(other, imported) || passes?.Invoke(other) != false;
    }

    private bool IsAlwaysLive(int advance) =>
        _scope.Log.IsOfBase(advance) || (authority.Rules.RefAdvanceCreators && caps.IsCreator(authority.AuthorOf(advance)!));

    private bool ImportsMoreThan(int advance, DagVersion version)
    {
        var imported = ImportedBy(advance);
        return Log.Includes(imported, version) && !Log.Includes(version, imported);
    }

    private int[] TipsOf(int advance) => ImportedBy(advance).Tips.ToArray();

    private DagVersion ImportedBy(int advance)
    {
        if (!_imported.TryGetValue(advance, out var version)) _imported.Add(advance, version = Log.VersionOf([.. authority.RefTips(caps, advance)]));
        return version;
    }

    private DagLog Log => caps.Scope.Log;
}
