using System.Security.Cryptography;

namespace Hhs.Groups.Tests.Format;

public sealed class GroupCryptoTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(32, 95)]
    [InlineData(64, 1_000)]
    public void A_page_derives_the_same_keys_as_an_app(int keyBytes, int messageBytes)
    {
        var (random, key, message) = (new Random(1), new byte[keyBytes], new byte[messageBytes]);
        random.NextBytes(key);
        random.NextBytes(message);
        Assert.Equal(HMACSHA256.HashData(key, message), GroupCrypto.HmacByHashes(key, message));
    }
}
