using System.Diagnostics;
namespace Hhs.Protocols;

/// <summary>Read-only view of an object's local replica, as the sync protocol needs it.</summary>
/// <remarks>
/// All members are synchronous, and only payloads are read from disk. The view shows only entries that are admitted (validated) and durably stored,
/// and it never shrinks. Entries are indexed from 0 without gaps, in order of arrival, so predecessors always have lower indices.
/// </remarks>
internal interface ISyncReplica
{
    /// <summary>The object's id. It is the hash of the object's first entry, and also the object's topic on a connection.</summary>
    ContentHash Id { get; }

    /// <summary>The number of validated and stored entries. It is 0 until the object's first entry has arrived.</summary>
    int Count { get; }

    /// <summary>The heads: the validated entries that have no successor.</summary>
    Position Frontier { get; }

    /// <summary>Returns whether the replica contains the entry.</summary>
    bool Contains(ContentHash entry);

    /// <summary>Gets the index of an entry. Returns false if the replica does not contain the entry.</summary>
    bool TryIndex(ContentHash entry, out int index);

    /// <summary>Returns the header of the entry at the index, which must be less than <see cref="Count"/>.</summary>
    Header HeaderAt(int index);

    /// <summary>Reads the payload of an entry as UTF-8 JSON, possibly from disk. Returns false if the payload is unavailable.</summary>
    bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json);

    /// <summary>The canonical JSON form over which the object's payloads must be hashed, or null if both supported forms are accepted.</summary>
    internal Spelling? Spelling => Hhs.Model.Spelling.Ours;

    /// <summary>Whether the object is an attachment. Each entry of an attachment can take seconds on a slow connection.</summary>
    internal bool IsAttachment => false;

    /// <summary>Whether the object has access rules that this node cannot read. Its entries then go only to peers that the operator has allowed.</summary>
    internal bool NeedsAllowList => false;

    /// <summary>The ascending indices of the entries whose payloads are hashed as RFC 8785 canonical JSON. Packed entries mark those.</summary>
    internal ReadOnlySpan<int> Respelled => default;

    /// <summary>Returns the hash of the entry at the index, which must be less than <see cref="Count"/>.</summary>
    /// <remarks>
    /// This method, <c>PrevAt</c> and <c>TryReadPayloadAt</c> make long traversals cheap, because a replica can implement them without building headers.
    /// </remarks>
    internal ContentHash HashAt(int index) => HeaderAt(index).Hash;

    /// <summary>Returns the indices of the predecessors of the entry at the index.</summary>
    internal ReadOnlySpan<int> PrevAt(int index)
    {
        var hashes = HeaderAt(index).PrevEntryHashes;
        int[] prev = new int[hashes.Count];
        for (int i = 0; i < prev.Length; i++)
        {
            if (!TryIndex(hashes[i], out prev[i])) throw new UnreachableException($"predecessor {hashes[i].Short} is not in the replica");
        }
        return prev;
    }

    /// <summary>Reads the payload at the index, like <see cref="TryReadPayload"/>. The caller is likely to read the next index afterwards.</summary>
    internal bool TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => TryReadPayload(HashAt(index), out json);
}
