namespace Hhs.Actors.Journal;

/// <summary>A journal that compacts what it has stored, in steps that <c>JournalActor</c> runs between commits.</summary>
internal interface ICompactingJournal : IJournal
{
    /// <summary>Whether compaction is so far behind that the next commit should wait for one step.</summary>
    bool IsCompactionBehind { get; }

    /// <summary>Compacts one block. Returns false if there is nothing to compact.</summary>
    /// <exception cref="JournalException">The block was not compacted. Its entries are still stored as before.</exception>
    bool CompactOneBlock();
}
