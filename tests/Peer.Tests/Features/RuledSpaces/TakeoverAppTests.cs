using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>Ann's device seals, and the second owner Bob takes over without a connection.</summary>
[Trait("Category", "Long")]
public sealed class TakeoverAppTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_takeover_warns_and_keeps_the_final_write_that_it_has_missed()
    {
        var relay = await FoundWithFinalLoanAsync();
        await using (var offline = StartOffline("bob"))
        {
            var shed = await offline.RuledSpaceAsync<Shed>("shed", null, Cancel);
            await BorrowAsync(shed, "bob");
            await shed.AppointSealerAsync(cancel: Cancel);
            await Eventually.Holds(() => Warnings.Any(text => text.Contains("no peer has the appointment", StringComparison.Ordinal)), "Bob is warned");
            Assert.Empty(await shed.ReadFinalAsync(all => all.Loans, Cancel));
        }
        var bob = Start("bob", relay);
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        var loans = await (await bob.RuledSpaceAsync<Shed>("shed", null, Cancel)).ReadFinalAsync(all => all.Loans, Cancel);
        Assert.Equal("ann", loans["drill"].By);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sync_that_does_not_open_the_space_warns_of_a_lost_final_write()
    {
        var relay = await FoundWithFinalLoanAsync();
        await using (var offline = StartOffline("bob"))
        {
            var shed = await offline.RuledSpaceAsync<Shed>("shed", null, Cancel);
            await shed.ForceAppointSealerAsync(cancel: Cancel);
            await BorrowAsync(shed, "bob");
            await new SpaceHandle(await shed.ObjectAsync(Cancel), null).SealAsync(Cancel);
        }
        await using (var bob = Start("bob", relay)) Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));

        ConcurrentQueue<string> warnings = [];
        for (int start = 0; start < 2; start++)
        {
            await using var ann = new HhsPeer { Folder = FolderOf("ann"), Peers = [$"{relay.Address()}"], Warn = warnings.Enqueue };
            Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
            await Eventually.Holds(() => warnings.Any(IsOfLoss), "Ann is warned");
        }
        Assert.Single(warnings, IsOfLoss);

        static bool IsOfLoss(string warning) => warning.Contains("1 final change was rolled back, 1 of yours", StringComparison.Ordinal);
    }

    // Bob has joined before the loan, and both apps have stopped.
    private async Task<HhsNode> FoundWithFinalLoanAsync()
    {
        var relay = await RelayAsync();
        await using var ann = Start("ann", relay);
        IRuledSpace<Shed> shed;
        await using (var bob = Start("bob", relay))
        {
            shed = await ann.RuledSpaceAsync<Shed>("shed", Rules, [await bob.Devices.OwnerCardAsync(Cancel)], Cancel);
            var joined = await bob.JoinSpaceAsync<Shed>("shed", await shed.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
            await joined.WhenSyncedAsync(Cancel);
            Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        }
        Assert.True(await (await BorrowAsync(shed, "ann")).WhenFinalAsync(Cancel));
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        return relay;
    }

    // An app dials the relay of its invitation even without any configured peer.
    private HhsPeer StartOffline(string name) => new() { Folder = FolderOf(name), Warn = Warnings.Enqueue, Connect = _ => throw new IOException("no network") };

    private static Task<TransactionOutcome> BorrowAsync(IRuledSpace<Shed> shed, string by) =>
        shed.TransactAsync((all, tx) => tx.Put(all.Loans, "drill", new(by)), cancel: Cancel);

    private sealed record Loan(string By);

    private sealed record Shed(MapMember<Loan> Loans);

    private const string Rules = """{ "maps": { "Loans": { "fields": { "by": "string" }, "add": {} } } }""";
}
