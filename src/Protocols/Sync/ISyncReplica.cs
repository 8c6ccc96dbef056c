using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Protocols.Sync;

/// <summary>The local copy of an object, as the sync machine uses it.</summary>
/// <remarks>
/// Synchronous; from memory, payloads excepted. Only what is durable and admitted shows here, and it never shrinks. Arrival
/// numbers are dense from 0 and topological: an entry's predecessors have smaller ones.
/// </remarks>
[EditorBrowsable(Never)] public interface ISyncReplica
{
    /// <summary>The object's id, which is its first entry's hash and the topic.</summary>
    ContentHash Id { get; }

    /// <summary>Number of admitted entries; 0 before the create entry is there.</summary>
    int Count { get; }

    /// <summary>The minimal cover of all admitted entries.</summary>
    Position Frontier { get; }

    /// <summary>Whether the entry is admitted.</summary>
    bool Contains(ContentHash entry);

    /// <summary>The arrival number of an admitted entry.</summary>
    bool TryIndex(ContentHash entry, out int index);

    /// <summary>The header of the entry with an arrival number below <see cref="Count"/>.</summary>
    Header HeaderAt(int index);

    /// <summary>The header of an admitted entry.</summary>
    bool TryGetHeader(ContentHash entry, [NotNullWhen(true)] out Header? header);

    /// <summary>The payload of an admitted entry as JSON text in UTF-8. May read from disk.</summary>
    bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json);

    /// <summary>How payloads are spelled that the object takes; null for either.</summary>
    internal Spelling? Spelling => Model.Json.Spelling.Ours;

    /// <summary>Whether the object is an attachment, whose entries take seconds each on a slow line.</summary>
    internal bool IsAttachment => false;

    /// <summary>Numbers of the entries whose payloads earlier releases cannot check, as they are hashed in the spelling of RFC 8785. Ascending.</summary>
    internal ReadOnlySpan<int> Respelled => default;

    /// <summary>The name of the entry with an arrival number below <see cref="Count"/>.</summary>
    /// <remarks>This and the next two are for who walks through a long history: a replica can know them without having the header.</remarks>
    internal ContentHash HashAt(int index) => HeaderAt(index).Hash;

    /// <summary>The arrival numbers of its predecessors.</summary>
    internal ReadOnlySpan<int> PrevAt(int index)
    {
        var hashes = HeaderAt(index).PrevEntryHashes;
        int[] prev = new int[hashes.Count];
        for (int i = 0; i < prev.Length; i++)
        {
            if (!TryIndex(hashes[i], out prev[i])) throw new UnreachableException($"{hashes[i].Short} was admitted before what stands on it");
        }
        return prev;
    }

    /// <summary>Its payload, as <see cref="TryReadPayload"/> has it; likely to be followed by the next one's.</summary>
    internal bool TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => TryReadPayload(HashAt(index), out json);
}
