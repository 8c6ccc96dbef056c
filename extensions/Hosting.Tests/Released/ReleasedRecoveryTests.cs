using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Released;

/// <summary>A server of release 2a11380e was restored from a backup, and is updated before its recovery or in the middle of it.</summary>
/// <remarks>The backup has the cards a1 and b1. Ann has saved a2 afterwards, and Bob b2. In the folders of the begun recovery, Ann has returned hers.</remarks>
[Trait("Category", "Long")]
public sealed class ReleasedRecoveryTests : IDisposable
{
    private readonly ReleasedFolders _folders = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folders.Dispose();

    [Theory(Timeout = Hang.Test)]
    [InlineData("restored", RecoveryStatus.None), InlineData("begun", RecoveryStatus.Running)]
    public async Task The_marks_and_receipts_of_a_released_server_bring_its_writes_back_to_a_new_one(string stage, RecoveryStatus atStart)
    {
        await _folders.ExtractAsync("2a11380e");
        Directory.Move(_folders.At($"{stage}/server"), _folders.At("server"));
        await using var app = await _folders.StartServerAsync(AddBoards, (_, _) => Access.Write);
        var sync = new Uri($"{app.Urls.Single()}/sync");
        var board = app.Services.GetRequiredService<IReplicatedMaps<Card>>()["shared"];
        Assert.Equal(atStart, await StatusAsync());

        await using var ann = _folders.Device("ann", $"{stage}/ann", sync);
        await ann.Map<Card>(Board).CountAsync();
        await Eventually.Holds(async () => await KeysAsync() == "a1 a2 b1", "Ann's card is back");
        Assert.Equal(RecoveryStatus.Running, await StatusAsync());

        await ann.Map<Card>(Board).PutAsync("a3", new("a3"));
        await using var bob = _folders.Device("bob", "restored/bob", sync);
        await bob.Map<Card>(Board).CountAsync();
        await Eventually.Holds(async () => await StatusAsync() == RecoveryStatus.Completed, "the recovery has ended");
        await ann.SyncStatesAsync(Board, Cancel).FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, Cancel);
        Assert.Equal("a1 a2 a3 b1 b2", await KeysAsync());
        await app.StopAsync(Cancel);

        async Task<RecoveryStatus> StatusAsync() => (await app.Services.GetRequiredService<HhsStorage>().RecoveryReportAsync()).Status;

        async Task<string> KeysAsync() => string.Join(' ', (await board.ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal));
    }

    internal static void AddBoards(HhsBuilder hhs) =>
        hhs.AddMaps<Card>("boards").Check((Change<Card> change) => change.After?.Title == "bad" ? "This title is bad." : null);

    internal const string Board = "boards/shared";
}
