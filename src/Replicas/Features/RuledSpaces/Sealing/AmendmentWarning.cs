using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.Objects;

/// <summary>Warns if the present rules have replaced an amendment that their author had not seen.</summary>
/// <remarks>An amendment does not name the text that it replaces, so the format cannot roll the later one back.</remarks>
internal sealed class AmendmentWarning(Action<ObjectEffect> carryOut)
{
    private RuledSpace? _space;
    private int _checkedCount, _lastUntagged;
    private string? _given;

    /// <summary>Checks the entries since the last call. The first call checks the recent ones.</summary>
    public void Check(RuledSpace space)
    {
        if (space != _space) (_space, _checkedCount, _lastUntagged) = (space, Math.Max(1, space.Space.Scope.Log.Count - RecentEntries), 0);
        if (!HasNewCandidate(space) || LatestAmendments(space).ToArray() is not [var last, .. var earlier]) return;
        var log = space.Space.Scope.Log;
        var undone = Array.Find(earlier, other => !log.Precedes(other.Entry, last.Entry));
        if (undone.Text is null || undone.Text == last.Text) return;
        string warning = $"the amendment {log.HashOf(last.Entry)} has undone the amendment {log.HashOf(undone.Entry)}, which its author had not seen. "
            + "Set rules that have both changes. To prevent this, let 'amend' compare 'before' with the text that a motion names";
        if (warning != _given) carryOut(new ObjectEffect.Warn(warning));
        _given = warning;
    }

    // Only amendments and dismissals have no tags. Unless two such entries are concurrent, nothing is decrypted or judged.
    private bool HasNewCandidate(RuledSpace space)
    {
        var log = space.Space.Scope.Log;
        bool isFound = false;
        for (; _checkedCount < log.Count; _checkedCount++)
        {
            if (log.TagsOf(_checkedCount).Count > 0) continue;
            isFound |= !log.Precedes(_lastUntagged, _checkedCount);
            _lastUntagged = _checkedCount;
        }
        return isFound;
    }

    private static IEnumerable<(int Entry, string Text)> LatestAmendments(RuledSpace space)
    {
        var log = space.Space.Scope.Log;
        int readsLeft = ReadEntries;
        for (var node = space.Space.Settle(log.FrontierVersion).Last; node is not null && readsLeft > 0; node = node.Before)
        {
            if (node.Verdict.Reason is not null || log.TagsOf(node.Entry).Count > 0) continue;
            readsLeft--;
            if (space.EntryAt(node.Entry) is RuledEntry.Amendment amendment) yield return (node.Entry, amendment.Rules.Text);
        }
    }

    private const int RecentEntries = 4096, ReadEntries = 64;
}
