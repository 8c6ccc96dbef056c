using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Hosting.Tests.Recovery;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>After a restore, each user has a bounded allowance for the data that her devices bring back.</summary>
public sealed class ReturnedDataQuotaTests
{
    private const int BytesMax = 20_000;

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_teammates_writes_and_files_that_a_device_brings_back_do_not_use_up_its_users_quota()
    {
        await using var server = await new RestorableServer { Collections = AddBoardsAndMemos }.StartAsync();
        var eve = await server.LogInAsync("eve");
        var backup = server.BackUpRunning();
        var ann = await server.LogInAsync("ann");
        var file = await ann.AttachAsync(5 * BytesMax);
        await (await ann.OpenAsync()).PutAsync("long", new(new('x', 2 * BytesMax)));
        await ann.SaveAsync("plan", file);
        await eve.SeesAsync("plan");
        await HasFileAsync(eve.Peer.Journal, file);

        server.Options = options => options.DailyBytesMax = BytesMax;
        await server.RestoreAsync(backup);
        await eve.ComeBackAsync(server.App);
        await HasFileAsync(server.App.Node.Journal, file);
        await server.App.EndRecoveryAsync();

        server.App.Rights[("eve", "memos/a")] = Access.Write;
        await (await eve.LogAsync<Card>("memos/a")).AppendRangeAsync([new("hello")]);
        await eve.SavedAsync("memos/a");
        Assert.DoesNotContain(server.Warnings, line => line.Contains(nameof(HhsLoginOptions.DailyBytesMax), StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task New_data_beyond_the_allowance_stays_unsaved_and_a_restart_does_not_renew_the_allowance()
    {
        await using var server = await new RestorableServer { Options = options => options.DailyBytesMax = BytesMax }.StartAsync();
        await server.StartAsync(() => server.Label = "today");
        var ann = await server.LogInAsync("ann");
        Assert.True(MayReturnData(server, ann.Peer.Identity.KeyId));
        var cards = await ann.OpenAsync();
        for (int i = 0; i < 40; i++) await cards.PutAsync($"{i}", new(new('x', BytesMax)));

        await ann.WhenAsync(state => state.Unsaved > 0 && state.Trouble?.Contains("daily limit", StringComparison.Ordinal) == true);
        // The server may still be storing the writes that it has allowed.
        await Eventually.Holds(async () => await server.App.Boards["a"].CountAsync() >= 30, "the allowance is saved");
        Assert.InRange(await server.App.Boards["a"].CountAsync(), 30, 35);
        await server.StartAsync();
        Assert.False(MayReturnData(server, ann.Peer.Identity.KeyId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_allowance_exists_only_from_a_restore_until_a_week_after_the_recovery()
    {
        await using var server = await new RestorableServer().StartAsync();
        var device = (await server.LogInAsync("ann")).Peer.Identity.KeyId;
        Assert.False(MayReturnData(server, device));

        await server.StartAsync(() => server.Label = "today");
        await server.App.EndRecoveryAsync();
        server.Clock.Move(TimeSpan.FromDays(6));
        Assert.True(MayReturnData(server, device));
        server.Clock.Move(TimeSpan.FromDays(2));
        Assert.False(MayReturnData(server, device));
    }

    private static bool MayReturnData(RestorableServer server, KeyId device) =>
        new WriteQuota(server.App.Services).Find(device, server.App.Node.Journal)!.MayReturnData;

    private static void AddBoardsAndMemos(HhsBuilder hhs) => hhs.AddMaps<Card>("boards").AddLogs<Card>("memos").Check(() => (string?)null);

    private static Task HasFileAsync(IJournal journal, Attachment file) =>
        Eventually.Holds(() => new AttachmentRecords(journal).Find(file.Id) is { IsComplete: true }, "the file is complete");
}
