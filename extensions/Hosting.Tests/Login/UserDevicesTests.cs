using System.Text;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Listing a user's devices, and deleting a user. It has the samples of docs/server/login.md and docs/server/erasing.md.</summary>
public sealed class UserDevicesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task DevicesAsync_lists_the_collections_in_which_an_offline_device_is_behind_until_the_device_syncs()
    {
        string[] keys = ["changed", "same", "deleted"];
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs.AddMaps<Card>("boards").Keep(() => keys),
            Callback = (string name) => name == "boards/secret" ? Access.None : Access.Write,
        }.StartAsync();
        var users = server.Users;
        Assert.Empty(await users.DevicesAsync("tina"));
        foreach (string key in keys) await server.Boards[key].AddAsync(new("first"));
        await using var phone = await UserDevice.LogInAsync(server, "tina");
        await phone.SaveAsync("by tina", name: "boards/same");
        await IsCurrentAsync();
        await phone.LeaveAsync();
        await server.AllGoneAsync("tina");
        var left = DateTimeOffset.UtcNow;

        keys = ["changed", "same", "new", "secret"];
        foreach (string key in keys.Except(["same"])) await server.Boards[key].AddAsync(new("second"));
        await server.Boards.DeleteAsync("deleted");
        IReadOnlyList<DeviceStatus> devices = await users.DevicesAsync("tina");
        var status = Assert.Single(devices);
        Assert.Equal(($"{phone.Peer.Identity.KeyId}", false, 1), (status.Id, status.IsConnected, status.ObsoleteCopies));
        Assert.Equal(["boards/changed", "boards/new"], status.Behind);
        Assert.InRange(status.LastSeen, left.AddHours(-1), left);

        await phone.ComeBackAsync(server);
        await IsCurrentAsync();
        await server.Boards["same"].AddAsync(new("pushed"));
        await IsCurrentAsync();

        Task IsCurrentAsync() => Eventually.Holds(
            async () => await users.DevicesAsync("tina") is [{ IsConnected: true, Behind: [], ObsoleteCopies: 0 }], "the phone has everything");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revoked_device_has_no_obsolete_copies_once_it_has_been_told_to_erase_them()
    {
        await using var server = await new TeamServer().StartAsync((builder, _) =>
        {
            builder.Services.Configure<HhsLoginOptions>(options => options.WipeOnLostAccess = true);
        });
        await using var phone = await UserDevice.LogInAsync(server, "eve");
        await phone.SaveAsync("by eve");
        await phone.LeaveAsync();
        await server.AllGoneAsync("eve");

        await server.Users.RevokeAsync("eve");
        Assert.Equal(1, Assert.Single(await server.Users.DevicesAsync("eve")).ObsoleteCopies);
        await phone.ComeBackAsync(server);
        await Eventually.Holds(() => phone.Heard.OfType<LoginMessage.Gone>().Any(), "the phone is told");
        await server.AllGoneAsync("eve");
        await Eventually.Holds(async () => await server.Users.DevicesAsync("eve") is [{ ObsoleteCopies: 0 }], "the count falls");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Deleting_a_user_keeps_her_writes_and_removes_all_her_records_except_its_time()
    {
        await using var server = await new TeamServer().StartAsync((builder, _) =>
        {
            builder.Services.Configure<HhsLoginOptions>(options => options.WipeOnLostAccess = true);
        });
        await using var former = await UserDevice.LogInAsync(server, "eve");
        await former.SaveAsync("by eve");
        await former.Peer.Login.SignOutAsync(lose: true);
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await Task.WhenAll(eve.OpenAsync(), ann.OpenAsync());

        var users = server.Users;
        await users.DeleteAsync("eve");
        await UserDevice.AssertRevokedAsync(server, eve.Token);
        await Task.WhenAll(former.LeaveAsync(), eve.LeaveAsync());
        await server.AllGoneAsync("eve");
        Assert.Empty(await users.DevicesAsync("eve"));
        string hash = $"{HhsUsers.HashOf("eve")}";
        var left = server.Node.Journal.Settings("").Where(setting => (setting.Key + Encoding.UTF8.GetString(setting.Value.Span)).Contains(hash));
        Assert.Equal([$"{StoreKeys.Login}decided/2/{hash}", $"{StoreKeys.Login}revoked/{hash}"], left.Select(setting => setting.Key));
        await ann.SaveAsync("by ann");
        Assert.Equal(["by ann", "by eve"], await server.TitlesAsync());
    }
}
