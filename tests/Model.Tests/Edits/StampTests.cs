using System.Text;

namespace Hhs.Model.Tests.Types;

public sealed class StampTests
{
    [Fact]
    public void The_time_and_author_stamps_of_writes_are_serialized_and_parsed_as_in_the_test_vectors()
    {
        var vectors = Vector.File("stamps.json");
        foreach (var one in vectors.GetProperty("written").EnumerateArray())
        {
            string? prefix = one.TryGetProperty("prefix", out var given) ? given.GetString() : null;
            var stamp = new Stamp(one.GetProperty("time").GetInt64(), one.Text("mark"), Stamp.NormalizeName(one.Text("name"))) { Prefix = prefix };
            Assert.Equal(one.Text("nonce"), stamp.ToNonce());
            Assert.Equal(stamp with { Name = one.Text("readName") }, Stamp.Read(one.Text("nonce")));
        }
        foreach (var one in vectors.GetProperty("read").EnumerateArray())
            Assert.Equal(new(one.GetProperty("time").GetInt64(), "AAECAwQF", one.Text("name")), Stamp.Read(one.Text("nonce")));
        Assert.All(vectors.Texts("noStamps"), nonce => Assert.Null(Stamp.Read(nonce)));
    }

    [Fact]
    public void A_time_outside_the_range_of_a_write_timestamp_is_serialized_as_zero() =>
        Assert.All([-1, 1L << 48], time => Assert.Equal("AAAAAAAAAAECAwQF~", new Stamp(time, "AAECAwQF", null).ToNonce()));

    [Fact]
    public void Any_author_name_is_normalized_to_safe_text_that_round_trips_through_the_author_stamp_of_a_write()
    {
        const string Units = "a ~\n\u001b\u0085\u0301\u200d\u202e\ud83d\ude00\"\\";
        var random = new Random(1);
        for (int i = 0; i < 2_000; i++)
        {
            string? name = Stamp.NormalizeName(new(random.GetItems<char>(Units, random.Next(120))));
            Assert.Equal(name, Stamp.Read(new Stamp(1, "AAECAwQF", name).ToNonce())!.Value.Name);
            Assert.DoesNotContain(name ?? "", unit => char.IsControl(unit) || unit == '\u202e');
            Assert.Equal(name ?? "", Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name ?? "")));
        }
    }

    [Fact]
    public void Time_and_author_stamps_of_keystrokes_compress_to_at_most_half_the_size_of_random_nonces_and_round_trip()
    {
        var random = new Random(1);
        long time = 1_800_007_200_000;
        string mark = Random(6);
        string[] stamps = [.. Enumerable.Range(0, 256).Select(_ => new Stamp(time += random.Next(60, 400), mark, "Ann Lee").ToNonce())];
        Assert.InRange(PackedBytes(stamps), 0, PackedBytes([.. stamps.Select(_ => Random(12))]) / 2);

        string Random(int count)
        {
            byte[] bytes = new byte[count];
            random.NextBytes(bytes);
            return Convert.ToBase64String(bytes);
        }
    }

    private static int PackedBytes(string[] nonces)
    {
        byte[][] texts = [.. nonces.Select(nonce => Encoding.UTF8.GetBytes($$"""{"action":"insert","nonce":"{{nonce}}","text":"x"}"""))];
        var packer = new TextPacker();
        foreach (byte[] text in texts) packer.Add(text);
        byte[] packed = packer.ToArray();
        Assert.True(TextUnpacker.TryOpen(packed, 1 << 20, out var unpacker, out _));
        foreach (byte[] text in texts) Assert.Equal(text, unpacker.TryReadNext(out var json, out _) ? json.ToArray() : null);
        return packed.Length;
    }
}
