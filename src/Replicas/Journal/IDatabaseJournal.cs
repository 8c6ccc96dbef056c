using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A node's database. Its disk or server can be temporarily unavailable, and its files can keep deleted data until a scrub.</summary>
internal interface IDatabaseJournal : IJournal
{
    /// <summary>The reason why readers or writers are currently waiting for the store, or null if they are not.</summary>
    string? OutageReason => null;

    /// <summary>A text from the database server that each restore of the store changes. Null if the store cannot tell.</summary>
    string? Origin => null;

    /// <summary>Checks that the store is writable, so that an outage is noticed before the next write.</summary>
    /// <param name="write">True to make a real write, which is the only way to detect a full disk.</param>
    /// <exception cref="JournalException">The store is not writable.</exception>
    void CheckHealth(bool write);

    /// <summary>Removes the remains of dropped objects and old settings from the store's files. It can be interrupted and repeated.</summary>
    /// <returns>The work that is left to the operator, or null if there is none.</returns>
    /// <exception cref="JournalException">Remains may be left, for example because the disk is full.</exception>
    string? Scrub();
}
