using Hhs.Actors.Journal;

namespace Hhs.Actors.Objects;

// A view of what goes to the journal next, for the ReferenceWatch.
internal sealed partial class LocalObject
{
    /// <summary>The entries that are admitted, and not taken for the journal yet.</summary>
    public IReadOnlyList<JournalEntry> Unstored => _unstored;

    public IJournal Journal => payloads.Journal;
}
