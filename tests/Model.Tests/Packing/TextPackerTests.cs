using System.Text;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Packing;

public class TextPackerTests
{
    private static readonly ContentHash[] Names = [.. Enumerable.Range(0, 500).Select(i => ContentHash.Of(BitConverter.GetBytes(i)))];

    [Fact]
    public void Compressed_entry_payloads_decompress_to_the_same_bytes()
    {
        string signature = Convert.ToBase64String(Enumerable.Range(0, 64).Select(i => (byte)(i * 37)).ToArray());
        string[] texts =
        [
            "{}", "\"\"", "", "{\"a\":\"responsibilities\"}", $"{{\"a\":\"{Names[3]}\",\"b\":[\"{Names[3]}\",\"{Names[400]}\"]}}",
            $"{{\"nonce\":\"abcdEFGH0123+/xy\",\"signature\":\"{signature}\"}}", "[\"\\\"AAAAbbbb1111CCCC\\\"\",\"AAAAbbbb1111CCCC\"]",
            "{\"not canonical\":\"AAAAbbbb1111CCCCAAAAbbbb1111CR==\"}", "\"AAAAbbbb1111CCCC", "bytes \0\u0001\u0002\u0007 that no JSON has \"\u0001", "{\"é\":\"日本語 😀\"}",
            $"{{\"{Names[3]}\":\"\"}}",
        ];
        Assert.Equal(texts, RoundTrip(texts));
    }

    [Fact]
    public void Keystroke_payloads_compress_to_a_few_bytes_each()
    {
        var packer = new TextPacker();
        for (int i = 1; i < 257; i++)
        {
            packer.Add(Encoding.UTF8.GetBytes($"{{\"action\":\"insert\",\"at\":{{\"entry\":\"{Names[i - 1]}\",\"offset\":0,\"side\":\"right\"}},\"text\":\"{(char)('a' + (i * 7 % 26))}\"}}"));
            packer.RegisterHash(Names[i]);
        }
        Assert.InRange(packer.ToArray().Length, 100, 256 * 5);
    }

    [Fact]
    public void Payload_compression_replaces_a_hash_known_to_both_peers_with_a_short_reference()
    {
        string text = $"{{\"a\":\"{Names[30]}\",\"b\":\"{Names[7]}\",\"c\":\"{Names[30]}\",\"d\":\"{Names[400]}\"}}";
        var packer = new TextPacker { FindEarlier = hash => Array.IndexOf(Names, hash, 0, 100) };
        packer.RegisterHash(Names[200]);
        packer.Add(Encoding.UTF8.GetBytes(text));
        byte[] packed = packer.ToArray();
        Assert.InRange(packed.Length, ContentHash.SizeBytes, 3 * ContentHash.SizeBytes);
        Assert.True(TextUnpacker.TryOpen(packed, 1000, out var unpacker, out _));
        unpacker.FindEarlier = number => Names[number];
        unpacker.RegisterHash(Names[200]);
        Assert.True(unpacker.TryReadNext(out var json, out _));
        Assert.Equal(text, Encoding.UTF8.GetString(json.Span));

        Assert.True(TextUnpacker.TryOpen(packed, 1000, out unpacker, out _));
        unpacker.FindEarlier = _ => null;
        Assert.False(unpacker.TryReadNext(out _, out _));
    }

    [Fact]
    public void Corrupted_compressed_payloads_are_refused_or_decompress_within_the_size_limit()
    {
        var random = new Random(1);
        byte[] packed = Pack([.. Enumerable.Range(0, 40).Select(i => $"{{\"entry\":\"{Names[i / 2]}\",\"n\":\"Ab0{i:D13}\"}}")]);
        int refused = 0;
        for (int run = 0; run < 5_000; run++)
        {
            byte[] altered = [.. packed];
            for (int n = random.Next(1, 4); n > 0; n--) altered[random.Next(altered.Length)] = (byte)random.Next(256);
            if (random.Next(4) == 0) altered = altered[..random.Next(altered.Length)];
            if (!TextUnpacker.TryOpen(altered, 10_000, out var texts, out var why))
            {
                Assert.True(why.Code is RejectCode.Malformed or RejectCode.OverLimit);
                refused++;
                continue;
            }
            long bytes = 0;
            while (texts.TryReadNext(out var json, out _)) bytes += json.Length;
            Assert.InRange(bytes, 0, 10_000);
        }
        Assert.InRange(refused, 100, 5_000);
    }

    [Fact]
    public void Payload_decompression_refuses_data_that_would_expand_beyond_the_size_limit()
    {
        byte[] packed = Pack([new string('a', 1_000_000)]);
        Assert.InRange(packed.Length, 1, 2_000);
        Assert.False(TextUnpacker.TryOpen(packed, 400_000, out _, out var why));
        Assert.Equal(RejectCode.OverLimit, why.Code);

        // Mentions of one name are short, and grow when they are unpacked.
        byte[] mentions = Pack([string.Concat(Enumerable.Repeat($"\"{Names[0]}\"", 10_000))]);
        Assert.True(TextUnpacker.TryOpen(mentions, 100_000, out var texts, out _));
        Assert.False(texts.TryReadNext(out _, out why));
        Assert.Equal(RejectCode.OverLimit, why.Code);
    }

    private static byte[] Pack(string[] texts)
    {
        var packer = new TextPacker();
        for (int i = 0; i < texts.Length; i++)
        {
            packer.Add(Encoding.UTF8.GetBytes(texts[i]));
            packer.RegisterHash(Names[i]);
        }
        return packer.ToArray();
    }

    private static List<string> RoundTrip(string[] texts)
    {
        Assert.True(TextUnpacker.TryOpen(Pack(texts), texts.Sum(Encoding.UTF8.GetByteCount), out var unpacker, out _));
        Assert.Equal(texts.Length, unpacker.Count);
        var read = new List<string>();
        while (unpacker.TryReadNext(out var json, out _))
        {
            unpacker.RegisterHash(Names[read.Count]);
            read.Add(Encoding.UTF8.GetString(json.Span));
        }
        return read;
    }
}
