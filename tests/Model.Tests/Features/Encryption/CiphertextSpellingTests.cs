using System.Text;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>A cheating member can spell a ciphertext oddly. Every release must then agree on whether her entry counts.</summary>
public sealed class CiphertextSpellingTests
{
    [Theory]
    [InlineData(0, "=", true)]
    [InlineData(1, "=", true)]
    [InlineData(3, " =\r\n", true)]
    [InlineData(0, "", false)]
    [InlineData(1, "", false)]
    [InlineData(1, "==", false)]
    [InlineData(1, "=\f", false)]
    public void A_ciphertext_needs_its_padding_but_may_have_spare_bits_and_spaces(int spareBits, string end, bool isRead)
    {
        const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        byte[] seed = new byte[32], json = Encoding.UTF8.GetBytes($$"""{"do":"{{new string('x', 30)}}"}""");
        string author = default(ContentHash).ToString();
        string canonical = ContentCipher.Encrypt(json, seed, default, author, default);
        Assert.Matches("[^=]=$", canonical);

        string text = canonical[..^2] + Alphabet[Alphabet.IndexOf(canonical[^2]) + spareBits] + end;

        Assert.Equal(isRead ? DecryptResult.Decrypted : DecryptResult.Invalid, ContentCipher.Decrypt(text, seed, default, author, default, out _));
    }
}
