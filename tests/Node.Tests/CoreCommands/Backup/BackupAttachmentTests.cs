using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Files;

/// <summary><c>hhs backup</c> of a store that has not all of its attachments.</summary>
public sealed class BackupAttachmentTests : IDisposable
{
    private readonly DataFolder _laptop = new(), _copies = new();

    private string Copy => Path.Combine(_copies.Path, "copy.db");

    public void Dispose()
    {
        _laptop.Dispose();
        _copies.Dispose();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_backup_of_a_store_that_an_app_has_open_fails_for_missing_attachments_only_while_a_value_refers_to_them(bool isPrivate)
    {
        await using var app = await HhsNode.StartAsync(new() { DataDirectory = _laptop.Path });
        var album = isPrivate ? await app.Objects.CreateAsync<RecordHandle>(isPrivate: true) : await app.Objects.CreateAsync<RecordHandle>();
        await album.SetAsync("photo", (await app.Attachments.AddAsync(new MemoryStream(new byte[70_000]), "fern.jpg")).ToLiteral());
        await album.SetAsync("film", await ElsewhereAsync());
        await Fails(_laptop, 6, "the backup lacks 1 attachment, wholly or in part", "backup", Copy);
        Assert.Equal([Copy], Directory.GetFiles(_copies.Path));

        File.Delete(Copy);
        Assert.Contains("the backup lacks 1 attachment", await WarningsAsync("--accept-loss"), StringComparison.Ordinal);

        File.Delete(Copy);
        await album.RemoveAsync("film");
        Assert.DoesNotContain("attachment", await WarningsAsync(), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_backup_without_the_identity_file_succeeds_and_warns_that_it_may_lack_attachments_of_encrypted_objects()
    {
        await Do(_laptop, "create", "log", "album", "--private");
        await Do(_laptop, "add", "album", "--file", _laptop.Write("fern.jpg", "green"));
        File.Delete(Path.Combine(_laptop.Path, IdentityFile.Name));
        Assert.Contains("may lack attachments of private objects", await WarningsAsync(), StringComparison.Ordinal);
    }

    private async Task<string> WarningsAsync(params string[] options)
    {
        var outcome = await _laptop.HhsAsync(["backup", Copy, .. options]);
        Assert.Equal(0, outcome.Code);
        return outcome.Errors;
    }

    private static async Task<Literal> ElsewhereAsync()
    {
        await using var phone = await HhsNode.StartAsync(new());
        return (await phone.Attachments.AddAsync(new MemoryStream([1]), "film.mp4")).ToLiteral();
    }
}
