namespace Hhs.Actors.Journal;

/// <summary>A database store that can remove the remains of dropped objects and of old settings from its files.</summary>
internal interface IScrubbingJournal : IJournal
{
    /// <summary>Rewrites the store's files. It can be interrupted and repeated.</summary>
    /// <returns>The work that is left to the operator, or null if there is none.</returns>
    /// <exception cref="JournalException">Remains may be left, for example because the disk is full.</exception>
    string? Scrub();
}
