using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Gets each transaction that a <see cref="FinalState"/> has judged.</summary>
internal delegate void OnJudged(OpenedWrite write, int at, SettledVerdict verdict, GroupItems after);

/// <summary>The state after the sealed transactions up to one place. It judges each transaction once, in the sealed order.</summary>
/// <remarks>Source: docs/protocol/groups.md#transactions.</remarks>
/// <param name="chapter">The chapter at whose beginning it starts.</param>
/// <param name="start">The state there.</param>
internal sealed class FinalState(ContentHash chapter, GroupState start)
{
    public GroupState State { get; set; } = start;

    /// <summary>The state at the beginning of the chapter of <see cref="Place"/>, which is the state that a base describes.</summary>
    public GroupState Start { get; set; } = start;

    public ChapterPlace Place { get; set; } = ChapterPlace.StartOf(chapter);

    public long NumberOf(KeyId device) => State.Numbers[device];

    /// <summary>Judges the transactions of the chapter's next block.</summary>
    /// <param name="block">The block.</param>
    /// <param name="roster">A line that has the block's roster seal.</param>
    /// <param name="keyBlock">The number of the block that has the chapter's true key.</param>
    /// <param name="open">Decrypts a transaction, or returns null.</param>
    /// <param name="judged">Gets the verdicts.</param>
    public void Read(Block block, Roster roster, int keyBlock, Func<GroupEntry, OpenedWrite?> open, OnJudged judged)
    {
        var seal = (ChapterSeal)block.Seal.Body;
        int at = roster.Find(seal.At)!.Number;
        int format = roster.ChapterAt(at).Format;

        // Until the key is sealed, a member could write under several seeds before a deadline, and choose one after it.
        bool isBeforeKey = seal.Time is not null && Place.Count + 1 < keyBlock;
        foreach (var entry in isBeforeKey ? [] : block.Entries)
        {
            // A device encrypts a write again if it does not know that an earlier chapter has it. The number makes it count once.
            if (entry.Body is not ChapterEntry.Transaction || open(entry) is not { } write || write.Number <= NumberOf(write.Device)) continue;
            if (write.Format > format) continue;
            write = write with { SealedAt = seal.Time };
            var (verdict, after) = State.Items.Judge(write.Transaction, write.AuthorAt(roster, at));
            State = new(after, State.Numbers.SetItem(write.Device, write.Number));
            judged(write, at, verdict, after);
        }
        Place = new(Place.ChapterId, Place.Count + 1, block.Id);
    }

    public void Enter(Chapter next) => (Start, Place) = (State, ChapterPlace.StartOf(next.Id));
}
