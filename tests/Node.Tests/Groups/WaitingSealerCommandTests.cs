using Hhs.Actors.Tests;

namespace Hhs.Node.Tests.Groups;

/// <summary>A sealer's wait can take days, so a command that needs a seal says why it gets none, and ends.</summary>
[Trait("Category", "Long")]
public sealed class WaitingSealerCommandTests
{
    private const string Reason = "waits for the members' devices";

    [Fact(Timeout = Hang.Test)]
    public async Task Each_command_ends_with_the_reason_and_its_request_counts_after_the_wait()
    {
        using DataFolder server = new(), ann = new(), bob = new();
        await using var relay = HhsProcess.Start("relay", "--listen", "ws://127.0.0.1:0", "--json", "--data", server.Path);
        await ann.FoundAsync("--sealer", Club.AddressIn(await relay.LineWithAsync("listening")));
        string invitation = await ann.InviteAsync();
        await server.JsonAsync("relay", "wait");
        await relay.ErrorWithAsync("Sealing waits");
        string entry = await ann.BookAsync("a1", "Ann");

        Assert.Contains("sync again after the sealer's wait", await ann.SaysAsync(ExitCode.Ok, "sync"), StringComparison.Ordinal);
        Assert.Equal("waiting", (await ann.StatusAsync()).GetProperty("troubles")[0].Text("kind"));
        Assert.Contains(Reason, await ann.SaysAsync(ExitCode.Ok, "group", "status", "club"), StringComparison.Ordinal);

        // The timeout is longer than the test's.
        string[] join = ["join", invitation, "--name", "club", "--until-synced", "--timeout", "3600"];
        Assert.Contains(Reason, await bob.SaysAsync(ExitCode.Failed, join), StringComparison.Ordinal);

        await server.JsonAsync("relay", "resume");
        await Eventually.Holds(async () => (await bob.HhsAsync(join)).Code == ExitCode.Ok, "Bob joins");
        await ann.JsonAsync("sync");
        Assert.True((await ann.FateAsync(entry)).IsFinal);
    }
}
