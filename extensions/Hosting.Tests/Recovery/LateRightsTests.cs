using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Generations;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A user is lowered to read access on a restored server, and her key can still write to a collection without a check.</summary>
public sealed class LateRightsTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_key_that_was_revoked_in_the_old_generation_is_revoked_in_the_returned_one_when_the_recovery_ends()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (ann, eve) = (await server.LogInAsync("ann"), await server.LogInAsync("eve"));
        var backup = await server.BackUpOldCardAsync();
        await server.ForgetAsync(eve);
        await eve.SaveAsync("by eve");
        await ann.SeesAsync("by eve");

        await server.RestoreAsync(backup);
        await server.App.GiveAsync("eve", Access.Read);
        await server.ConfirmErasureOfAsync(ann);
        await server.HasAsync("by eve", "old");
        await server.StartAsync();
        var returned = await server.App.Users.ListenOn(server.App.Node).Host.OpenAsync(ann.IdOf("boards/a"));
        Task<bool> MayWriteAsync() => returned.AskAsync<bool>(new WriterMessages.MayWrite(eve.Peer.Identity.KeyId));
        Assert.True(await MayWriteAsync());

        await server.Storage.EndRecoveryAsync();
        await Eventually.Holds(async () => !await MayWriteAsync(), "the key is revoked");
        Assert.Equal(["by eve", "old"], await server.App.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_report_names_the_writes_that_a_viewer_has_saved_during_the_recovery()
    {
        await using var server = await new RestorableServer().StartAsync();
        await server.LogInAsync("ann");
        var eve = await server.LogInAsync("eve");
        await eve.SaveAsync("as a writer");
        var backup = server.BackUpRunning();

        server.Label = "today";
        await server.RestoreAsync(backup);
        await server.App.GiveAsync("eve", Access.Read);
        eve.Incoming = message => message is LoginMessage.Opened opened ? opened with { Access = Access.Write } : message;
        await server.SyncAsync(eve);
        await eve.SaveAsync("as a viewer");

        await server.Storage.EndRecoveryAsync();
        var report = await server.WhenAsync(report => report.Findings.Any(IsAboutViewer));
        string? contents = Assert.Single(report.Findings, IsAboutViewer).Contents;
        Assert.Contains("as a viewer", contents);
        Assert.DoesNotContain("as a writer", contents);
        Assert.Contains("the user 'eve'", Assert.Single(report.Findings, IsAboutViewer).Description);

        static bool IsAboutViewer(RecoveryFinding finding) => finding.Description.Contains("could only read");
    }
}
