using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Reads a branch again, to find the items that its writes have changed. Source: docs/protocol/groups.md#undone-writes.</summary>
/// <remarks>No rule stops a member from naming any item in a write that is refused or changes nothing. She could fill the list of undone items so.</remarks>
internal sealed class BranchEffects(GroupLogs logs, ChapterSeeds seeds, Roster branch)
{
    private readonly Dictionary<ContentHash, HashSet<(string Map, string Key)>> _changed = [];

    /// <summary>Returns the changed items of each live write. Returns null unless the blocks lead from the origin to the state that was shown.</summary>
    public Dictionary<ContentHash, HashSet<(string Map, string Key)>>? Find(LeftBranch left, Origin origin)
    {
        if (origin.Chapter != left.FirstChapter || origin.TryLoad(logs.Files) is not { } state) return null;
        foreach (var end in left.EndsIn(branch))
        {
            if (logs.Chapters.CopiesOf(end.ChapterId).FirstOrDefault(copy => copy.Stores(end)) is not { } log) return null;
            state = Read(Enumerable.Range(1, end.Count).Select(log.BlockAt), new(end.ChapterId, state));
        }
        return BaseCodec.Write(state).AsSpan().SequenceEqual(BaseCodec.Write(left.State)) ? _changed : null;
    }

    private GroupState Read(IEnumerable<Block> blocks, FinalState replay)
    {
        var (key, keyBlock) = blocks.SelectMany((block, index) => block.Entries.Select(entry => (Key: seeds.KeyIn(entry), Block: index + 1)))
            .FirstOrDefault(each => each.Key is not null);
        if (key is null) return replay.State;
        var before = replay.State.Items;
        foreach (var block in blocks.TakeWhile(block => branch.Has(((ChapterSeal)block.Seal.Body).At)))
            replay.Read(block, branch, keyBlock, entry => OpenedWrite.TryOpen(logs.Group, entry, key), Add);
        return replay.State;

        void Add(OpenedWrite write, int at, SettledVerdict verdict, GroupItems after)
        {
            var named = GroupTransactions.OperationsOf(write.Transaction).Select(each => (each.Map, each.Key)).Distinct();
            if (verdict.IsLive) _changed[write.Id] = [.. named.Where(item => !Equals(before[item.Map]![item.Key], after[item.Map]![item.Key]))];
            before = after;
        }
    }
}
