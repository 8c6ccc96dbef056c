namespace Hhs.Actors.Journal;

/// <summary>A journal that can commit a lone entry on the caller's thread, without <see cref="JournalActor"/>.</summary>
/// <remarks>Waking the journal's thread, and being woken by it, costs as much as a write to a quick disk.</remarks>
internal interface IAppendsAlone : IJournal
{
    /// <summary>Commits the batch if that is quick. It never waits for another writer.</summary>
    /// <returns>True if the batch is durable. Otherwise send it to <see cref="JournalActor"/>, which also reports failures.</returns>
    bool TryAppendAlone(ObjectBatch batch);
}
