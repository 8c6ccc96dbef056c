using System.Text;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Attachments;

public sealed class PhotoMetadataTests
{
    // Little-endian, with the orientation 6 and a pointer to the GPS block.
    private static readonly byte[] Exif = [.. Hex("49492a0008000000 0200 120103000100000006000000 258804000100000026000000 00000000"), .. "safe house"u8];
    private static readonly byte[] Turned = Hex("4d4d002a00000008 0001 011200030000000100060000 00000000");
    private static readonly byte[] Colours = Segment(0xE2, [.. "ICC_PROFILE\0"u8, 1, 1, 0xFF, 0xD9]);
    private static readonly byte[] Frame = Segment(0xC2, Hex("08 0001 0001 01 011100"));
    private static readonly byte[] Scan = [.. Segment(0xDA, Hex("01 0100 003f00")), .. Hex("12ff0034ffd056")];

    private static readonly byte[] Jpeg =
    [
        0xFF, 0xD8, .. Segment(0xE1, [.. "Exif\0\0"u8, .. Exif]), .. Segment(0xE1, [.. "http://ns.adobe.com/xap/1.0/\0safe house"u8]), .. Colours,
        .. Segment(0xE2, [.. "MPF\0"u8]), .. Segment(0xED, [.. "Photoshop 3.0\0safe house"u8]), .. Frame, .. Scan,
        .. Segment(0xFE, [.. "safe house"u8]), .. Scan, 0xFF, 0xD9, 0xFF, 0xD8, .. Segment(0xE1, [.. "Exif\0\0"u8, .. Exif]), 0xFF, 0xD9, .. "ftypmp42 safe house"u8,
    ];

    private static readonly byte[] PlainJpeg =
        [0xFF, 0xD8, .. Segment(0xE1, [.. "Exif\0\0"u8, .. Turned]), .. Colours, .. Frame, .. Scan, .. Scan, 0xFF, 0xD9];

    private static readonly byte[] PngStart = [.. Hex("89504e470d0a1a0a"), .. PngChunk("IHDR", new byte[13]), .. PngChunk("iCCP", [1])];
    private static readonly byte[] PngEnd = [.. PngChunk("IDAT", [2]), .. PngChunk("IEND", [])];
    private static readonly byte[] Png = [.. PngStart, .. PngChunk("eXIf", Exif), .. PngChunk("iTXt", [.. "safe house"u8]), .. PngEnd, .. "safe house"u8];
    private static readonly byte[] Webp = [.. WebpOf(0x2C, WebpChunk("EXIF", Exif), WebpChunk("XMP ", [.. "safe house!"u8])), .. "safe house"u8];

