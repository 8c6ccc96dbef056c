using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>A log in memory that peers sync with instead of the stored log. It begins with all entries that were stored at its start, in their order.</summary>
internal interface ISubstituteLog
{
    ISyncReplica Entries { get; }

    /// <summary>The heads to announce. Entries outside their history are not sent.</summary>
    Position Heads { get; }

    /// <summary>Validates entries from a peer, and appends the valid ones.</summary>
    ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered);
}

/// <summary>The log that the sync of a <see cref="FullCopyDriver"/> reads: the stored one, until it gets a substitute.</summary>
internal sealed class SyncedLog(ISyncReplica stored) : ISyncReplica
{
    public ISubstituteLog? Substitute { get; set; }

    public ContentHash Id => stored.Id;

    public int Count => Entries.Count;

    public Position Frontier => Substitute?.Heads ?? stored.Frontier;

    public bool Contains(ContentHash entry) => Entries.Contains(entry);

    public bool TryIndex(ContentHash entry, out int index) => Entries.TryIndex(entry, out index);

    public Header HeaderAt(int index) => Entries.HeaderAt(index);

    public bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        try
        {
            return Entries.TryReadPayload(entry, out json);
        }
        catch (JournalException failure) when (IsDamage(failure))
        {
            json = default;
            return false;
        }
    }

    Spelling? ISyncReplica.Spelling => Entries.Spelling;

    bool ISyncReplica.IsAttachment => Entries.IsAttachment;

    bool ISyncReplica.NeedsAllowList => Entries.NeedsAllowList;

    ReadOnlySpan<int> ISyncReplica.Respelled => Entries.Respelled;

    ContentHash ISyncReplica.HashAt(int index) => Entries.HashAt(index);

    ReadOnlySpan<int> ISyncReplica.PrevAt(int index) => Entries.PrevAt(index);

    bool ISyncReplica.TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json)
    {
        try
        {
            return Entries.TryReadPayloadAt(index, out json);
        }
        catch (JournalException failure) when (IsDamage(failure))
        {
            json = default;
            return false;
        }
    }

    private ISyncReplica Entries => Substitute?.Entries ?? stored;

    // The store reports damage by itself, and the object is then reloaded. An exception would lose the other effects of the sync's current input.
    private static bool IsDamage(JournalException failure) => failure.Fault == JournalFault.DamagedRecord;
}
