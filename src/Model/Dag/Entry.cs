using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Dag;

/// <summary>One change to an object: a header and the payload that matches the header's hash.</summary>
/// <remarks>
/// <para>
/// Job: an entry is the unit that replicas write, store and exchange, like a commit in Git. The payload is a JSON value that
/// describes the operation. The header holds the payload's hash and the hashes of the predecessor entries.
/// The header's hash identifies the entry, and so covers the entry's whole history.
/// </para>
/// <para>
/// Inputs: <see cref="Make(Literal, Position)"/> builds an entry for a local write. <c>TryMake</c> joins a header and a payload
/// that came from a peer or a store, and refuses them if the hash does not match.
/// </para>
/// <para>
/// Invariant: the payload hashes to the header's payload hash, so code that receives an entry need not verify the hashes.
/// Canonical JSON has two forms ("spellings"), which differ for control characters and arrays of over ten items.
/// The hash may match either form. An entry does not prove that its predecessors exist, or that its operation is valid.
/// </para>
/// <para>Threading: entries are immutable, and any thread may use them.</para>
/// <para>
/// Neighbours: <c>Replica.Admit</c> validates an entry, including its spelling, and adds the header to the <see cref="DagLog"/>.
/// </para>
/// Source: docs/protocol/entries.md#headers.
/// </remarks>
[JsonConverter(typeof(EntryConverter))]
public sealed class Entry
{
    private TextDifference _difference = Unknown;

    private Entry(Header header, Literal payload) => (Header, Payload) = (header, payload);

    /// <summary>The header, with the hashes of the payload and the predecessors.</summary>
    public Header Header { get; }

    /// <summary>The operation or create payload. One form of its canonical JSON hashes to <see cref="Header.PayloadHash"/>.</summary>
    public Literal Payload { get; }

    /// <summary>The entry's id, which is the hash of its header.</summary>
    public ContentHash Hash => Header.Hash;

    /// <summary>
    /// The reasons why the payload's canonical JSON depends on the spelling. The value is cached, because validation reads it several times.
    /// </summary>
    internal TextDifference SpellingDifference =>
        _difference == Unknown ? _difference = SpellingDifferences.Of(Payload) : _difference;

    /// <summary>Creates an entry with the given predecessors.</summary>
    public static Entry Make(Literal payload, Position prevEntryHashes) => Make(payload, prevEntryHashes, Spelling.Ours);

    /// <summary>Creates an entry whose payload is hashed in the given form of canonical JSON.</summary>
    internal static Entry Make(Literal payload, Position prevEntryHashes, Spelling spelling) =>
        new(new Header(CanonicalJson.Hash(payload, spelling), prevEntryHashes), payload);

    /// <summary>
    /// Rebuilds an entry without predecessors, using the form of canonical JSON that gives the expected hash. Returns null if neither form does.
    /// </summary>
    internal static Entry? RebuildFirst(Literal payload, ContentHash hash) =>
        new[] { Spelling.Ours, Spelling.Rfc8785 }
            .Select(spelling => Make(payload, Position.Empty, spelling))
            .FirstOrDefault(entry => entry.Hash == hash);

    /// <summary>
    /// Joins a header and a payload that arrived separately. Returns false with <see cref="RejectCode.HashMismatch"/> if they do not match.
    /// </summary>
    /// <remarks>Both forms of canonical JSON are accepted. The replica checks later that the form is right for the object.</remarks>
    public static bool TryMake(Header header, Literal payload, [NotNullWhen(true)] out Entry? entry, out Reject why) =>
        TryMake(header, payload, null, out entry, out why);

    /// <summary>
    /// Joins a header and a payload, and requires the given form of canonical JSON unless it is null.
    /// It can also fail with <see cref="RejectCode.OtherVersion"/>.
    /// </summary>
    internal static bool TryMake(Header header, Literal payload, Spelling? spelling, [NotNullWhen(true)] out Entry? entry, out Reject why)
    {
        entry = null;
        if (!CanonicalJson.IsHashOf(header.PayloadHash, payload))
        {
            why = new(RejectCode.HashMismatch, $"the payload of entry {header.Hash.Short} does not hash to its header's payloadHash");
            return false;
        }
        var joined = new Entry(header, payload);
        if (joined.CheckSpelling(spelling) is { } wrongSpelling)
        {
            why = wrongSpelling;
            return false;
        }
        (entry, why) = (joined, default);
        return true;
    }

    /// <summary>True if the payload's hash matches only the RFC 8785 form of canonical JSON.</summary>
    internal bool IsRespelled => SpellingDifference != TextDifference.None && CanonicalJson.Hash(Payload) != Header.PayloadHash;

    /// <summary>The form of canonical JSON that a control character in the payload reveals, or null if the payload has no such character.</summary>
    internal Spelling? RevealedSpelling
    {
        get
        {
            if (!SpellingDifference.HasFlag(TextDifference.Escapes)) return null;
            return IsRespelled ? Spelling.Rfc8785 : Spelling.D3c0937;
        }
    }

    /// <summary>Returns the reason why an object that uses the given form of canonical JSON refuses the payload, or null if it accepts the payload.</summary>
    /// <remarks>In that form, the same hash can belong to a different payload, which another peer may hold. See <see cref="TextDifference.Order"/>.</remarks>
    internal Reject? CheckSpelling(Spelling? spelling)
    {
        if (spelling is null || SpellingDifference == TextDifference.None) return null;
        if (CanonicalJson.IsHashOf(Header.PayloadHash, Payload, spelling)) return null;
        return spelling == Spelling.Ours
            ? new(RejectCode.HashMismatch, $"the payload of entry {Hash.Short} is hashed in a form of canonical JSON that its type does not use")
            : new(RejectCode.OtherVersion, $"the payload of entry {Hash.Short} is hashed in the format of a different TypeScript version");
    }

    private const TextDifference Unknown = (TextDifference)(-1);
}
