using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A server is restored from a backup, and its check would now refuse the writes that it had accepted after that backup.</summary>
public sealed class CheckRestoreTests : IDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();
    private readonly MemoryJournal _ofAnn = new(), _ofVic = new();

    public void Dispose()
    {
        _folder.Dispose();
        _backup.Dispose();
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("ann", true), InlineData("vic", true), InlineData("vic", false)]
    public async Task Any_device_can_bring_saved_writes_back_to_a_restored_server_and_only_unsaved_writes_are_checked(string first, bool isBoardInBackup)
    {
        await BackUpAsync(isBoardInBackup);
        await using (var lost = await StartAsync(_folder, refusal: null))
        {
            await using var writer = await UserDevice.LogInAsync(lost, "ann", _ofAnn);
            await using var eve = await UserDevice.LogInAsync(lost, "eve");
            await eve.SaveAsync("by eve");
            await eve.Peer.Login.SignOutAsync(lose: false);
            await writer.SeesAsync("by eve");
            var board = await writer.OpenAsync();
            await Task.WhenAll(Enumerable.Range(0, 50).Select(number => board.PutAsync("by ann", new($"draft {number}"))));
            await writer.SaveAsync("by ann");
            await using var reader = await UserDevice.LogInAsync(lost, "vic", _ofVic);
            await reader.SeesAsync("by ann");
            await writer.LeaveAsync();
            await board.PutAsync("unsaved", new("unsaved"));
        }

        await using var server = await StartAsync(_backup, "Frozen.");
        await using (await UserDevice.LogInAsync(server, first, first == "ann" ? _ofAnn : _ofVic))
            await Eventually.Holds(async () => await server.TitlesAsync() is ["by ann", "by eve"], "the accepted writes are back");
        await server.EndRecoveryAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann", _ofAnn);
        var refused = Assert.Single((await ann.SavedAsync()).Refused);
        Assert.Equal(("unsaved", "Frozen."), (refused.Key, refused.Reason));
        Assert.Equal(["by ann", "by eve"], await ann.TitlesAsync());
        Assert.Equal(["by ann", "by eve"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restored_server_takes_back_saved_writes_whose_key_was_retired_after_the_backup()
    {
        await BackUpAsync(hasBoard: true);
        await using (var lost = await StartAsync(_folder, refusal: null))
        {
            await using var writer = await UserDevice.LogInAsync(lost, "ann", _ofAnn);
            await writer.SaveAsync("first key");
            await lost.GiveAsync("ann", Access.Read);
            await writer.WhenAsync(state => state.Access == Access.Read);
            await lost.GiveAsync("ann", Access.Write);
            await writer.WhenAsync(state => state.Access == Access.Write);
            await writer.SaveAsync("second key");
        }

        await using var server = await StartAsync(_backup, "Frozen.");
        await using var ann = await UserDevice.LogInAsync(server, "ann", _ofAnn);
        await Eventually.Holds(async () => (await server.TitlesAsync()).Contains("second key"), "the newest write is back");
        Assert.Equal(["first key", "second key"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restored_server_gets_a_list_that_its_backup_lacks_back_in_the_right_order()
    {
        await BackUpAsync(hasBoard: false);
        await using (var lost = await StartAsync(_folder, refusal: null))
        {
            await using var writer = await UserDevice.LogInAsync(lost, "ann", _ofAnn);
            var list = await writer.ListAsync<int>("steps/a");
            foreach (int step in new[] { 4, 3, 2, 1 }) await list.InsertAsync(0, step);
            await writer.SavedAsync("steps/a");
        }

        await using var server = await StartAsync(_backup, "Frozen.");
        await using var ann = await UserDevice.LogInAsync(server, "ann", _ofAnn);
        var steps = server.Services.GetRequiredService<IReplicatedLists<int>>()["a"];
        await Eventually.Holds(async () => await steps.Items.CountAsync() == 4, "the items are back");
        Assert.Empty((await ann.SavedAsync("steps/a")).Refused);
        Assert.Equal([1, 2, 3, 4], (await steps.ToListAsync()).Select(step => step.Item));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_forged_proof_of_earlier_acceptance_does_not_get_a_write_past_the_server_check()
    {
        await using var server = await StartAsync(_folder, "Frozen.");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var board = await ann.OpenAsync();
        await ann.LeaveAsync();
        await board.AddAsync(new("unsaved"));
        var unsaved = await (await ann.Peer.FollowAsync(ann.IdOf("boards/a"))).LogAsync().LastAsync();
        LoginMessage? forged = null;
        ann.Outgoing = message => message is LoginMessage.Receipt receipt ? forged = receipt with { Heads = Position.Of(unsaved.Hash) } : message;

        await ann.ComeBackAsync(server);
        Assert.Single((await ann.SavedAsync()).Refused);
        Assert.NotNull(forged);
        Assert.Empty(await server.TitlesAsync());
    }

    private static Task<TeamServer> StartAsync(DataFolder folder, string? refusal) => new TeamServer
    {
        Collections = hhs => hhs.AddMaps<Card>("boards").Check(() => refusal).AddLists<int>("steps").Check(() => refusal),
        Rights = { [("ann", "steps/a")] = Access.Write },
    }.StartAsync(folder);

    private async Task BackUpAsync(bool hasBoard)
    {
        await using (var server = await StartAsync(_folder, refusal: null))
        {
            await using var ann = await UserDevice.LogInAsync(server, "ann", _ofAnn);
            if (hasBoard) await ann.OpenAsync();
        }
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));
    }
}
