namespace Hhs.Groups;

/// <summary>Asks for a base when the group needs one, and contests the bases that differ from this device's state.</summary>
/// <remarks>Source: docs/protocol/groups.md#bases.</remarks>
internal sealed class BaseWriter(GroupLogs logs, OwnKeys own, ChapterSeeds seeds, BaseLoader loader, BaseChecker bases)
{
    /// <summary>True if a newcomer should not have to trust the newest base, or there is none.</summary>
    public bool IsDue
    {
        get
        {
            if (own.Right < Right.Manage || IsPending) return false;
            if (Roster.Bases is not [.., var newest]) return true;
            if (bases.IsDisputed(newest) && MayAnswer(newest)) return true;
            return Roster.Chapters.Skip(Roster.ChapterAt(newest.Number).Index + 1).Any(chapter => EndsTrust(Roster.Line[chapter.Start]));
        }
    }

    /// <summary>True while a base of this device waits for its seal.</summary>
    /// <remarks>A restored device can get its own request back from a peer. It must then compute the file again, which nobody else may have.</remarks>
    public bool IsPending => OwnPending<Request.Base>().Any(logs.Files.IsComplete);

    /// <summary>The pieces of the largest base of this device that waits for its seal, or 0.</summary>
    public int PendingPieces => OwnPending<Request.Base>().Select(request => request.Pieces.Length).DefaultIfEmpty().Max();

    /// <summary>Asks for the end of the present chapter, so that a base can include its transactions.</summary>
    public void EndChapter()
    {
        if (!OwnPending<Request.End>().Any()) Ask(new Request.End(Roster.Head.Id, Roster.Present.Format));
    }

    /// <summary>Asks for a base of the state at the present chapter's beginning, and stores its file for the sealer.</summary>
    /// <returns>False if the state is too large for a base.</returns>
    public bool Write(GroupState start, byte[] key, bool isNow = false)
    {
        var computed = bases.Compute(start, key);
        if (computed.Pieces.Length > GroupLimits.PiecesMax) return false;
        logs.Files.Add(computed);
        Ask(new Request.Base(Roster.Head.Id, seeds.Of(Roster.Present)!.Place!, isNow, computed.Digest, computed.Hashes));
        return true;
    }

    public void Contest()
    {
        var pending = logs.Requests.List.Entries.Where(entry => entry.Author == own.Reader!.Key).Select(entry => (entry.Body as Request.Contest)?.BaseNumber);
        var due = bases.Disputed.Select(each => each.Number).Where(number => !Roster.HasContest(number, own.Reader!.Key));
        foreach (int number in due.Except(pending.OfType<int>()).ToList()) Ask(new Request.Contest(Roster.Head.Id, number));
    }

    private Roster Roster => logs.Roster;

    private void Ask(Request request) => logs.TryAddPending(GroupEntry.Sign(logs.Group, request, own.Device!.Signing), null);

    private IEnumerable<T> OwnPending<T>() =>
        logs.Requests.List.Entries.Where(entry => entry.Author == own.Reader!.Key).Select(entry => entry.Body).OfType<T>();

    private bool MayAnswer(JudgedSeal disputed)
    {
        // If this device was misled, its answer would bring erased items back, and keep all others from loading the owner's state.
        bool isNow = disputed.Detail is SealDetail.Based { IsNow: true };
        if (isNow && !bases.HasNoKey(disputed) && loader.Origin!.IsContestedIn(Roster)) return false;

        // One answer for each chapter is enough. Two managers who disagree would otherwise take turns for ever.
        return !Roster.Present.Bases.Exists(each => PersonOf(each.Author) == own.Person && !bases.HasNoKey(each));
    }

    private KeyId PersonOf(KeyId author) => Roster.FindReader(author)?.Person ?? author;

    // A takeover, or a removal of a manager or of her device, suggests that the newest base or its welcomes may be false.
    private bool EndsTrust(JudgedSeal decision) => decision.Detail switch
    {
        SealDetail.Reign => true,
        SealDetail.Struck(var person, _) => Roster.FindMember(person)!.At(decision.Number).Right >= Right.Manage,
        _ => decision.Rights.Any(change => change.Before >= Right.Manage),
    };
}
