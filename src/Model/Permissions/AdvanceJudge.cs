using Hhs.Model.Types.Authority;

namespace Hhs.Model;

/// <summary>Decides which ref-advances take effect. A ref-advance is an entry that switches an object to a newer version of its permissions object.</summary>
/// <remarks>
/// A ref-advance takes effect (is live) if its author has the right to write it.
/// That right is checked at the permissions version that the ref-advance names.
/// A concurrent live ref-advance may name a newer version, which is then included in the check.
/// So the ref-advances with the newest versions are decided first.
/// This class is used only if the protocol rules allow a ref-advance to be ignored. Source: docs/protocol/capabilities.md#authority-of-other-objects.
/// </remarks>
/// <param name="authority">The permission checks of the protected object.</param>
/// <param name="caps">The permissions object.</param>
/// <param name="from">The version of the protected object whose entries are taken into account.</param>
/// <param name="refFrom">The version of the permissions object that applies at <c>from</c>.</param>
internal sealed class AdvanceJudge(ObjectAuthority authority, ICapabilities caps, DagVersion from, DagVersion refFrom)
{
    private readonly ObjectScope _scope = authority.Scope;
    private readonly Dictionary<int, bool> _live = [];
    private readonly Dictionary<int, DagVersion> _imported = [];
    // The ref-advances (entries that apply a newer permissions version) that are not yet checked. The one with the newest version is on top.
    private Stack<int>? _undecided;

    /// <summary>Returns the version of the permissions object against which the entry's author is checked.</summary>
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
        // A concurrent entry that switches to even newer permissions may have to be decided first.
        // Usually there is no such entry, so decide this entry at once.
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

    // Finds the concurrent entries that switch to a newer permissions version than `advance` does.
    // Returns the latest of them that satisfy `passes`. The search goes backward through the log.
    // It stops at an entry whose permissions version is not newer, because permissions versions only move forward.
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
