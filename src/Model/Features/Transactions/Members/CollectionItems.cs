using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text;
using Hhs.Model.States;

namespace Hhs.Model.Types.Members;

/// <summary>Items as they are in the collections of an object and in those of a member of a space, byte for byte.</summary>
/// <remarks>Source: docs/protocol/states.md#collections.</remarks>
internal static class CollectionItems
{
    /// <summary>A hash as a key.</summary>
    public static byte[] KeyOf(ContentHash hash)
    {
        byte[] key = new byte[ContentHash.SizeBytes];
        hash.CopyTo(key);
        return key;
    }

    /// <summary>A name as a key.</summary>
    public static byte[] KeyOf(string name) => Encoding.UTF8.GetBytes(name);

    /// <summary>Whether a name can be a key. Two that are no well-formed text could have one key, so none of these is in a state.</summary>
    public static bool IsKey(string name) => Surrogates.FirstLone(name) < 0;

    /// <summary>An element of a set.</summary>
    public static StateItem Element(ContentHash hash, Literal element) => new(KeyOf(hash), CanonicalJson.Write(element));

    /// <summary>The key of a record of a log: keys are in the order of the log.</summary>
    public static byte[] KeyOf(long generation, ContentHash entry)
    {
        byte[] key = new byte[sizeof(long) + ContentHash.TextLength];
        BinaryPrimitives.WriteInt64BigEndian(key, generation);
        entry.FormatTo(key.AsSpan(sizeof(long)));
        return key;
    }

    /// <summary>A record of a log.</summary>
    public static StateItem Record(long generation, ContentHash entry, string? author, Literal value) =>
        new(KeyOf(generation, entry), CanonicalJson.Write(new Literal.Array(author ?? "", value)));

    /// <summary>A sum of a counter.</summary>
    public static StateItem Sum(ReadOnlyMemory<byte> key, BigInteger sum) => new(key, CanonicalJson.Write(sum.ToString(CultureInfo.InvariantCulture)));

    /// <summary>The candidates of a field or register, in ascending order of their entries; null where all of them are removals.</summary>
    public static StateItem? Candidates(ReadOnlyMemory<byte> key, IReadOnlyList<ConflictCandidate> candidates)
    {
        if (candidates is [{ Value: { } only, Child: null } single]) return new(key, Single(single, only));
        if (candidates.Count == 0 || AreRemovals(candidates)) return null;
        return new(key, CanonicalJson.Write(new Literal.Array([.. candidates.Select(Of)])));
    }

    /// <summary>Whether there are candidates, and all of them are removals.</summary>
    public static bool AreRemovals(IReadOnlyList<ConflictCandidate> candidates) =>
        candidates.Count > 0 && candidates.All(candidate => candidate is { Value: null, Child: null });

    // Nearly every field of a large record is so: written without the literals in between.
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
