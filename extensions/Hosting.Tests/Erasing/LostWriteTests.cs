using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Recovery;
using Hhs.Login;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>A restored server erases data or ends a right before it has noticed the restore. A device then has the last copy of saved writes.</summary>
public sealed class LostWriteTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task After_a_forgetting_a_device_replays_its_own_lost_writes_and_the_report_lists_the_others(bool hasNewerGeneration)
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var ann = await server.LogInAsync("ann");
        await server.Board().PutAsync("lost", new("lost"));
        await ann.SeesAsync("lost");
        if (hasNewerGeneration) await server.ForgetAsync(ann);
        await ann.SaveAsync("by ann");

        await server.RestoreAsync(backup);
        await server.Board().PutAsync("new", new("new"));
        await server.App.Boards.ForgetHistoryAsync("a");
        await ann.ComeBackAsync(server.App);
        await server.HasAsync("by ann", "new", "old");
        Assert.Equal(["lost"], await ListedKeysAsync(server));
        var findings = (await server.Storage.RecoveryReportAsync()).Findings;
        Assert.Equal("ann", Assert.Single(findings, finding => finding.Kind == RecoveryFindingKind.WriteNotApplied).ListedBy);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task The_report_names_an_item_that_is_back_because_its_removal_was_lost_with_a_generation(bool isLastItem)
    {
        await using var server = await new RestorableServer().StartAsync();
        if (!isLastItem) await server.Board().PutAsync("kept", new("kept"));
        var backup = await server.BackUpOldCardAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SeesAsync("old");
        await server.Board().RemoveAsync("old");
        await server.ForgetAsync(ann);

        await server.RestoreAsync(backup);
        await server.App.Boards.ForgetHistoryAsync("a");
        await ann.ComeBackAsync(server.App);

        await ann.SeesAsync("old");
        var finding = Assert.Single((await server.Storage.RecoveryReportAsync()).Findings, finding => finding.NeedsReview);
        Assert.Equal(("old", "ann"), (finding.Contents, finding.ListedBy));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task After_a_deletion_the_report_lists_only_writes_that_the_server_certainly_lacked_until_the_next_deletion(bool isCertain)
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("by ann");

        await server.RestoreAsync(backup);
        if (!isCertain) await server.Board().PutAsync("new", new("new"));
        await server.App.Boards.DeleteAsync("a");
        await ann.ComeBackAsync(server.App);
        await ErasedAsync(ann);
        Assert.Equal([isCertain ? "by ann" : "no contents"], await ListedKeysAsync(server));

        await server.Storage.EndRecoveryAsync();
        await server.App.Boards.DeleteAsync("a");
        Assert.Empty(await server.ListedAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_device_that_returns_after_the_recovery_lists_its_lost_writes_before_it_is_wiped(bool isRevoked)
    {
        await using var server = await new RestorableServer { WipesOnLostAccess = true }.StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        await ann.SaveAsync("by ann");
        await ann.LeaveAsync();
        await eve.SaveAsync("by eve");

        await server.RestoreAsync(backup);
        await ann.ComeBackAsync(server.App);
        await ann.SavedAsync();
        await server.Storage.EndRecoveryAsync();
        await (isRevoked ? server.App.Users.RevokeAsync("eve") : server.App.GiveAsync("eve", Access.None));
        await eve.ComeBackAsync(server.App);
        await ErasedAsync(eve);
        Assert.Equal(["by eve"], await ListedKeysAsync(server));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("ann"), InlineData("eve")]
    [Trait("Category", "Long")]
    public async Task A_saved_write_whose_authors_right_has_ended_too_early_is_listed_by_her_device_or_a_teammates(string returning)
    {
        await using var server = await new RestorableServer().StartAsync();
        var eve = await server.LogInAsync("eve");
        var backup = await server.BackUpOldCardAsync();
        var ann = await server.LogInAsync("ann");
        await eve.SaveAsync("by eve");
        await ann.SeesAsync("by eve");

        await server.RestoreAsync(backup);
        await server.App.GiveAsync("eve", Access.Read);
        await (returning == "ann" ? ann : eve).ComeBackAsync(server.App);
        await Eventually.Holds(async () => (await ListedKeysAsync(server)).Contains("by eve"), "the write is listed");
        Assert.Equal(["old"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_viewer_sends_lost_writes_back_before_Keep_removes_its_copy()
    {
        string[] kept = ["a"];
        await using var server = await new RestorableServer { Collections = hhs => hhs.AddMaps<Card>("boards").Keep((ClaimsPrincipal _) => kept) }.StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var vic = await server.LogInAsync("vic");
        await server.Board().PutAsync("lost", new("lost"));
        await vic.SeesAsync("lost");

        await server.RestoreAsync(backup);
        kept = [];
        await server.Board().PutAsync("new", new("new"));
        await vic.ComeBackAsync(server.App);
        await Eventually.Holds(() => vic.Peer.Loop.GetAsync(() => vic.Peer.Login.Find(Board) is null), "the board has left the device");
        Assert.Equal(["lost", "new", "old"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_device_that_has_compared_its_copies_is_not_asked_at_later_forgettings()
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = await server.BackUpOldCardAsync();
        var ann = await server.LogInAsync("ann");
        await ann.SaveAsync("by ann");

        await server.RestoreAsync(backup);
        await ann.ComeBackAsync(server.App);
        await ann.SavedAsync();
        await ann.SaveAsync("later");
        await server.Storage.EndRecoveryAsync();
        await server.ForgetAsync(ann);
        Assert.Single(ann.Heard.OfType<LoginMessage.Restored>());
        Assert.Empty(ann.Heard.OfType<LoginMessage.ListWrites>());
    }

    [Fact]
    public void A_long_write_travels_in_parts_that_each_fit_a_message()
    {
        string json = string.Concat(Enumerable.Repeat("€\"😀", 20_000));
        var messages = ListedWrite.InGroups([new(default, "key", json)]).Select(group => new LoginMessage.LostWrites(Board, group, LostWritesKind.More));
        var read = messages.Select(message => LoginMessage.TryRead(message.ToBytes(), out var parsed) ? (LoginMessage.LostWrites)parsed : null);
        Assert.Equal(json, string.Concat(read.SelectMany(message => message!.Writes).Select(write => write.Json)));
    }

    private static async Task<IEnumerable<string>> ListedKeysAsync(RestorableServer server) => (await server.ListedAsync()).Select(text => text.Split(':')[0]);

    private static Task ErasedAsync(UserDevice device) =>
        Eventually.Holds(() => device.Peer.Loop.GetAsync(() => device.Peer.Login.Find(Board)!.IsGone), "the copy is erased");

    private const string Board = "boards/a";
}
