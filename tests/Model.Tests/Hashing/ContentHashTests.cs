using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Hashing;

public class ContentHashTests
{
    [Fact]
    public void A_hash_is_formatted_as_padded_Base64_and_round_trips() => Prop.ForAll(Digests, digest =>
    {
        var hash = ContentHash.FromDigest(digest);
        string text = Convert.ToBase64String(digest);
        Assert.Equal(text, hash.ToString());
        Assert.Equal(digest, hash.ToBytes());
        Assert.Equal(hash, ContentHash.Parse(text));
        Assert.True(ContentHash.TryParse(Encoding.ASCII.GetBytes(text), out var fromAscii));
        Assert.Equal(hash, fromAscii);
        Assert.Equal(hash.GetHashCode(), fromAscii.GetHashCode());
        byte[] formatted = new byte[ContentHash.TextLength];
        hash.FormatTo(formatted);
        Assert.Equal(text, Encoding.ASCII.GetString(formatted));
        Assert.Equal(text[..8], hash.Short);
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Hashes_sort_in_the_ordinal_order_of_their_Base64_text() => Prop.ForAll(Digests, Digests, Gen.Choose(0, 255).ToArbitrary(), (a, b, bit) =>
    {
        // Independent digests differ in the first digit most often; a flipped bit reaches all the others.
        byte[] near = (byte[])a.Clone();
        near[bit / 8] ^= (byte)(1 << (bit % 8));
        foreach (byte[] other in new[] { a, b, near })
        {
            ContentHash x = ContentHash.FromDigest(a), y = ContentHash.FromDigest(other);
            int expected = Math.Sign(string.CompareOrdinal(x.ToString(), y.ToString()));
            Assert.Equal(expected, Math.Sign(x.CompareTo(y)));
            Assert.Equal(-expected, Math.Sign(y.CompareTo(x)));
            Assert.Equal(expected == 0, x == y);
            Assert.Equal(expected != 0, x != y);
            Assert.Equal(expected == 0, x.Equals((object)y));
            Assert.Equal(expected < 0, x < y);
            Assert.Equal(expected > 0, x > y);
            Assert.Equal(expected <= 0, x <= y);
            Assert.Equal(expected >= 0, x >= y);
        }
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void The_hash_of_bytes_is_their_SHA_256() =>
        Assert.Equal(SHA256.HashData("abc"u8), ContentHash.Of("abc"u8).ToBytes());

    [Fact]
    public void Parsing_a_hash_refuses_Base64_with_nonzero_spare_bits() => Prop.ForAll(Digests, digest =>
    {
        const string alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        string text = Convert.ToBase64String(digest);
        for (int spare = 1; spare < 4; spare++)
        {
            string other = text[..42] + alphabet[alphabet.IndexOf(text[42]) + spare] + "=";
            Assert.True(Hhs.Model.ForgivingBase64.TryDecode(other, digest.Length, out byte[]? same));
            Assert.Equal(digest, same);
            Assert.False(ContentHash.TryParse(other, out var hash));
            Assert.Equal(default, hash);
            Assert.Throws<FormatException>(() => ContentHash.Parse(other));
        }
    }).QuickCheckThrowOnFailure();

    [Theory]
    [InlineData("")]
    [InlineData("=")]
    [InlineData("YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGk")]        // no padding
    [InlineData("YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNG==")]       // 31 bytes
    [InlineData("YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGkA")]       // 33 bytes
    [InlineData("YeG-SWyMfUqORJixEoqT--55nDRqVnnbbttTptLaNGk=")]       // the URL alphabet
    [InlineData("YeG+SWyMfUqORJixEoqT+ +55nDRqVnnbbttTptLaNG=")]       // a space
    [InlineData("YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGk=\n")]
    [InlineData(" YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGk=")]
    [InlineData("YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNG\u00ff=")]
    [InlineData("YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNG\u4e8c=")]
    [InlineData("=eG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGk=")]
    public void Parsing_a_hash_refuses_anything_but_44_characters_of_padded_standard_Base64(string text)
    {
        Assert.False(ContentHash.TryParse(text, out _));
        Assert.False(ContentHash.TryParse(Encoding.UTF8.GetBytes(text), out _));
        Assert.False(ContentHash.TryParse(Encoding.Latin1.GetBytes(text), out _));
    }

    [Fact]
    public void Changing_any_character_of_a_hash_string_gives_another_hash_or_a_parse_failure()
    {
        const string text = "YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGk=";
        var hash = ContentHash.Parse(text);
        for (int at = 0; at < text.Length; at++)
        {
            for (int unit = 0; unit < 256; unit++)
            {
                string changed = text[..at] + (char)unit + text[(at + 1)..];
                if (ContentHash.TryParse(changed, out var other)) Assert.Equal((changed == text, changed), (other == hash, other.ToString()));
            }
        }
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(8, false)]
    [InlineData(16, false)]
    [InlineData(24, false)]
    [InlineData(28, false)]
    [InlineData(0, true)]     // System.HashCode takes a word for the difference of its halves
    [InlineData(24, true)]
    public void Hashes_that_differ_in_only_a_few_bytes_rarely_collide_in_GetHashCode(int at, bool twice)
    {
        var codes = new HashSet<int>();
        byte[] digest = new byte[ContentHash.SizeBytes];
        for (int i = 0; i < 10_000; i++)
        {
            BinaryPrimitives.WriteInt32BigEndian(digest.AsSpan(at), i);
            if (twice) BinaryPrimitives.WriteInt32BigEndian(digest.AsSpan(at + 4), i);
            codes.Add(ContentHash.FromDigest(digest).GetHashCode());
        }
        Assert.InRange(codes.Count, 9_990, 10_000);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(31)]
    [InlineData(33)]
    public void FromDigest_throws_for_a_digest_of_the_wrong_length(int length) =>
        Assert.Throws<ArgumentException>(() => ContentHash.FromDigest(new byte[length]));

    private static Arbitrary<byte[]> Digests =>
        Gen.Choose(0, 255).Select(i => (byte)i).ArrayOf(ContentHash.SizeBytes).ToArbitrary();
}
