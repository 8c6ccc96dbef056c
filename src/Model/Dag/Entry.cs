using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Dag;

/// <summary>A header and the payload that it names: whoever holds one need not check their hashes again.</summary>
/// <remarks>Says nothing of whether the entry's predecessors are known or its type accepts it. Source: docs/protocol/entries.md#headers.</remarks>
[JsonConverter(typeof(EntryConverter))]
public sealed class Entry
{
    private TextDifference _difference = Unknown;

    private Entry(Header header, Literal payload) => (Header, Payload) = (header, payload);

    /// <summary>The header.</summary>
    public Header Header { get; }

    /// <summary>The payload; its canonical text, in one of its spellings, hashes to the header's <see cref="Header.PayloadHash"/>.</summary>
    public Literal Payload { get; }

    /// <summary>The entry's name.</summary>
    public ContentHash Hash => Header.Hash;

    /// <summary>What makes the payload's text depend on its spelling; found once, as all who judge the entry ask for it.</summary>
    internal TextDifference Difference => _difference == Unknown ? _difference = TwoTexts.Of(Payload) : _difference;

    /// <summary>A new entry on top of a position.</summary>
    public static Entry Make(Literal payload, Position prevEntryHashes) => Make(payload, prevEntryHashes, Spelling.Ours);

    /// <summary>The same for an object whose payloads are spelled in some way.</summary>
    internal static Entry Make(Literal payload, Position prevEntryHashes, Spelling spelling) =>
        new(new Header(CanonicalJson.Hash(payload, spelling), prevEntryHashes), payload);

    /// <summary>The entry without predecessors that has a name, in the spelling that gives it; null if neither does.</summary>
    internal static Entry? First(Literal payload, ContentHash name) =>
        new[] { Spelling.Ours, Spelling.Rfc8785 }.Select(spelling => Make(payload, Position.Empty, spelling)).FirstOrDefault(entry => entry.Hash == name);

    /// <summary>Puts together what came separately. Errors: <see cref="RejectCode.HashMismatch"/>.</summary>
    /// <remarks>Either spelling will do; whether it is the object's is found when the entry is judged.</remarks>
    public static bool TryMake(Header header, Literal payload, [NotNullWhen(true)] out Entry? entry, out Reject why) =>
        TryMake(header, payload, null, out entry, out why);

    /// <summary>The same for an object whose payloads are spelled in some way; null for either. Errors: <see cref="RejectCode.OtherVersion"/>, too.</summary>
    internal static bool TryMake(Header header, Literal payload, Spelling? spelling, [NotNullWhen(true)] out Entry? entry, out Reject why)
    {
        entry = CanonicalJson.IsHashOf(header.PayloadHash, payload) ? new(header, payload) : null;
        why = entry is null ? new(RejectCode.HashMismatch, $"the payload of entry {header.Hash.Short} does not hash to its header's payloadHash") : default;
        if (entry?.WhyNotSpelledBy(spelling) is not { } other) return entry is not null;
        (entry, why) = (null, other);
        return false;
    }

    /// <summary>Whether the payload is hashed as RFC 8785 spells it, and has another hash in the former spelling.</summary>
    internal bool IsRespelled => Difference != TextDifference.None && CanonicalJson.Hash(Payload) != Header.PayloadHash;

    /// <summary>Spelling that a control character in the payload tells; null where there is none.</summary>
    internal Spelling? ToldSpelling
    {
        get
        {
            if (!Difference.HasFlag(TextDifference.Escapes)) return null;
            return IsRespelled ? Spelling.Rfc8785 : Spelling.D3c0937;
        }
    }

    /// <summary>Why an object does not take the payload that spells as given; null if it does. Of most payloads there is one text.</summary>
    /// <remarks>What the entry says there is another payload with the same text, which another peer may have: see <see cref="TextDifference.Order"/>.</remarks>
    internal Reject? WhyNotSpelledBy(Spelling? spelling)
    {
        if (spelling is null || Difference == TextDifference.None || CanonicalJson.IsHashOf(Header.PayloadHash, Payload, spelling)) return null;
        return spelling == Spelling.Ours
            ? new(RejectCode.HashMismatch, $"the payload of entry {Hash.Short} is spelled as in objects of other types")
            : new(RejectCode.OtherVersion, $"the payload of entry {Hash.Short} is spelled as another version of the original does");
    }

    private const TextDifference Unknown = (TextDifference)(-1);
}
