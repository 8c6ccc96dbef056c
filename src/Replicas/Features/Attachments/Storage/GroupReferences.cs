using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Finds the attachments that a group needs now, or may need again.</summary>
/// <remarks>
/// An entry that is not final can be rolled back, so the items and the review of the final version count, too.
/// Such an entry can also revive, so its own references count even while it is rolled back, unless its author may not write.
/// </remarks>
internal static class GroupReferences
{
    /// <summary>Searches the whole space, or only the entries after <paramref name="before"/> if that is not null.</summary>
    public static void Search(GroupSpace group, DagVersion? before, DagVersion at, ReferenceFinder finder)
    {
        var (space, since) = (group.Space, before ?? group.FinalVersionAt(at));
        // Each entry is searched once, because any number of small resolves can name one large transaction.
        var searched = new HashSet<int>();
        var now = space.Settle(at);
        var review = new SpaceReview(now);
        foreach (int entry in space.Scope.Log.EntriesBetween(since, at).Concat(RestoredSince(before, now)))
        {
            if (review.IsUnwanted(entry)) finder.SearchIgnored(space.Scope, entry);
            else SearchEntry(group, entry, searched, finder);
        }
        if (before is null) SearchSettled(group, space.Settle(since), searched, finder);
    }

    public static void SearchItems(ItemMap items, ReferenceFinder finder)
    {
        foreach (var item in items.ToSorted())
        {
            // A key can contain an id, but no reference.
            if (finder.SearchesIds) finder.SearchPayload([(byte)'[', .. JsonText.Write(item.Key), (byte)',', .. item.Text, (byte)']']);
            else finder.SearchPayload(item.Text);
        }
    }

    private static IEnumerable<int> RestoredSince(DagVersion? before, Settlement now)
    {
        bool hasRemovals = now.Space.Scope.ExternalPermissions?.Counts(now.Version) is not null;
        if (before is null || !hasRemovals) return [];
        var (then, still) = (now.Space.Settle(before).State.Unauthorized, now.State.Unauthorized);
        return then == still ? [] : then.Keys.Where(entry => !still.ContainsKey(entry));
    }

    private static void SearchSettled(GroupSpace group, Settlement settled, HashSet<int> searched, ReferenceFinder finder)
    {
        bool mayHaveAny = finder.SearchesIds || ContentsOf(group.Space) is not { AttachmentMentions: 0 };
        foreach (var map in mayHaveAny ? settled.Members : []) SearchItems((ItemMap)settled.Member(map.Id)!, finder);
        foreach (int transaction in new SpaceReview(settled).Entries) SearchEntry(group, transaction, searched, finder);
    }

    private static bool IsTransactionWithoutReference(ReplicatedSpace space, int entry) =>
        space.Scope.Log.TagsOf(entry).Contains(GroupSpace.TransactionTag)
        && ContentsOf(space)?.MayMentionAttachment(entry) == false;

    // Null for the view of a group, which does not count the mentions.
    private static DecryptedContents? ContentsOf(ReplicatedSpace space) => space.Scope.ExternalPermissions as DecryptedContents;

    // A retry has no operations of its own, and names the transaction that has them.
    private static void SearchEntry(GroupSpace group, int entry, HashSet<int> searched, ReferenceFinder finder)
    {
        if (!searched.Add(entry)) return;
        if (!finder.SearchesIds && IsTransactionWithoutReference(group.Space, entry)) return;
        var text = group.Space.Scope.TextOf(entry).Span;
        finder.SearchPayload(text);
        if (text.IndexOf("\"action\":\"resolve\""u8) < 0) return;
        if (!ContentHash.TryParse(group.PayloadOf(entry).Text("transaction"), out var hash)) return;
        if (group.Space.Scope.Log.TryIndex(hash, out int resolved) && searched.Add(resolved))
            finder.SearchPayload(group.Space.Scope.TextOf(resolved).Span);
    }
}
