using Hhs.Actors.Tests;
using Hhs.Node.Output;

namespace Hhs.Node.Tests.Groups;

/// <summary>A group that meets the release from before groups.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedGroupTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_released_relay_and_device_take_no_harm_from_a_group_and_the_relay_seals_it_after_its_update()
    {
        string released = ReleasedProgram.Before(3441, "groups");
        using DataFolder server = new(), ann = new(), bob = new();
        string entry;
        await using (var old = HhsProcess.StartOther(released, "relay", "--listen", "ws://127.0.0.1:0", "--json", "--data", server.Path))
        {
            string address = Club.AddressIn(await old.LineWithAsync("listening"));
            string id = await ann.FoundAsync("--sealer", address);
            entry = await ann.BookAsync("a1", "Ann");
            await Eventually.Holds(SaysToUpdateAsync, "the sync fails, and says to update the relay");

            await RunAsync(released, bob, "join", id, "--peer", address, "--name", "club", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
            Assert.Contains("is not known here", await RunAsync(released, bob, "show", "club"), StringComparison.Ordinal);
            await RunAsync(released, bob, "verify");
            await ann.CreateSetAsync("shopping");
            Assert.Equal("synced", (await ann.JsonAsync("sync", "shopping", "--peer", address))[0].Text("event"));
        }
        await RunAsync(released, server, "verify");

        await using var updated = server.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        string updatedAddress = Club.AddressIn(await updated.LineWithAsync("listening"));
        await ann.JsonAsync("sync", "club", "--peer", updatedAddress);
        Assert.Equal(("live", true), await ann.FateAsync(entry));
        await bob.JoinAsync(await ann.InviteAsync());
        Assert.Contains("Ann", await bob.SaysAsync(0, "show", "club"), StringComparison.Ordinal);

        // The sync can only time out, so its time is short. A busy machine may need several attempts.
        async Task<bool> SaysToUpdateAsync() => await ann.HhsAsync("sync", "club", "--timeout", "2") is { Code: ExitCode.Failed } failed
            && failed.Errors.Contains("update", StringComparison.OrdinalIgnoreCase);
    }

    private static async Task<string> RunAsync(string released, DataFolder data, params string[] arguments)
    {
        await using var hhs = HhsProcess.StartOther(released, [.. arguments, "--data", data.Path]);
        string output = await hhs.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.True(await hhs.EndAsync() == 0, output + hhs.Errors);
        return output;
    }
}
