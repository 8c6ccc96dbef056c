namespace Hhs.Actors.Journal;

/// <summary>A journal that can commit a single entry on the caller's thread, without <c>JournalActor</c>.</summary>
/// <remarks>Switching to the journal's thread and back costs as much as a write to a fast disk.</remarks>
internal interface IInlineAppender : IJournal
{
    /// <summary>Commits the batch if that is likely to be fast. It never waits for another writer.</summary>
    /// <returns>True if the batch is durable. Otherwise send it to <c>JournalActor</c>, which also reports failures.</returns>
    bool TryAppendInline(ObjectBatch batch);
}
