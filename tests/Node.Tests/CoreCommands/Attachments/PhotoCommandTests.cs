using Hhs.Node.Tests.Groups;

namespace Hhs.Node.Tests.Commands;

public sealed class PhotoCommandTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_photo_loses_its_location_unless_the_command_keeps_its_metadata(bool keeps)
    {
        using DataFolder ann = new(), saved = new();
        string photo = Path.Combine(ann.Path, "fern.jpg");
        byte[] bytes = [0xFF, 0xD8, 0xFF, 0xE1, 0, 33, .. "http://ns.adobe.com/GPSLatitude"u8, 0xFF, 0xD9];
        await File.WriteAllBytesAsync(photo, bytes, TestContext.Current.CancellationToken);
        string[] option = keeps ? ["--keep-metadata"] : [];
        await ann.SaysAsync(0, "create", "map", "plants");
        await ann.SaysAsync(0, ["set", "plants", "fern", "photo", .. option, "--file", photo]);
        await ann.SaysAsync(0, "fetch", "plants", "--all", "--to", saved.Path);

        string contents = await File.ReadAllTextAsync(Path.Combine(saved.Path, "fern.jpg"), TestContext.Current.CancellationToken);
        Assert.Equal(keeps, contents.Contains("GPSLatitude", StringComparison.Ordinal));
    }
}
