using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Hosting.Tests.Generations;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A copy of the server runs with the same identity. Devices only name the addresses here, and always dial 127.0.0.1.</summary>
public sealed class ServerCopyTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Long")]
    public async Task A_write_a_deletion_a_forgetting_and_a_revocation_on_a_copy_change_nothing_on_the_original(bool isDeclared)
    {
        await using var live = await new RestorableServer(isChecked: true).StartAsync();
        await live.App.Boards["customer"].PutAsync("contract", new("contract"));
        await live.Board().PutAsync("old", new("old"));
        var ann = await live.LogInAsync("ann", device => Use(device, Live));
        var backup = live.BackUpRunning();
        await using var copy = await StartCopyAsync(backup, isChecked: true);
        await copy.App.Boards.DeleteAsync("customer");
        await copy.App.Users.RevokeAsync("eve");
        Use(ann, Copy);
        await copy.SyncAsync(ann);
        await copy.ForgetAsync(ann);
        await ann.SaveAsync("test");
        await RepeatedDecisionTests.HasRecordsAsync(ann, 3);
        live.Label = isDeclared ? "today" : null;
        if (isDeclared) await live.RestoreAsync(backup);

        Use(ann, Live);
        string why = await RefusedAsync(live, ann);

        Assert.All([Live, Copy], host => Assert.Contains($"{host}/sync", why));
        Assert.Contains(live.Warnings, line => line.Contains($"{Copy}/sync"));
        Assert.Equal(["contract", "old"], [.. await live.App.TitlesAsync("customer"), .. await live.App.TitlesAsync()]);
        Assert.Equal(0, new GenerationStore(live.App.Node.Journal).Read("boards/a").Number);
        Assert.Null(new LoginRecords(live.App.Node.Journal).RevokedAt(HhsUsers.HashOf("eve")));
        var report = await live.Storage.RecoveryReportAsync();
        Assert.Equal((isDeclared ? RecoveryStatus.Running : RecoveryStatus.None, 0), (report.Status, report.Findings.Count));
        Assert.Equal(["old", "test"], await ann.TitlesAsync());

        Use(ann, Copy);
        await copy.SyncAsync(ann);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_has_got_only_a_record_from_a_copy_is_refused_even_after_a_crash()
    {
        await using var live = await new RestorableServer().StartAsync();
        await using var copy = await StartCopyAsync(await live.BackUpOldCardAsync());
        await copy.App.Boards.DeleteAsync("a");
        var store = new MemoryJournal();
        IJournal afterCrash = new MemoryJournal();
        await using var before = await UserDevice.LogInAsync(copy.App, "ann", store, configure: device => Use(device, Copy));
        await RepeatedDecisionTests.HasRecordsAsync(before, 1);
        afterCrash.PutSettings([.. store.Settings("").Select(setting => new KeyValuePair<string, ReadOnlyMemory<byte>?>(setting.Key, setting.Value))]);

        await using var ann = await UserDevice.LogInAsync(live.App, "ann", afterCrash, configure: device => Use(device, Live));

        await Eventually.Holds(() => ann.Heard.Any(message => message is LoginMessage.Trouble { IsOtherServer: true }), "the refusal");
        Assert.Equal(RecoveryStatus.None, await live.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_is_ahead_of_a_copy_and_has_not_synced_there_is_refused_too()
    {
        await using var live = await new RestorableServer().StartAsync();
        var ann = await live.LogInAsync("ann", device => Use(device, Live));
        var backup = live.BackUpRunning();
        await ann.SaveAsync("new");
        await using var copy = await StartCopyAsync(backup);
        await copy.App.Boards.DeleteAsync("other");
        copy.App.BeforeAnswer = (_, _) => throw new InvalidOperationException("the device keeps its lost mark");
        await ann.LeaveAsync();
        Use(ann, Copy);
        await ann.ComeBackAsync(copy.App);
        await RepeatedDecisionTests.HasRecordsAsync(ann, 1);
        Assert.Equal(RecoveryStatus.Running, await copy.StatusAsync());

        Use(ann, Live);
        await RefusedAsync(live, ann);

        Assert.Equal(RecoveryStatus.None, await live.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_that_is_restored_at_a_new_address_gets_the_lost_writes()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann", device => Use(device, Live));
        var backup = server.BackUpRunning();
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);

        Use(ann, "new.example");
        await server.SyncAsync(ann);

        await server.WhenCompletedAsync();
        Assert.Equal(["new"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restored_store_learns_the_address_of_a_device_that_is_not_ahead_so_that_the_server_can_move()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann", device => Use(device, Live));
        await ann.LeaveAsync();
        var backup = server.BackUpRunning();
        Use(ann, "second.example");
        await server.SyncAsync(ann);
        await server.RestoreAsync(backup);
        await server.SyncAsync(ann);

        Use(ann, "third.example");
        await server.SyncAsync(ann);
        await ann.SaveAsync("card");

        Assert.Equal(["card"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_can_change_between_the_addresses_of_one_server()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann", device => Use(device, Live));

        foreach (string host in (string[])["vpn.example", "office.example", Live])
        {
            Use(ann, host);
            await server.SyncAsync(ann);
            await ann.SaveAsync(host);
        }

        Assert.Equal(RecoveryStatus.None, await server.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Behind_a_proxy_that_rewrites_the_host_a_device_whose_mark_has_that_host_brings_its_write_back()
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = server.BackUpRunning();
        var ann = await server.LogInAsync("ann", device => Use(device, "backend.internal"));
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);

        Use(ann, Live);
        ann.Host = "backend.internal";
        await server.SyncAsync(ann);

        await server.HasAsync("new");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Blue_and_green_behind_one_address_each_get_the_writes_of_the_other()
    {
        await using var blue = await new RestorableServer().StartAsync();
        var ann = await blue.LogInAsync("ann", device => Use(device, Live));
        await using var green = await StartCopyAsync(blue.BackUpRunning());
        await ann.SaveAsync("1 blue");

        await green.SyncAsync(ann);
        await ann.SaveAsync("2 green");
        await green.WhenCompletedAsync();
        await blue.SyncAsync(ann);

        await green.HasAsync("1 blue", "2 green");
        await blue.HasAsync("1 blue", "2 green");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task On_one_machine_a_restored_server_may_have_a_new_port_and_a_copy_beside_it_is_still_refused()
    {
        await using var server = await new RestorableServer().StartAsync();
        var backup = server.BackUpRunning();
        var ann = await server.LogInAsync("ann", device => Use(device, "127.0.0.1:1"));
        await ann.SaveAsync("new");
        await server.RestoreAsync(backup);
        Use(ann, "127.0.0.1:2");
        await server.SyncAsync(ann);
        await server.WhenCompletedAsync();

        await using var copy = await StartCopyAsync(server.BackUpRunning());
        Use(ann, "127.0.0.1:3");
        await copy.SyncAsync(ann);
        Use(ann, "127.0.0.1:2");

        await RefusedAsync(server, ann);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_empty_store_at_a_new_address_waits_for_its_devices_until_the_operator_names_the_former_address()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann", device => Use(device, Live));
        await ann.SaveAsync("card");
        var empty = server.BackUpRunning();
        File.Delete(RestorableServer.StoreIn(empty));
        server.Label = "today";
        await server.RestoreAsync(empty);
        Use(ann, "new.example");
        await RefusedAsync(server, ann);

        server.FormerAddress = $"{Live}/sync";
        await server.StartAsync();
        Assert.Equal(RecoveryStatus.Running, await server.StatusAsync());
        await server.SyncAsync(ann);

        await server.WhenCompletedAsync();
        Assert.Equal(["card"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_addresses_that_one_user_names_are_cleaned_and_limited_and_push_out_none_of_another_group()
    {
        await using var server = await new RestorableServer().StartAsync();
        await server.LogInAsync("ann", device => Use(device, Live));
        var addresses = server.App.Users.ListenOn(server.App.Node).Addresses;

        for (int i = 0; i < 2 * ServedAddresses.PerGroupMax; i++) addresses.Add(new($"{i}", DateTimeOffset.UnixEpoch.AddDays(i)), HhsUsers.HashOf("eve"));
        await server.LogInAsync("eve", device => Use(device, $"a b\n{new string('c', 500)}", host: Live));

        string[] stored = [.. server.App.Node.Journal.Settings(ServerKeys.Address).Select(setting => setting.Key[ServerKeys.Address.Length..])];
        Assert.Equal(1 + ServedAddresses.PerGroupMax, stored.Length);
        Assert.Contains($"{Live}/sync", stored);
        Assert.Contains("a?b?".PadRight(LoginMessage.Hello.AddressUnitsMax, 'c'), stored);
    }

    [Fact]
    public void A_mark_stores_its_visit_among_its_devices()
    {
        var mark = new StoreMark("line", new(5, TimeSpan.Zero), [new("device")]) { Visit = new("a/@b", new(7, TimeSpan.Zero)) };

        Assert.Equal("line 5 device -@7@a/@b"u8.ToArray(), mark.ToBytes());
        var read = StoreMark.Parse(mark.ToBytes());
        Assert.Equal((mark.Visit, mark.Devices[0]), (read.Visit, Assert.Single(read.Devices)));
    }

    private static void Use(UserDevice device, string name, string? host = null)
    {
        device.Host = host ?? name;
        device.Outgoing = message => message is LoginMessage.Hello hello ? hello with { Address = $"{name}/sync" } : message;
    }

    private static async Task<RestorableServer> StartCopyAsync(DataFolder backup, bool isChecked = false)
    {
        var copy = new RestorableServer(isChecked);
        await copy.RestoreAsync(backup);
        return copy;
    }

    private static async Task<string> RefusedAsync(RestorableServer server, UserDevice device)
    {
        await device.LeaveAsync();
        await device.ComeBackAsync(server.App);
        return (await device.WhenAsync(state => state.Status == SyncStatus.OtherServer)).Trouble!;
    }

    private const string Live = "app.example", Copy = "staging.example";
}
