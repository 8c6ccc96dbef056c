using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A store that can take entries out of a log. A device needs this when its app's server refuses a write.</summary>
internal interface IReplacingJournal : IJournal
{
    /// <summary>Removes entries, appends entries and writes settings, as one atomic commit that is durable when the call returns.</summary>
    /// <remarks>The remaining entries keep their order. After an exception, the store is unchanged.</remarks>
    void Replace(LogReplacement replacement);

    /// <summary>Removes the remains of all deleted entries, attachments and settings from the store's files.</summary>
    void Scrub();
}

/// <summary>The contents of one call of <see cref="IReplacingJournal.Replace"/>.</summary>
/// <param name="ObjectId">The object.</param>
/// <param name="Removed">The entries to remove. Their descendants are removed too, and unknown entries are skipped.</param>
/// <param name="Added">The entries to append afterwards, each after its predecessors.</param>
/// <param name="Settings">The settings to write, in order. A null value removes the setting.</param>
internal sealed record LogReplacement(
    ContentHash ObjectId, IReadOnlySet<ContentHash> Removed, IReadOnlyList<JournalEntry> Added, IReadOnlyList<(string Name, byte[]? Value)> Settings)
{
    /// <summary>Other objects to delete. They must not be attachments.</summary>
    public IReadOnlyList<ContentHash> Dropped { get; init; } = [];

    /// <summary>Returns a commit that writes only settings.</summary>
    public static LogReplacement OfSettings(IEnumerable<(string Name, byte[]? Value)> settings) => new(default, new HashSet<ContentHash>(), [], [.. settings]);
}
