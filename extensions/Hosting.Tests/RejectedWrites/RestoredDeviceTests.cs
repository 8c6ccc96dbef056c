using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Types.Authority;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A device's backup has unsaved writes that the server has judged since. After a restore, each write keeps its verdict.</summary>
public sealed class RestoredDeviceTests
{
    private MemoryFile _file = new();
    private volatile bool _isStrict = true;
    private byte[] _backup = [];

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task On_a_device_restored_from_a_backup_rejected_transactions_stay_rejected_and_saved_ones_count_once(bool isRefusedBeforeDownload)
    {
        await using var server = await Shops.StartAsync(CheckSale);
        await server.Shop().RestockAsync(10);
        LoginMessage? refusal;
        await using (var ann = await server.EnterAsync("ann", new FileJournal(_file)))
        {
            await ann.LeaveAsync();
            foreach (string buyer in new[] { "bad", "bob", "bad", "cy" }) await ann.Shop().SellAsync(buyer);
            await BackUpAsync(ann);
            await server.Shop().RestockAsync(10);
            await ann.ComeBackAsync(server);
            await ann.RejectedTransactionsAsync(2);
            refusal = isRefusedBeforeDownload ? ann.Heard.OfType<LoginMessage.Refused>().First() : null;
        }

        // The first receipt precedes all entries, so a refusal in its place overtakes the download.
        await using var restored = await RestoreAsync(server, message =>
            message is LoginMessage.Receipt ? Interlocked.Exchange(ref refusal, null) ?? message : message);
        var state = await restored.SavedAsync(Shops.Name);
        Assert.Equal("18 left: bob, cy", await server.Shop().SummaryAsync());
        Assert.Equal(["No.", "No."], state.Refused.Select(write => write.Reason));
        await restored.Shop().ShowsAsync("18 left: bob, cy");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restored_device_can_insert_between_list_items_that_were_unsaved_in_its_backup()
    {
        await using var server = await Shops.StartAsync(CheckSale);
        await server.Shop().RestockAsync(10);
        await using (var ann = await server.EnterAsync("ann", new FileJournal(_file)))
        {
            await ann.LeaveAsync();
            await ann.Shop().SellAsync("bad");
            await ann.Shop().TransactAsync((shop, tx) => tx.Insert(shop.Queue, 0, "bob", "cy"));
            await BackUpAsync(ann);
            await ann.ComeBackAsync(server);
            await ann.RejectedTransactionsAsync(1);
        }

        await using (var offline = await RestoreAsync(server, incoming: _ => null))
        {
            await offline.Shop().TransactAsync((shop, tx) => tx.Insert(shop.Queue, 1, "dan"));
            await BackUpAsync(offline);
        }
        await using var online = await RestoreAsync(server);
        await online.RejectedTransactionsAsync(1);
        Assert.Equal(["bob", "dan", "cy"], await server.Shop().ReadAsync((shop, now) => now.ItemsOf(shop.Queue)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_in_a_device_backup_stay_saved_or_rejected_under_a_new_key_and_after_a_server_restart()
    {
        using var folder = new DataFolder();
        await using (var first = await NewPartsServer().StartAsync(folder))
        {
            await using var ann = await WriteAndBackUpAsync(first);
            await ann.Peer.Login.SignOutAsync(lose: true);
        }

        await using var server = await NewPartsServer().StartAsync(folder);
        await using var restored = await RestoreAsync(server);
        foreach (string name in Names) Assert.Equal(["No.", "No."], (await restored.SavedAsync(name)).Refused.Select(write => write.Reason));
        await AssertGoodWritesCountOnceAsync(server);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_that_were_saved_before_the_user_lost_the_right_are_not_reported_as_rejected()
    {
        await using var server = await NewPartsServer().StartAsync();
        await (await WriteAndBackUpAsync(server)).DisposeAsync();
        await server.GiveAsync("ann", Access.Read, Log);

        await using var restored = await RestoreAsync(server);
        var state = await restored.WhenAsync(now => now.Refused.Count > 0, Log);
        Assert.Equal(2, state.Refused.Count);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Map), InlineData(Log)]
    public async Task A_duplicate_of_a_write_that_was_already_reapplied_and_saved_is_dropped_and_not_reported_as_rejected(string name)
    {
        await using var server = await NewPartsServer().StartAsync();
        await using var ann = await WriteAndBackUpAsync(server);

        // This is the entry of a copy that has replayed the last write before it received the first replay.
        var duplicate = await ann.Peer.Loop.GetAsync(() =>
        {
            var scope = ann.Peer.Replicas.GetOrOpen(ann.IdOf(name)).Object!.Scope;
            int last = scope.Log.Count - 1;
            string otherNonce = (Stamp.In(scope.PayloadOf(last))!.Value with { Time = 1 }).ToNonce();
            var operation = GuardedObject.WithoutEnvelope(scope.PayloadOf(last)).With(GuardedObject.Nonce, otherNonce);
            return new ObjectMessages.At(scope.Log.HeaderOf(last).PrevEntryHashes, new ObjectMessages.Operation(operation));
        });
        await (await ann.Peer.FollowAsync(ann.IdOf(name))).ApplyAllAsync([duplicate]);

        Assert.Equal(2, (await ann.SavedAsync(name)).Refused.Count);
        await AssertGoodWritesCountOnceAsync(server);
        Assert.Contains("already saved", ann.Heard.OfType<LoginMessage.Refused>().Last().Reason);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_server_refuses_a_second_entry_of_a_saved_transaction()
    {
        await using var server = await Shops.StartAsync();
        await server.Shop().RestockAsync(10);
        await using var ann = await server.EnterAsync("ann");
        var sale = await ann.Shop().SellAsync("bob");
        Assert.True(await sale.WhenFinalAsync());

        var duplicate = await ann.Peer.Loop.GetAsync(() =>
        {
            var scope = ann.Peer.Replicas.GetOrOpen(ann.IdOf(Shops.Name)).Object!.Scope;
            scope.Log.TryIndex(sale.Entry, out int entry);
            var unsigned = scope.PayloadOf(entry).Without(SignedPayload.Author).Without(SignedPayload.Signature).Without(SpacePayloads.PublicKeyField);
            return new SpaceMessages.Write(SpacePayloads.WithOriginal(unsigned, sale.Entry));
        });
        await (await ann.Peer.FollowAsync(ann.IdOf(Shops.Name))).ApplyAllAsync([duplicate]);

        await ann.SavedAsync(Shops.Name);
        Assert.Equal("9 left: bob", await server.Shop().SummaryAsync());
        Assert.Contains("already saved", ann.Heard.OfType<LoginMessage.Refused>().Last().Reason);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(1), InlineData(2)]
    public async Task After_history_is_forgotten_a_restored_device_saves_its_new_write_and_the_backups_unsaved_write_counts_once(int forgettings)
    {
        await using var server = await NewPartsServer().StartAsync();
        await server.Parts().PutAsync("pen", new("pen"));
        await using (var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(_file)))
        {
            var parts = await ann.MapAsync<Part>(Map);
            await ann.LeaveAsync();
            await parts.AddStockAsync("pen", 1);
            await BackUpAsync(ann);
            await parts.AddStockAsync("pen", 10);
            if (forgettings > 1) await server.PartMaps().ForgetHistoryAsync("a");
            await ann.ReturnAsync(server);
        }

        await using (var offline = await RestoreAsync(server, incoming: _ => null))
        {
            await new ReplicatedMap<Part>(Map, offline.Peer.Device, new(ItemOptions.ForWeb<Part>(null))).AddStockAsync("pen", 100);
            await BackUpAsync(offline);
        }
        await server.PartMaps().ForgetHistoryAsync("a");

        await using var online = await RestoreAsync(server);
        Assert.Equal("""{"stock":1}""", $"{Assert.Single((await online.SavedAsync(Map)).Refused).Item}");
        Assert.Equal(111, (await server.Parts().GetAsync("pen"))!.Stock);
    }

    private string? CheckSale(SpaceChange<Shop> change) => _isStrict && change.AddedTo(change.Members.Sales).Any(sale => sale!.Buyer == "bad") ? "No." : null;

    private string? CheckPart(Change<Part> change) => _isStrict && change.After is { Name: "bad" } or { Stock: < 0 } ? "No." : null;

    private TeamServer NewPartsServer() => new()
    {
        Rights = { [("ann", Map)] = Access.Write, [("ann", List)] = Access.Write, [("ann", Log)] = Access.Write },
        Collections = hhs => hhs.AddMaps<Part>("parts").Check(CheckPart).AddLists<Part>("steps").Check(CheckPart).AddLogs<Part>("events").Check(CheckPart),
    };

    // Makes two bad and two good writes in each collection, takes the backup, and then has the writes judged.
    private async Task<UserDevice> WriteAndBackUpAsync(TeamServer server)
    {
        await server.Parts().PutAsync("pen", new("pen"));
        var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(_file));
        var (parts, steps, events) = (await ann.MapAsync<Part>(Map), await ann.ListAsync<Part>(List), await ann.LogAsync<Part>(Log));
        await ann.LeaveAsync();
        foreach (var (name, amount) in new[] { ("bad", -100), ("a", 1), ("bad", -100), ("b", 10) })
        {
            await parts.AddStockAsync("pen", amount);
            await steps.AddRangeAsync([new(name)]);
            await events.AppendRangeAsync([new(name)]);
        }
        await BackUpAsync(ann);
        await ann.ComeBackAsync(server);
        foreach (string name in Names) await ann.SavedAsync(name);
        return ann;
    }

    private static async Task AssertGoodWritesCountOnceAsync(TeamServer server)
    {
        Assert.Equal(11, (await server.Parts().GetAsync("pen"))!.Stock);
        Assert.Equal(["a", "b"], await server.Steps().NamesAsync());
        Assert.Equal(2, await server.Events().CountAsync());
    }

    private async Task BackUpAsync(UserDevice device) => _backup = await device.Peer.Loop.GetAsync<byte[]>(() => [.. _file.Bytes]);

    // From now on the check approves everything, so only a remembered verdict can refuse a write.
    private async Task<UserDevice> RestoreAsync(TeamServer server, Func<LoginMessage, LoginMessage?>? incoming = null)
    {
        await server.AllGoneAsync("ann");
        _isStrict = false;
        _file = new() { Bytes = _backup };
        return await UserDevice.LogInAsync(server, "ann", new FileJournal(_file), configure: device => device.Incoming = incoming ?? device.Incoming);
    }

    private static readonly string[] Names = [Map, List, Log];
}
