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
    private Spelling? _hashedAs;   // The form of canonical JSON in which the payload is known to be hashed.

    private Entry(Header header, Literal payload) => (Header, Payload) = (header, payload);

    // For Newtonsoft.Json, the default serializer of Akka.NET, which then sets the properties.
    private Entry() : this(null!, null!)
    {
    }

    /// <summary>The header, with the hashes of the payload and the predecessors.</summary>
    public Header Header { get; private init; }

    /// <summary>
    /// The JSON value that describes the operation, or the new object for a first entry.
    /// Its canonical JSON hashes to <see cref="Header.PayloadHash"/>, in at least one of the two supported canonical forms.
    /// </summary>
    public Literal Payload { get; private init; }

    /// <summary>The entry's id, which is the hash of its header.</summary>
    public ContentHash Hash => Header.Hash;

    /// <summary>The received text of the payload, if it is canonical in the sense of <see cref="LiteralReader.TryReadPayload"/>. Otherwise null.</summary>
    internal byte[]? CanonicalText { get; private init; }

    /// <summary>
    /// The features of the payload, such as control characters, that the two supported forms of canonical JSON write differently.
    /// The value is cached, because validation reads it several times.
    /// </summary>
    internal TextDifference SpellingDifference =>
        _difference == Unknown ? _difference = SpellingDifferences.Of(Payload) : _difference;

    /// <summary>Creates an entry with the given predecessors.</summary>
    public static Entry Make(Literal payload, Position prevEntryHashes) => Make(payload, prevEntryHashes, Spelling.Ours);

    /// <summary>Creates an entry whose payload is hashed in the given form of canonical JSON.</summary>
    internal static Entry Make(Literal payload, Position prevEntryHashes, Spelling spelling) =>
        new(new Header(CanonicalJson.Hash(payload, spelling), prevEntryHashes), payload) { _hashedAs = spelling };

    /// <summary>Parses a received payload, and creates its entry. Returns false if the text is no valid JSON.</summary>
    /// <remarks>Most texts are canonical already, which saves writing the payload again for its hash and for the store.</remarks>
    internal static bool TryRead(ReadOnlySpan<byte> json, Position prevEntryHashes, Spelling spelling, [NotNullWhen(true)] out Entry? entry, out Reject why)
    {
        entry = null;
        if (!LiteralReader.TryReadPayload(json, out var payload, out bool isCanonical, out why)) return false;
        entry = isCanonical
            ? new(new Header(ContentHash.Of(json), prevEntryHashes), payload) { CanonicalText = json.ToArray(), _difference = TextDifference.None }
            : Make(payload, prevEntryHashes, spelling);
        return true;
    }

    /// <summary>
    /// Rebuilds an object's first entry from its payload and its hash.
    /// It tries both supported forms of canonical JSON, and returns null if neither gives that hash.
    /// </summary>
    internal static Entry? RebuildFirst(Literal payload, ContentHash hash) =>
        new[] { Spelling.Ours, Spelling.Rfc8785 }
            .Select(spelling => Make(payload, Position.Empty, spelling))
            .FirstOrDefault(entry => entry.Hash == hash);

    /// <summary>
    /// Joins a header and a payload that arrived separately. Returns false with <see cref="RejectCode.HashMismatch"/> if they do not match.
    /// </summary>
    /// <remarks>
    /// The payload may be hashed in either of the two supported forms of canonical JSON. The replica checks later that the object allows that form.
    /// </remarks>
    public static bool TryMake(Header header, Literal payload, [NotNullWhen(true)] out Entry? entry, out Reject why) =>
        TryMake(header, payload, null, out entry, out why);

    /// <summary>
    /// Joins a header and a payload to an entry, and returns false if the payload's hash does not match.
    /// If <paramref name="spelling"/> is not null, the payload must be hashed in that form of canonical JSON.
    /// The wrong form can give the error <see cref="RejectCode.OtherVersion"/>.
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

    /// <summary>True if the payload's hash is valid only with RFC 8785 canonical JSON, and not with this library's default form of canonical JSON.</summary>
    internal bool IsRespelled => SpellingDifference != TextDifference.None && CanonicalJson.Hash(Payload) != Header.PayloadHash;

    /// <summary>
    /// The form of canonical JSON in which the payload was hashed, if the payload contains a control character.
    /// The two supported forms escape such characters differently, so the hash reveals the form. Null for other payloads.
    /// </summary>
    internal Spelling? RevealedSpelling
    {
        get
        {
            if (!SpellingDifference.HasFlag(TextDifference.Escapes)) return null;
            return IsRespelled ? Spelling.Rfc8785 : Spelling.D3c0937;
        }
    }

    /// <summary>
    /// Checks that the payload was hashed in the given form of canonical JSON. Returns the error, or null if the form is right or none is required.
    /// </summary>
    /// <remarks>
    /// Accepting both forms would be unsafe. A hash can stand for one payload in one form and for a different payload in the other, so
    /// peers could hold different payloads for one entry. See <see cref="TextDifference.Order"/>.
    /// </remarks>
    internal Reject? CheckSpelling(Spelling? spelling)
    {
        if (spelling is null || spelling == _hashedAs || SpellingDifference == TextDifference.None) return null;
        if (CanonicalJson.IsHashOf(Header.PayloadHash, Payload, spelling)) return null;
        return spelling == Spelling.Ours
            ? new(RejectCode.HashMismatch, $"the payload of entry {Hash.Short} is hashed in a form of canonical JSON that its type does not use")
            : new(RejectCode.OtherVersion, $"the payload of entry {Hash.Short} is hashed in the format of a different TypeScript version");
    }

    private const TextDifference Unknown = (TextDifference)(-1);
}
