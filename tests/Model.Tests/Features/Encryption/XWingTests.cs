namespace Hhs.Model.Tests.Identity;

public sealed class XWingTests
{
    // The first test vector of draft-connolly-cfrg-xwing-kem.
    [Fact]
    public void The_XWing_shared_secret_matches_the_published_test_vector()
    {
        byte[] seed = Convert.FromHexString("7f9c2ba4e88f827d616045507605853ed73b8093f6efbc88eb1a6eacfa66ef26");
        byte[] random = Convert.FromHexString("3cb1eea988004b93103cfb0aeefd2a686e01fa4a58e8a3639ca8a1e3f9ae57e235b8cc873c23dc62b8d260169afa2f75ab916a58d974918835d25e6a435085b2");
        Assert.True(XWing.TryEncapsulate(XWing.PublicKeyOf(seed), random, out byte[] ciphertext, out byte[] secret));
        Assert.Equal("D2DF0522128F09DD8E2C92B1E905C793D8F57A54C3DA25861F10BF4CA613E384", Convert.ToHexString(secret));
        Assert.True(XWing.TryDecapsulate(seed, ciphertext, out byte[] opened));
        Assert.Equal(secret, opened);
    }

    [Fact]
    public void XWing_encapsulation_refuses_invalid_public_keys()
    {
        byte[] key = XWing.PublicKeyOf(new byte[XWing.SeedBytes]);
        Assert.True(XWing.TryEncapsulate(key, new byte[XWing.RandomBytes], out _, out _));
        key.AsSpan(0, 3).Fill(0xFF);   // coefficients are below 3329
        Assert.False(XWing.TryEncapsulate(key, new byte[XWing.RandomBytes], out _, out _));
        key = XWing.PublicKeyOf(new byte[XWing.SeedBytes]);
        key.AsSpan(key.Length - 32).Clear();   // of small order
        Assert.False(XWing.TryEncapsulate(key, new byte[XWing.RandomBytes], out _, out _));
    }
}
