using Hhs.Model.Identity;

namespace Hhs.Model.Tests.Identity;

public class SignatureBatchTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(31)]
    [InlineData(130)]
    [InlineData(450)]
    public void A_batch_of_valid_signatures_verifies_and_one_invalid_signature_fails_the_batch(int count)
    {
        var random = new Random(count);
        var keys = Enumerable.Range(0, 5).Select(_ => SecretKey.FromSeed(Bytes(random, 32))).ToArray();
        var signed = Enumerable.Range(0, count).Select(i => (Key: keys[i % 5], Message: Bytes(random, random.Next(300)))).ToArray();
        var good = new SignatureBatch();
        foreach (var (key, message) in signed) Assert.True(good.TryAdd(key.PublicKey, message, key.Sign(message)));
        Assert.Equal(count, good.Count);
        Assert.True(good.Verify());

        foreach (int bad in (int[])[0, count / 2, count - 1])
        {
            var batch = new SignatureBatch();
            for (int i = 0; i < count; i++)
            {
                var (key, message) = signed[i];
                Assert.True(batch.TryAdd(key.PublicKey, i == bad ? [.. message, 0] : message, key.Sign(message)));
            }
            Assert.False(batch.Verify());
        }
    }

    [Fact, Trait("Category", "Long")]
    public void Batch_verification_matches_the_ZIP_215_verifier_on_small_order_and_mixed_order_points()
    {
        var random = new Random(2011);
        var honest = new SignatureBatch();
        for (int i = 0; i < 196; i++)
        {
            var (key, message, signature) = Ed25519Tests.Mixed(random, i % 14, i / 14, honest: i % 3 != 0);
            var alone = new SignatureBatch();
            bool accepted = alone.TryAdd(new("ed25519", key), message, signature) && alone.Verify();
            Assert.True(Zip215.Verify(key, message, signature) == accepted, $"case {i} of seed 2011");
            if (accepted) honest.TryAdd(new("ed25519", key), message, signature);
        }
        Assert.InRange(honest.Count, 100, 195);
        Assert.True(honest.Verify());
    }

    [Fact]
    public void A_batch_fails_for_two_invalid_signatures_whose_errors_would_cancel_out()
    {
        var key = SecretKey.FromSeed(new byte[32]);
        byte[] one = key.Sign("one"u8), two = key.Sign("two"u8);
        one[32] ^= 1;   // S one more or less ...
        two[32] ^= 1;
        bool cancels = (one[32] & 1) != (two[32] & 1);   // ... and the other way round
        if (!cancels) two[32] ^= 2;
        var batch = new SignatureBatch();
        Assert.True(batch.TryAdd(key.PublicKey, "one"u8, one) && batch.TryAdd(key.PublicKey, "two"u8, two));
        Assert.False(batch.Verify());
    }

    [Fact]
    public void Batch_signature_verification_refuses_malformed_signatures_and_unusable_keys()
    {
        var key = SecretKey.FromSeed(new byte[32]);
        byte[] signature = key.Sign("m"u8), noScalar = [.. signature[..63], 0xFF], noPoint = [2, .. new byte[31], .. signature[32..]];
        Assert.False(EdwardsPoint.TryDecode(noPoint.AsSpan(0, 32), out _));
        var batch = new SignatureBatch();
        Assert.False(batch.TryAdd(key.PublicKey, "m"u8, signature.AsSpan(0, 63)));
        Assert.False(batch.TryAdd(key.PublicKey, "m"u8, noScalar));
        Assert.False(batch.TryAdd(key.PublicKey, "m"u8, noPoint));
        Assert.False(batch.TryAdd(new("ml-dsa-65", key.PublicKey.Key.Span), "m"u8, signature));
        Assert.False(batch.TryAdd(new("ed25519", noPoint.AsSpan(0, 32)), "m"u8, signature));
        Assert.Equal(0, batch.Count);
        Assert.True(batch.Verify());   // nothing bad in it
    }

    private static byte[] Bytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}
