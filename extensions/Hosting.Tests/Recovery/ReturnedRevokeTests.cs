using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A revoke comes back to a restored server without the entry that applies it to the collection.</summary>
public sealed class ReturnedRevokeTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_report_names_a_saved_write_that_a_later_change_of_the_permissions_voids()
    {
        await using var app = new RestoredApp();
        await app.StartAsync();
        var (ann, eve) = (await app.LogInAsync("ann"), await app.LogInAsync("eve"));
        await app.LogInAsync("bob");
        await app.ConnectAsync(eve);
        await eve.SaveAsync("first");
        await app.BackUpAsync();

        // The server stops between the revoke and its ref-advance, and only Ann has the revoke.
        await app.ConnectAsync(ann);
        var permissionsId = (await Host().FindAsync(Board)).Permissions!.Value;
        var permissions = await Host().OpenAsync(permissionsId);
        var revoke = await permissions.ApplyAsync(new CapabilityMessages.Revoke(eve.Peer.Identity.KeyId, WriterMessages.Permission));
        await Eventually.Holds(() => ann.Peer.Loop.GetAsync(() => HasRevoke(ann.Peer.Journal)), "Ann has the revoke");

        await app.RestoreAsync(isDeclared: true);
        await app.Storage.EndRecoveryAsync();
        await app.Server.Users.RevokeAsync("bob");
        await app.ConnectAsync(eve);
        await eve.SaveAsync("report");
        await eve.LeaveAsync();
        await app.ConnectAsync(ann);
        await Eventually.Holds(() => HasRevoke(app.Server.Node.Journal), "the revoke is back");
        await ann.LeaveAsync();
        await app.Storage.EndRecoveryAsync();

        await app.Server.Users.RevokeAsync("ann");
        await Eventually.Holds(async () => await app.Server.TitlesAsync() is ["first"], "the write is void");
        var findings = (await app.Storage.RecoveryReportAsync()).Findings;
        Assert.Contains("report", Assert.Single(findings, finding => finding.Kind == RecoveryFindingKind.WriteNotApplied).Contents);

        ILoginHost Host() => app.Server.Users.ListenOn(app.Server.Node).Host;

        bool HasRevoke(Actors.Journal.IJournal journal) => journal.TryGetSummary(permissionsId, out var summary) && summary.Frontier?.Contains(revoke) == true;
    }

    private const string Board = "boards/a";
}
