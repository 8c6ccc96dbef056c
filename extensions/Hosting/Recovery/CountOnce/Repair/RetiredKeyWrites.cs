using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds the writes of lost history that their device has rejected, because the restored server had retired their key.</summary>
/// <remarks>
/// A device gives up all entries of a retired key that follow a refused one. It replays them only if its user has kept the right to write.
/// <see cref="EarlierVerdicts"/> lacks these refusals, because they must not apply to such a replay.
/// </remarks>
internal sealed class RetiredKeyWrites(MergedEntries merged)
{
    private readonly ReplicatedObject _target = merged.Local.Replica.Object!;

    private DagLog Log => _target.Scope.Log;

    private AuthorOrder Authors => field ??= new(_target);

    public IEnumerable<int> FindRejected() =>
        from byAuthor in merged.Entries.GroupBy(Authors.AuthorOf)
        let roots = FindRefusedRoots(byAuthor.Key)
        from entry in byAuthor
        where roots.Exists(root => root == entry || Log.Precedes(root, entry)) && !IsReplayed(entry)
        select entry;

    // Returns the refused entries of a retired key that have come back.
    private List<int> FindRefusedRoots(string author)
    {
        if (!KeyId.TryParse(author, out var key)) return [];
        var roots = new List<int>();
        foreach (var root in merged.RefusedRootsOf(key))
        {
            if (Log.TryIndex(root, out int entry)) roots.Add(entry);
        }
        bool isRetired = roots.Count > 0 && !(bool)new WriterMessages.MayWrite(key).Answer(_target, Log.FrontierVersion);
        return isRetired ? roots : [];
    }

    // The server's own copy of a write is a correction, of which the device knew nothing when it rejected the write.
    private bool IsReplayed(int entry) =>
        CopiesOf(entry).Any(copy => Authors.AuthorOf(copy) != Authors.AuthorOf(entry) && Authors.AuthorOf(copy) != $"{merged.Server.KeyId}");

    private IEnumerable<int> CopiesOf(int entry) => _target is ReplicatedSpace
        ? Log.EntriesWith(new Tag(ReplicatedSpace.ReplacesKey, SpacePayloads.OriginalOf(_target.Scope.PayloadOf(entry)) ?? Log.HashOf(entry)))
        : merged.Replays.EntriesOfWrite(entry);
}
