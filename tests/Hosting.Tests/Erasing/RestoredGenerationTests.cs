using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>The server is restored from a backup that lacks a deletion or a forgetting, and the operator follows docs/server/erasing.md.</summary>
public sealed class RestoredGenerationTests : IDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();

    public void Dispose()
    {
        _folder.Dispose();
        _backup.Dispose();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task If_a_restored_backup_lacks_an_erasure_the_device_keeps_its_data_until_the_server_erases_again(bool deletes)
    {
        await using (var first = await StartAsync(_folder)) await first.Boards["a"].AddAsync(new("in the backup"));
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));
        await using var lost = await StartAsync(_folder);
        await EraseAsync(lost);
        await lost.Boards["a"].AddAsync(new("lost"));
        await using var ann = await UserDevice.LogInAsync(lost, "ann");
        await ann.SaveAsync("by ann");
        var board = await ann.OpenAsync();
        string[] held = await TitlesAsync(board);
        await ann.LeaveAsync();

        await using var restored = await StartAsync(_backup);
        await ann.ComeBackAsync(restored);
        await ann.WhenAsync(state => state.Trouble?.Contains("restored", StringComparison.Ordinal) == true);
        Assert.Equal(held, await TitlesAsync(board));
        Assert.Equal(["in the backup"], await restored.TitlesAsync());

        await EraseAsync(restored);
        await restored.Boards["a"].AddAsync(new("again"));
        await Eventually.Holds(async () => (await TitlesAsync(board)).Contains("again"), "the device syncs again");
        await ann.SaveAsync("later");
        string[] expected = deletes ? ["again", "later"] : ["again", "by ann", "in the backup", "later"];
        Assert.Equal(expected, await restored.TitlesAsync());
        Assert.Equal(expected, await TitlesAsync(board));

        Task EraseAsync(TeamServer server) => deletes ? server.Boards.DeleteAsync("a") : server.Boards.ForgetHistoryAsync("a");
    }

    private static async Task<string[]> TitlesAsync(IReplicatedMap<Card> board) =>
        [.. (await board.ToDictionaryAsync()).Values.Select(card => card.Title).Order()];

    private static Task<TeamServer> StartAsync(DataFolder folder) =>
        new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);
}
