using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text;

namespace Hhs.Model;

/// <summary>
/// Encodes the items of snapshots. Standalone objects and objects inside a space both use this class, so that equal data gives identical bytes.
/// </summary>
/// <remarks>Source: docs/protocol/states.md#collections.</remarks>
internal static class CollectionItems
{
    /// <summary>Encodes a hash as an item key.</summary>
    public static byte[] KeyOf(ContentHash hash)
    {
        byte[] key = new byte[ContentHash.SizeBytes];
        hash.CopyTo(key);
        return key;
    }

    /// <summary>Encodes a name as an item key.</summary>
    public static byte[] KeyOf(string name) => Encoding.UTF8.GetBytes(name);

    /// <summary>
    /// Returns true if a name can be the key of a snapshot item.
    /// Names with lone surrogates are left out of snapshots, because two different such names could have the same UTF-8 bytes.
    /// </summary>
    public static bool IsKey(string name) => Surrogates.FirstLone(name) < 0;

    /// <summary>Encodes an element of a set.</summary>
    public static StateItem Element(ContentHash hash, Literal element) => new(KeyOf(hash), CanonicalJson.Write(element));

    /// <summary>Encodes the key of a record in a log object. The keys sort in the order of the records.</summary>
    public static byte[] KeyOf(long generation, ContentHash entry)
    {
        byte[] key = new byte[sizeof(long) + ContentHash.TextLength];
        BinaryPrimitives.WriteInt64BigEndian(key, generation);
        entry.FormatTo(key.AsSpan(sizeof(long)));
        return key;
    }

    /// <summary>Encodes a record of a log object.</summary>
    public static StateItem Record(long generation, ContentHash entry, string? author, Literal value) =>
        new(KeyOf(generation, entry), CanonicalJson.Write(new Literal.Array(author ?? "", value)));

    /// <summary>Encodes a sum of a counter.</summary>
    public static StateItem Sum(ReadOnlyMemory<byte> key, BigInteger sum) => new(key, CanonicalJson.Write(sum.ToString(CultureInfo.InvariantCulture)));

    /// <summary>
    /// Encodes a field or register as a snapshot item.
    /// <paramref name="candidates"/> are its writes that are not overwritten, in ascending order of their entries.
    /// Returns null if there are none, or if all are removals.
    /// </summary>
    public static StateItem? Candidates(ReadOnlyMemory<byte> key, IReadOnlyList<ConflictCandidate> candidates)
    {
        if (candidates is [{ Value: { } only, Child: null } single]) return new(key, Single(single, only));
        if (candidates.Count == 0 || AreRemovals(candidates)) return null;
        return new(key, CanonicalJson.Write(new Literal.Array([.. candidates.Select(Of)])));
    }

    /// <summary>Returns true if the list of a field's latest writes is not empty, and all of them remove the field.</summary>
    public static bool AreRemovals(IReadOnlyList<ConflictCandidate> candidates) =>
        candidates.Count > 0 && candidates.All(candidate => candidate is { Value: null, Child: null });

    // Encodes a field that has one value and no conflicting writes.
    // Nearly every field of a large record is like that, so this fast path writes the JSON bytes directly.
    private static byte[] Single(ConflictCandidate candidate, Literal value)
    {
        var to = _scratch ??= new();
        to.Clear();
        to.Add("[[\""u8);
        candidate.Entry.FormatTo(to.Room(ContentHash.TextLength));
        to.Advance(ContentHash.TextLength);
        to.Add("\","u8);
        CanonicalJson.WriteString(candidate.Author, to);
        to.Add((byte)',');
        CanonicalJson.Write(value, to);
        to.Add("]]"u8);
        return to.Written.ToArray();
    }

    private static Literal Of(ConflictCandidate candidate) => candidate switch
    {
        { Child: { } child } => new Literal.Array(candidate.Entry.ToString(), AuthorOf(candidate), child.ToString(), "object"),
        { Value: { } value } => new Literal.Array(candidate.Entry.ToString(), AuthorOf(candidate), value),
        _ => new Literal.Array(candidate.Entry.ToString(), AuthorOf(candidate)),
    };

    [ThreadStatic] private static JsonBuffer? _scratch;

    private static Literal AuthorOf(ConflictCandidate candidate) => candidate.Author ?? "";
}
