namespace Hhs.Groups;

/// <summary>Seals the pending entries and requests, if this node is the group's sealer. It needs no key of the group.</summary>
/// <remarks>A seal shares one commit with its entries, and leaves the node only after that commit. Source: docs/protocol/groups.md#what-nodes-do.</remarks>
internal sealed class GroupSealer(GroupLogs logs, OwnKeys own, GroupEnvironment environment)
{
    private ContentHash _sealedInto;   // The last chapter in which this instance has sealed a block.

    /// <summary>Raised with the entries of each new block of a chapter.</summary>
    public event Action<GroupEntry[]>? Sealed;

    /// <summary>Seals all that counts, also after a fork.</summary>
    public void Run()
    {
        if (!own.IsSealer || logs.Chapters.Of(Roster.Present).HasOtherRecords) return;
        while (logs.Entries.List.Count > 0) SealEntries();
        if (logs.Requests.List.Count == 0) return;
        foreach (var request in logs.Requests.InOrder())
        {
            if (request.Body is not Request.Base wanted || logs.Files.IsComplete(wanted)) Seal(request);
        }
    }

    /// <summary>Returns true if the present chapter has a block that is newer than a seal which this node has lost.</summary>
    /// <remarks>A chapter seal has no time. A restore needs a start, so it is enough to note the first one after each start.</remarks>
    public bool HasSealedAfter(long time)
    {
        var note = new FieldReader(logs.Diary.Find(Note.FirstSealed) ?? default);
        return _sealedInto == Roster.Present.Id || (note.Hash() == Roster.Present.Id && note.Long() > time);
    }

    private Roster Roster => logs.Roster;

    private void SealEntries()
    {
        int bytes = 0;
        var oldest = logs.Entries.List.Entries.Take(GroupLimits.ListMax);
        GroupEntry[] entries = [.. oldest.TakeWhile(entry => (bytes += entry.Bytes.Length + sizeof(int)) <= Block.EntryBytesMax)];
        var seal = new ChapterSeal(logs.Chapters.Of(Roster.Present).Tip, Roster.Head.Id, ChapterSeal.OrderOf(entries));
        if (logs.TryAppend(Roster.Present, Block.Of(GroupEntry.Sign(logs.Group, seal, own.Node), entries)) is { } why)
            throw new System.Diagnostics.UnreachableException($"the sealer refuses its own seal: {why.Detail}");
        if (_sealedInto != Roster.Present.Id)
            logs.Diary.Put(Note.FirstSealed, default, new FieldWriter().Hash(Roster.Present.Id).Long(environment.Seconds()).ToArray());
        _sealedInto = Roster.Present.Id;
        Sealed?.Invoke(entries);
    }

    private void Seal(GroupEntry request)
    {
        long time = environment.Seconds();
        if (RosterJudge.Judge(Roster, request, time).JudgedSeal is not { } decision)
        {
            logs.Requests.List.Remove(request.Id);
            return;
        }
        var ending = decision.EndsChapter ? logs.Chapters.Of(Roster.Present).Tip : null;
        var seal = new RosterSeal(Roster.Head.Number + 1, Roster.Head.Id, time, ending, Roster.Reigns[^1].Id, request.Id);
        var block = Block.Of(GroupEntry.Sign(logs.Group, seal, own.Node), [request]);
        logs.Extend(block, RosterJudge.JudgeBlock(Roster, block).JudgedSeal!);
    }
}
