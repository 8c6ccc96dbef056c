using System.Buffers.Binary;

namespace Hhs.Model;

/// <summary>The priority that decides which of several concurrent entries comes first in the total order of a space. The lowest rank comes first.</summary>
/// <remarks>
/// A rank depends only on the entry's own history, so later entries never change it. That keeps the order stable.
/// If ranks depended on where grants are in the total order, the definition would be circular, and one late entry could reverse any part of
/// the order. If ancestors inherited the ranks of later entries, each late merge would reorder entries that users have already seen.
/// See decision 040 in docs/internals/decisions.md.
/// </remarks>
/// <param name="Seniority">How early the author was granted a capability: 0 for creators, and <see cref="NoSeniority"/> for an author without one.</param>
/// <param name="High">The first 16 bytes of the hash that breaks ties between equal seniorities.</param>
/// <param name="Low">The last 16 bytes of that hash.</param>
internal readonly record struct Rank(long Seniority, UInt128 High, UInt128 Low) : IComparable<Rank>
{
    /// <summary>Computes the rank of an entry.</summary>
    /// <param name="seniority">The author's seniority in the entry's history.</param>
    /// <param name="space">The id of the object that contains the entry.</param>
    /// <param name="entry">The entry's hash.</param>
    public static Rank Of(long seniority, ContentHash space, ContentHash entry)
    {
        Span<byte> text = stackalloc byte[2 * ContentHash.TextLength];
        space.FormatTo(text);
        entry.FormatTo(text[ContentHash.TextLength..]);
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        ContentHash.Of(text).CopyTo(digest);
        return new(seniority, BinaryPrimitives.ReadUInt128BigEndian(digest), BinaryPrimitives.ReadUInt128BigEndian(digest[16..]));
    }

    /// <inheritdoc/>
    public int CompareTo(Rank other)
    {
        int order = Seniority.CompareTo(other.Seniority);
        if (order == 0) order = High.CompareTo(other.High);
        return order == 0 ? Low.CompareTo(other.Low) : order;
    }

    /// <summary>Returns true if the left rank comes before the right rank.</summary>
    public static bool operator <(Rank left, Rank right) => left.CompareTo(right) < 0;

    /// <summary>Returns true if the left rank comes after the right rank.</summary>
    public static bool operator >(Rank left, Rank right) => left.CompareTo(right) > 0;

    /// <summary>Returns true if the left rank comes before the right rank, or equals it.</summary>
    public static bool operator <=(Rank left, Rank right) => left.CompareTo(right) <= 0;

    /// <summary>Returns true if the left rank comes after the right rank, or equals it.</summary>
    public static bool operator >=(Rank left, Rank right) => left.CompareTo(right) >= 0;

    /// <summary>The seniority of an author who is not a creator and holds no capability. It ranks after every other seniority.</summary>
    public const long NoSeniority = 1L << 53;
}
