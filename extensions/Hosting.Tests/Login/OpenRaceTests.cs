using Hhs.Actors.Collections;
using static Hhs.Login.LoginMessage;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A collection is deleted or replaced while the server answers a device's request for it.</summary>
public sealed class OpenRaceTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(BeforeLookup), InlineData(AfterLookup)]
    public async Task Deleting_a_collection_while_a_device_opens_it_tells_the_device_to_erase_its_copy_and_stores_no_access_right(int call)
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
    public async Task If_the_server_forgets_a_collections_history_while_a_device_opens_it_the_device_gets_the_replacement_collection(int call)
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
