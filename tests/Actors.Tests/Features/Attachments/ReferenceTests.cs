using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Attachments;

public sealed partial class ReferenceTests
{
    private static readonly Attachment Small = Named("small.jpg");
    private static readonly Attachment Photo = Attachment.Create(ContentHash.Of([2]), ContentHash.Of([3]).ToBytes(), "fern.jpg", 2_483_120, "image/jpeg", Small);

    private sealed record Plant(string Name, Attachment? Photo = null, List<Attachment>? More = null);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseUpper), JsonSerializable(typeof(Plant))]
    private sealed partial class AppJson : JsonSerializerContext;

    [Fact]
    public void An_attachment_reference_has_the_same_JSON_under_every_naming_policy_and_keeps_unknown_fields()
    {
        Assert.True(Attachment.TryRead(Photo.ToLiteral().With("width", 640), out var later));
        foreach (var options in (JsonSerializerOptions[])[JsonSerializerOptions.Default, JsonSerializerOptions.Web, AppJson.Default.Options])
        {
            string json = JsonSerializer.Serialize(new Plant("Fern", later), options);
            Assert.Contains(later.ToLiteral().ToString(), json, StringComparison.Ordinal);
            Assert.Equal(new("Fern", later), JsonSerializer.Deserialize<Plant>(json, options));
        }
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Attachment>("""{"name":"fern.jpg"}"""));
    }

    [Fact]
    public void ToString_of_an_attachment_omits_the_encryption_key() =>
        Assert.Contains("Photo = fern.jpg (2,483,120 bytes),", new Plant("Fern", Photo).ToString(), StringComparison.Ordinal);

    [Fact]
    public void JSON_with_a_missing_or_invalid_required_field_is_not_an_attachment_reference()
    {
        var map = Photo.ToLiteral();
        (string Field, Literal Value)[] wrong =
        [
            ("attachment", "fern"), ("key", "AAAA"), ("key", 1), ("name", ""), ("name", new string('x', 256)),
            ("size", -1), ("size", 1.5), ("size", "1"), ("size", (1L << 30) + 1),
        ];
        Assert.All(wrong, one => Assert.False(Attachment.TryRead(map.With(one.Field, one.Value), out _) || Attachment.TryRead(map.Without(one.Field), out _)));
        Assert.True(Attachment.TryRead(map.With("type", new string('x', 128)).With("preview", 1).With("size", 1L << 30), out var plain));
        Assert.Equal((null, null), (plain.Type, plain.Preview));
    }

    [Fact]
    public void Attachment_references_and_their_previews_are_found_at_any_depth_of_a_value()
    {
        var value = Literal.Map.Of(("a", new Literal.Array(1, Literal.Map.Of(("b", Photo.ToLiteral())))), ("attachment", "none"));
        Assert.Equal([Photo, Small], Attachment.FindIn(value));
        Assert.True(Hhs.Replicas.ReferenceMarkers.MayContainReference(JsonText.Write(Photo.ToLiteral())));
        Assert.Empty(Attachment.FindIn(Photo.ToLiteral().ToString()));
    }

    [Theory]
    [InlineData("Grüße 🌿.jpg", "Grüße 🌿.jpg"), InlineData("../.bashrc", "bashrc"), InlineData(@"..\..\a.txt", "a.txt"), InlineData("..", "attachment")]
    [InlineData("a/", "attachment"), InlineData("CON", "_CON"), InlineData("lpt1 .tar.gz", "_lpt1 .tar.gz"), InlineData("console.log", "console.log")]
    [InlineData("photo\u202egpj.exe", "photogpj.exe"), InlineData("a\u001b[2J\n.txt", "a_[2J_.txt"), InlineData("C:a.txt:b. ", "C_a.txt_b")]
    [InlineData("-rf", "rf")]
    public void SafeName_removes_paths_control_characters_and_reserved_names_from_a_file_name(string name, string safe) =>
        Assert.Equal(safe, Named(name).SafeName);

    [Fact]
    public void SafeName_shortens_a_long_file_name_and_keeps_its_extension()
    {
        string safe = Named(string.Concat(Enumerable.Repeat("🌿", 125)) + ".jpg").SafeName;
        Assert.EndsWith("🌿.jpg", safe, StringComparison.Ordinal);
        Assert.Equal(240, Encoding.UTF8.GetByteCount(safe));
    }

    [Theory]
    [InlineData("image/jpeg", "image/jpeg"), InlineData("IMAGE/PNG", "image/png"), InlineData("audio/webm; codecs=opus", "audio/webm")]
    [InlineData("text/html", null), InlineData("image/svg+xml", null), InlineData("video/x+xml", null), InlineData("video/mp4,text/html", null)]
    [InlineData("audio/a\r\nb", null), InlineData("audio/", null), InlineData("application/pdf", null), InlineData(null, null)]
    public void SafeType_keeps_only_image_audio_and_video_media_types(string? type, string? safe) =>
        Assert.Equal(safe ?? "application/octet-stream", Named("a", type).SafeType);

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_is_accepted_as_a_property_of_an_item_but_refused_as_a_whole_item()
    {
        await using var node = await HhsNode.StartAsync(new());
        var plants = await node.MapAsync<Plant>("plants");
        await plants.PutAsync("fern", new("Fern", Small, [Photo]));
        await plants.UpdateAsync("fern", fern => fern with { Photo = Photo });
        Assert.Equal((Photo, Photo), ((await plants.GetAsync("fern"))!.Photo, (await plants.GetAsync("fern"))!.More![0]));
        var (map, list) = (await node.MapAsync<Attachment>("map"), await node.ListAsync<Attachment>("list"));
        var space = await node.Objects.CreateAsync<SpaceHandle>();
        var member = await space.AddMapAsync<Attachment>("map");
        foreach (var write in (Func<Task>[])[() => map.PutAsync("a", Photo), () => list.AddAsync(Photo), () => space.TransactAsync(tx => tx.Put(member, "a", Photo))])
            Assert.Contains("make it a property", (await Assert.ThrowsAnyAsync<HhsException>(write)).Message, StringComparison.Ordinal);
    }

    private static Attachment Named(string name, string? type = null) =>
        Attachment.Create(ContentHash.Of([1]), new byte[32], name, size: 1, type, preview: null);
}
