namespace Hhs.Actors.Journal;

/// <summary>A journal that compacts what it has stored, in steps that <see cref="JournalActor"/> runs between commits.</summary>
internal interface IFoldsWhenIdle : IJournal
{
    /// <summary>Whether folding is so far behind that the next commit should wait for one step.</summary>
    bool FoldsLate { get; }

    /// <summary>Folds one block; false if there is nothing to fold.</summary>
    /// <exception cref="JournalException">The block was not folded. Its entries are stored as before.</exception>
    bool Fold();
}
