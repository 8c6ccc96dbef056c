using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Hashing;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Another instance, or another device of the user, changes the records of a connected device.</summary>
public sealed class DeviceRecordTests
{
    private static readonly ContentHash Ann = HhsUsers.HashOf("ann"), Vic = HhsUsers.HashOf("vic");

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_another_instance_has_evicted_registers_again_without_evicting_in_return()
    {
        await using var server = await new TeamServer().StartAsync(options => options.DevicesMax = 1);
        await using var viewer = await OpenAsync(server, "vic");
        var (records, cluster) = (new LoginRecords(server.Node.Journal), SharedHost.Around(HostOf(server)));
        var laptop = Assert.Single(records.DevicesOf(Vic));
        var phone = laptop with { Key = new(HhsUsers.HashOf("phone")) };

        var second = new UserRights(cluster, Vic);
        await second.BindAsync(phone, connected: [phone.Key]);
        var first = new UserRights(cluster, Vic);
        await first.BeginBatchAsync(laptop, connected: [laptop.Key], []);
        await first.CommitAsync();

        Assert.Equal(2, records.DevicesOf(Vic).Count);
        Assert.Equal(Vic, records.OwnerOf(laptop.Key));
        Assert.Equal((true, false), (second.HasRevoked, first.HasRevoked));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_right_that_is_stored_while_another_instance_deletes_its_user_is_revoked()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await OpenAsync(server, "ann");
        var records = new LoginRecords(server.Node.Journal);
        // The other instance has found no right yet.
        records.Revoke(Ann, DateTimeOffset.UtcNow.AddMinutes(1));
        records.DeleteUser(Ann);

        await server.Users.ListenOn(server.Node).RecheckAsync(Ann);
        await server.AllGoneAsync("ann");

        Assert.Empty(records.RightsOf(Ann));
        var permissions = WritePermissions.Find(HostOf(server), Board, await HostOf(server).FindAsync(Board))!;
        Assert.True(await permissions.IsRetiredAsync(ann.Peer.Identity.KeyId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_keeps_its_owner_when_another_device_that_wrote_with_its_key_signs_out()
    {
        await using var server = await new TeamServer().StartAsync();
        server.Rights[("ann", "boards/b")] = Access.Write;
        await using var laptop = await OpenAsync(server, "ann");
        await using var phone = await OpenAsync(server, "ann");
        var (records, borrowed) = (new LoginRecords(server.Node.Journal), laptop.Peer.Identity.PublicKey);
        var device = records.FindDevice(Ann, phone.Peer.Identity.KeyId)! with { UserId = "ann" };
        var rights = new UserRights(HostOf(server), Ann);
        var collection = await HostOf(server).CreateForDeviceAsync("boards/b");
        await rights.ApplyAsync(device, new LoginMessage.Open("boards/b") { Writer = borrowed }, Access.Write, collection);

        await rights.RetireAsync(device);

        Assert.Equal(Ann, records.OwnerOf(borrowed.KeyId));
    }

    private static ILoginHost HostOf(TeamServer server) => server.Users.ListenOn(server.Node).Host;

    private static async Task<UserDevice> OpenAsync(TeamServer server, string user)
    {
        var device = await UserDevice.LogInAsync(server, user);
        await device.OpenAsync();
        return device;
    }

    private const string Board = "boards/a";
}