    [Fact(Timeout = Hang.Test)]
    public async Task An_added_JPEG_keeps_only_its_picture_its_colours_and_its_orientation()
    {
        await using var node = await HhsNode.StartAsync(new());
        Assert.Equal(PlainJpeg, await node.ReadAsync(await node.Attachments.AddAsync(new MemoryStream([7, .. Jpeg]) { Position = 1 }, "any name")));
        Assert.Equal(Jpeg, await node.ReadAsync(await node.Attachments.AddWithMetadataAsync(new MemoryStream(Jpeg), "fern.jpg")));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_end_of_a_JPEG_is_found_at_the_edge_of_the_buffer(int shift)
    {
        byte[] picture = [0xFF, 0xD8, .. Frame, .. Scan];
        foreach (int edge in (int[])[128, 127 + (64 << 10)])
        {
            byte[] plain = [.. picture, .. new byte[edge - picture.Length - 1 + shift], 0xFF, 0xD9];
            Assert.Equal(plain, await CleanAsync([.. plain, .. "safe house"u8]));
        }
    }

    [Fact]
    public async Task A_PNG_keeps_only_its_picture_its_colours_and_its_orientation()
    {
        byte[] plain = [.. PngStart, .. PngChunk("eXIf", Turned)[..^4], .. Hex("d6674b69"), .. PngEnd];
        Assert.Equal(plain, await CleanAsync(Png));
    }

    [Fact]
    public async Task A_WebP_file_keeps_only_its_picture_its_colours_and_its_orientation()
    {
        Assert.Equal(WebpOf(0x28, WebpChunk("EXIF", Turned)), await CleanAsync(Webp));
        Assert.Equal(WebpOf(0x20), await CleanAsync(WebpOf(0x28, WebpChunk("EXIF", [.. "safe house"u8]))));
    }

    [Theory]
    [InlineData("heic")]
    [InlineData("avif")]
    public async Task A_HEIC_or_AVIF_file_loses_its_location_and_its_video_and_its_picture_stays_in_place(string format)
    {
        byte[] photo = Sample(format), gpsTag = Hex("88250004");
        byte[] cleaned = await CleanAsync([.. photo, 0, 0, 0, 18, .. "mpvdsafe house"u8]);

        int exifAt = photo.AsSpan().IndexOf("MM\0*"u8);
        Assert.Equal(photo.Length, cleaned.Length);
        Assert.Equal(photo[..photo.AsSpan().IndexOf("mdat"u8)], cleaned[..photo.AsSpan().IndexOf("mdat"u8)]);
        Assert.True(cleaned.AsSpan(exifAt).StartsWith(ExifOrientation.BlockOf(1)));
        Assert.All((byte[][])[gpsTag, [.. "GPSLatitude"u8]], secret => Assert.Equal((true, false), (Has(photo, secret), Has(cleaned, secret))));

        static bool Has(byte[] file, byte[] part) => file.AsSpan().IndexOf(part) >= 0;
    }

    [Fact]
    public async Task A_file_that_only_begins_like_a_photo_stays_unchanged()
    {
        foreach (string start in (string[])["", "ffd8ffe0", "89504e470d0a1a0a", "00000010 6674797068656963"])
        {
            byte[] file = [.. Hex(start), .. SampleFiles.Bytes(300_000)];
            Assert.Equal(file, await CleanAsync(file));
        }
    }

    [Fact]
    public async Task A_photo_that_is_cut_off_anywhere_tells_no_place()
    {
        foreach (byte[] photo in Photos)
        {
            for (int length = 0; length < photo.Length; length++)
            {
                string cleaned = Encoding.Latin1.GetString(await CleanOrRefuseAsync(photo[..length]));
                Assert.False(cleaned.Contains("safe", StringComparison.Ordinal) || cleaned.Contains("GPS", StringComparison.Ordinal), $"{length}: {cleaned}");
            }
        }
    }

    [Fact]
    public async Task A_photo_with_any_damaged_byte_is_cleaned_or_refused_and_hardly_grows()
    {
        var cases = from photo in Photos from at in Enumerable.Range(0, photo.Length) from value in Hex("00017fff") select (photo, at, value);
        foreach (var (photo, at, value) in cases)
        {
            byte[] damaged = [.. photo[..at], value, .. photo[(at + 1)..]];
            Assert.InRange((await CleanOrRefuseAsync(damaged)).Length, 0, photo.Length + Turned.Length);
        }
    }

    [Fact]
    public async Task A_file_of_countless_segments_is_refused()
    {
        byte[] file = [0xFF, 0xD8, .. Frame, .. Enumerable.Repeat(Segment(0xFE, []), 100_000).SelectMany(segment => segment)];
        Assert.Contains("damaged photo", (await Assert.ThrowsAsync<HhsException>(() => CleanAsync(file))).Message, StringComparison.Ordinal);
    }

    private static byte[][] Photos => [Jpeg, Png, Webp, Sample("heic"), Sample("avif")];

    private static async Task<byte[]> CleanAsync(byte[] file)
    {
        var (cleaned, copy) = (await PhotoMetadata.RemoveAsync(new MemoryStream(file), "photo", default), new MemoryStream());
        await cleaned.CopyToAsync(copy);
        Assert.Equal(cleaned.Length, copy.Length);
        return copy.ToArray();
    }

    private static async Task<byte[]> CleanOrRefuseAsync(byte[] file)
    {
        try
        {
            return await CleanAsync(file);
        }
        catch (HhsException)
        {
            return [];
        }
    }

    private static byte[] Sample(string format) => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Photos", $"position.{format}"));

    private static byte[] Hex(string digits) => Convert.FromHexString(digits.Replace(" ", "", StringComparison.Ordinal));

    private static byte[] Segment(byte marker, byte[] data) => [0xFF, marker, 0, (byte)(data.Length + 2), .. data];

    private static byte[] PngChunk(string type, byte[] data) => [0, 0, 0, (byte)data.Length, .. Encoding.ASCII.GetBytes(type), .. data, 0, 0, 0, 0];

    private static byte[] WebpChunk(string type, byte[] data) =>
        [.. Encoding.ASCII.GetBytes(type), (byte)data.Length, 0, 0, 0, .. data, .. new byte[data.Length % 2]];

    private static byte[] WebpOf(byte flags, params byte[][] metadata) => WebpChunk("RIFF",
        [.. "WEBP"u8, .. WebpChunk("VP8X", [flags, .. new byte[9]]), .. WebpChunk("ICCP", [1]), .. WebpChunk("VP8L", [2]), .. metadata.SelectMany(c => c)]);
}
