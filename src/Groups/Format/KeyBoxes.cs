namespace Hhs.Groups;

/// <summary>Computes X25519 of one scalar with many points. A page does that with WebCrypto, which answers later.</summary>
/// <param name="scalar">The secret scalar.</param>
/// <param name="points">The usable points, one after the other.</param>
/// <returns>The results in the same form, or null if they are not ready. The group then continues when they are.</returns>
internal delegate byte[]? MultiplyAll(byte[] scalar, byte[] points);

/// <summary>Makes and checks the key entry of one chapter, which hands a seed to all readers at the chapter's beginning.</summary>
/// <remarks>
/// The whole entry follows from the seed. So a reader who opens her box can compute all others, and no author can give readers different seeds.
/// Source: docs/protocol/groups.md#keys.
/// </remarks>
/// <param name="chapter">The chapter's id.</param>
/// <param name="points">The readers' X25519 keys, in the order of their admission.</param>
/// <param name="multiply">The X25519 function.</param>
internal sealed class KeyBoxes(ContentHash chapter, byte[] points, MultiplyAll multiply)
{
    /// <summary>Returns the entry that a seed gives, or null while X25519 is still being computed.</summary>
    public ChapterEntry.Key? TryCreate(byte[] seed)
    {
        byte[] scalar = ScalarOf(seed);
        if (multiply(scalar, points) is not { } shared) return null;
        byte[] point = X25519.PublicKeyOf(scalar), boxes = new byte[points.Length];
        byte[] input = InputOfPad(point);
        for (int at = 0; at < boxes.Length; at += Size) Mask(input, at, shared.AsSpan(at, Size), seed, boxes.AsSpan(at, Size));
        return new(chapter, point, boxes);
    }

    /// <summary>Returns the seed that the box of one reader claims. Pass it to <see cref="IsTrue"/>.</summary>
    public byte[] Open(ChapterEntry.Key key, int reader, byte[] readerScalar)
    {
        byte[] seed = new byte[Size];
        Mask(InputOfPad(key.Point.Span), reader * Size, MultiplyNow(readerScalar, key.Point.ToArray()), key.Boxes.Span.Slice(reader * Size, Size), seed);
        return seed;
    }

    /// <summary>Returns whether the seed gives exactly this entry, or null while X25519 is still being computed.</summary>
    public bool? IsTrue(ChapterEntry.Key key, byte[] seed)
    {
        // A welcome writes zeros for a chapter without a seed, so zeros must not be a seed.
        if (!seed.AsSpan().ContainsAnyExcept((byte)0)) return false;
        if (!key.Point.Span.SequenceEqual(X25519.PublicKeyOf(ScalarOf(seed)))) return false;
        return TryCreate(seed)?.Boxes.Span.SequenceEqual(key.Boxes.Span);
    }

    /// <summary>The <see cref="MultiplyAll"/> that answers at once.</summary>
    public static byte[] MultiplyNow(byte[] scalar, byte[] points)
    {
        byte[] shared = new byte[points.Length];
        for (int at = 0; at < points.Length; at += Size)
        {
            // Every point is usable, so a failure is the library's. It must not become a verdict on a key.
            if (!X25519.TryAgree(scalar, points.AsSpan(at, Size), shared.AsSpan(at, Size))) throw new InvalidOperationException("X25519 has failed");
        }
        return shared;
    }

    private byte[] ScalarOf(byte[] seed) => GroupCrypto.Labelled("box").Hash(chapter).ToKey(seed);

    // The last two fields are a reader's key and her X25519 result. One buffer serves all readers, because a page pays for each allocation.
    private byte[] InputOfPad(ReadOnlySpan<byte> point) => GroupCrypto.Labelled("pad").Hash(chapter).Fixed(point).Fixed(new byte[2 * Size]).ToArray();

    private void Mask(byte[] input, int at, ReadOnlySpan<byte> shared, ReadOnlySpan<byte> value, Span<byte> result)
    {
        points.AsSpan(at, Size).CopyTo(input.AsSpan(^(2 * Size)));
        shared.CopyTo(input.AsSpan(^Size));
        ContentHash.Of(input).CopyTo(result);
        for (int i = 0; i < Size; i++) result[i] ^= value[i];
    }

    private const int Size = X25519.SizeBytes;
}
