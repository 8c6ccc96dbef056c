using System.Buffers.Binary;
using System.Text;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Random ciphertexts of a private object's entries. Many have unusual or invalid JSON, padding or Base64.</summary>
internal static class OddContents
{
    private static readonly string[] Texts =
    [
        """{"do":{"a":"#"}}""", """{"do":{"a":[1,2.5,true],"b":{"c":"é\"#"}}}""", """{"do":{"b":1,"a":"#"}}""", """{"do":{"a":1.0,"b":"\u0041\n#"}}""",
        """{"do":{"a":"#"},"do":{"a":2}}""", """{"do":{"a":"#"},"on":{}}""", """{"do": {"a":"#"}}""", """{"do":{"a":"#"}} """, """{"do":{"a":"#"}]""",
        """{"do":{"a":"#","a":1}}""", """{"do":{"a":[0,1,2,3,4,5,6,7,8,9,10,"#"]}}""", """{"do":"#"}""", """{"moved":"#"}""", """["#"]""", "",
    ];

    public static byte[] KeyOf(byte[] seed, ContentHash objectId, ContentHash author, ContentHash salt) =>
        KeyDerivation.Derive(Keyring.KeyOf(seed), "entry", objectId.ToBytes(), author.ToBytes(), salt.ToBytes());

    /// <summary>Returns a plaintext, and its ciphertext in canonical Base64.</summary>
    public static (byte[] Plain, string Text) Next(Random random, byte[] key)
    {
        byte[] json = Encoding.UTF8.GetBytes(Texts[random.Next(Texts.Length)].Replace("#", new string('x', random.Next(100))));
        var plain = new byte[ContentCipher.PaddedLength(json.Length + 5)];
        plain[0] = 1;
        BinaryPrimitives.WriteInt32BigEndian(plain.AsSpan(1), json.Length);
        json.CopyTo(plain, 5);
        switch (random.Next(10))
        {
            case 0: plain[random.Next(5)] = (byte)random.Next(256); break;
            case 1: plain[random.Next(plain.Length)] = (byte)random.Next(256); break;
            case 2: Array.Resize(ref plain, random.Next(plain.Length + 40)); break;
        }
        var box = new byte[plain.Length + CipherBox.Overhead];
        using var cipher = CipherBox.Create(key);
        cipher.Seal(new byte[12], plain, box);
        return (plain, Convert.ToBase64String(box));
    }

    /// <summary>Returns the same text in about half of the calls, and otherwise another spelling or a damaged text.</summary>
    public static string Respell(Random random, string base64)
    {
        int at = random.Next(base64.Length), last = base64.TrimEnd('=').Length - 1;
        char odd = " \n\t=-_\"\\éA\0"[random.Next(11)];
        return random.Next(16) switch
        {
            0 => base64.Insert(at, new string(odd, random.Next(1, 5))),
            1 => base64.Insert(at, "    "),
            2 => base64.Remove(at, 1).Insert(at, $"{odd}"),
            3 => base64.Replace("=", random.Next(2) == 0 ? "" : $"{odd}"),
            4 => base64 + new string(odd, 4),
            5 => base64.Remove(last, 1).Insert(last, $"{(char)(base64[last] + 1)}"),
            6 => base64.Replace('+', '-').Replace('/', '_'),
            7 => base64[..(at + 1)],
            _ => base64,
        };
    }
}
