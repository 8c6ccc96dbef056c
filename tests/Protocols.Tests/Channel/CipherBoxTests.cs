using FsCheck;
using FsCheck.Fluent;
using Hhs.Model;

namespace Hhs.Protocols.Tests.Channel;

/// <summary>The system's cipher, and what stands in for it on systems without one.</summary>
public class CipherBoxTests
{
    private static CipherBox[] Both(byte[] key) => [new CipherBox.SystemCipher(key), new CipherBox.BouncyCastleCipher(key)];

    [Fact]
    public void The_system_and_BouncyCastle_ciphers_match_the_test_vectors()
    {
        var aead = ProtocolVectors.Crypto.GetProperty("aead");
        foreach (var cipher in Both(aead.Hex("keyHex")))
        {
            foreach (var v in aead.GetProperty("sequence").EnumerateArray())
            {
                var nonce = new byte[12];
                BitConverter.TryWriteBytes(nonce.AsSpan(4), v.GetProperty("counter").GetUInt64());
                byte[] message = System.Text.Encoding.UTF8.GetBytes(v.Text("plaintextUtf8")), box = new byte[message.Length + CipherBox.Overhead], opened = new byte[message.Length];
                cipher.Seal(nonce, message, box);
                Assert.Equal(v.Hex("ciphertextWithTagHex"), box);
                Assert.True(cipher.TryOpen(nonce, box, opened));
                Assert.Equal(message, opened);
            }
        }
    }

    [Fact]
    public void The_system_and_BouncyCastle_ciphers_give_the_same_ciphertext_and_refuse_tampering() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), seed =>
    {
        var random = new Random(seed);
        byte[] key = new byte[32], nonce = new byte[12], message = new byte[random.Next(random.Next(5000))];
        foreach (byte[] bytes in new[] { key, nonce, message }) random.NextBytes(bytes);
        var boxes = Both(key).Select(cipher =>
        {
            var box = new byte[message.Length + CipherBox.Overhead];
            message.CopyTo(box, 0);
            cipher.Seal(nonce, box.AsSpan(0, message.Length), box);   // in the memory it lies in
            return box;
        }).ToArray();
        Assert.Equal(boxes[0], boxes[1]);
        foreach (var cipher in Both(key))
        {
            byte[] box = [.. boxes[0]], changed = [.. box], opened = [.. message];
            Assert.True(cipher.TryOpen(nonce, box, box.AsSpan(0, message.Length)));
            Assert.Equal(message, box[..message.Length]);
            changed[random.Next(changed.Length)] ^= (byte)(1 << random.Next(8));
            Assert.False(cipher.TryOpen(nonce, changed, opened));
            Assert.All(opened, b => Assert.Equal(0, b));
        }
    }).QuickCheckThrowOnFailure();
}
