using Hhs.Actors.Collections;
using static Hhs.Protocols.Login.LoginMessage;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A collection is deleted or replaced while the server answers a device's request for it.</summary>
public sealed class OpenRaceTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(BeforeLookup), InlineData(AfterLookup)]
    public async Task A_deletion_during_an_open_erases_the_devices_copy_and_leaves_no_stored_right(int call)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var tablet = await ConnectSecondDeviceAsync(server, call, () => server.Boards.DeleteAsync("a"));

        await tablet.OpenAsync<Gone>(copy: 0);
        Assert.Equal(Access.None, (await tablet.NextAsync<Opened>()).Access);
        Assert.Empty(await server.Boards.NamesAsync());
        Assert.Empty(new LoginRecords(server.Node.Journal).RightsOf(HhsUsers.HashOf("ann")));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(BeforeLookup), InlineData(AfterLookup)]
    public async Task If_history_is_forgotten_during_an_open_the_device_gets_the_new_generation_of_the_collection(int call)
    {
        await using var server = await new TeamServer().StartAsync();
        await using var tablet = await ConnectSecondDeviceAsync(server, call, () => server.Boards.ForgetHistoryAsync("a"));

        var moved = await tablet.OpenAsync<Moved>(copy: 0);
        var opened = await tablet.NextAsync<Opened>();
        Assert.Equal((Access.Read, moved.Id), (opened.Access, opened.Objects[0]));
        Assert.All(new LoginRecords(server.Node.Journal).RightsOf(HhsUsers.HashOf("ann")), right => Assert.Equal(moved.Id, right.Object));
    }

    // Ann has become a viewer. So her next request calls the access callback twice: for this device, and then for her phone, which could write.
    private static async Task<ScriptedDevice> ConnectSecondDeviceAsync(TeamServer server, int call, Func<Task> duringCall)
    {
        await using (var phone = await ScriptedDevice.ConnectAsync(server, "ann")) await phone.OpenAsync<Opened>();
        await server.AllGoneAsync("ann");
        server.Rights[("ann", "boards/a")] = Access.Read;
        int calls = 0;
        server.BeforeAnswer = (_, _) => Interlocked.Increment(ref calls) == call ? duringCall() : Task.CompletedTask;
        return await ScriptedDevice.ConnectAsync(server, "ann");
    }

    // The server looks the collection up between the two calls.
    private const int BeforeLookup = 1, AfterLookup = 2;
}
