using Hhs.Actors.Attachments;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A recovery is complete only if the server has the files of the returned writes, or its report names them.</summary>
public sealed class ReturnedFileTests
{
    private const int PhotoBytes = 1_000_000;

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task When_a_recovery_is_completed_the_files_of_the_returned_writes_have_arrived()
    {
        await using var server = await new RestorableServer().StartAsync();
        var (ann, photo) = await LosePhotoAsync(server);

        await ann.ComeBackAsync(server.App);

        var report = await server.WhenCompletedAsync();
        Assert.True(Has(server, photo) || report.Findings.Any(finding => finding.NeedsReview));
        await server.WhenAsync(later => Has(server, photo) && !later.Findings.Any(finding => finding.NeedsReview));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public async Task If_a_device_leaves_in_the_middle_of_a_file_the_report_names_that_file_until_it_has_arrived(bool showsMark)
    {
        await using var server = await new RestorableServer(isChecked: true).StartAsync();
        var (ann, photo) = await LosePhotoAsync(server);
        ann.Outgoing = message => message is LoginMessage.StoreMark && !showsMark ? null : message;
        ann.FrameBytesLeft = PhotoBytes / 2;
        await ann.ComeBackAsync(server.App);
        await server.WhenAsync(report => report.SyncedDeviceCount == 1 && ann.FrameBytesLeft < 0);

        await ann.LeaveAsync();

        await AssertNamedAfterWaitAsync(server, photo);
        ann.FrameBytesLeft = long.MaxValue;
        await ann.ComeBackAsync(server.App);
        await server.WhenAsync(report => !report.Findings.Any(finding => finding.NeedsReview));
        Assert.True(Has(server, photo));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_that_no_device_has_is_named_and_does_not_keep_the_recovery_running()
    {
        await using var server = await new RestorableServer().StartAsync();
        var ann = await server.LogInAsync("ann");
        var backup = server.BackUpRunning();
        Attachment photo;
        await using (var gone = await UserDevice.LogInAsync(server.App, "bob")) photo = await gone.AttachAsync();
        await (await ann.OpenAsync()).PutAsync("job", new("job", File: photo));
        await Eventually.Holds(async () => (await server.App.TitlesAsync()).Length == 1, "the write is saved");
        server.Label = "today";
        await server.RestoreAsync(backup);

        await ann.ComeBackAsync(server.App);

        await AssertNamedAfterWaitAsync(server, photo);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_with_many_missing_files_gets_one_finding_of_limited_length()
    {
        await using var server = await new RestorableServer().StartAsync();
        await using var gone = await UserDevice.LogInAsync(server.App, "bob");
        for (int number = 0; number < ReturnedFiles.ListedMax + 2; number++) await server.App.Boards["a"].AddAsync(new("job", File: await gone.AttachAsync()));

        var waiting = new ReturnedFiles(server.App.Users.ListenOn(server.App.Node).Host).WaitOrReportAsync();
        await Eventually.Holds(() =>
        {
            server.Clock.Move(TimeSpan.FromSeconds(1));
            return waiting.IsCompleted;
        }, "the wait has ended");

        string[] lines = Assert.Single((await server.Storage.RecoveryReportAsync()).Findings).Contents!.Split('\n');
        Assert.Equal((ReturnedFiles.ListedMax + 1, "and 2 more"), (lines.Length, lines[^1]));
    }

    private static async Task<(UserDevice Device, Attachment Photo)> LosePhotoAsync(RestorableServer server)
    {
        var ann = await server.LogInAsync("ann");
        var backup = server.BackUpRunning();
        var photo = await ann.AttachAsync(PhotoBytes);
        await ann.SaveAsync("job", photo);
        await Eventually.Holds(() => Has(server, photo), "the photo is saved");
        server.Label = "today";
        await server.RestoreAsync(backup);
        return (ann, photo);
    }

    private static async Task AssertNamedAfterWaitAsync(RestorableServer server, Attachment photo)
    {
        await server.WhenAsync(report => report.SyncedDeviceCount == 1);
        var ended = await server.WhenAsync(report =>
        {
            server.Clock.Move(TimeSpan.FromSeconds(1));
            return report.Status != RecoveryStatus.Running;
        });
        var finding = Assert.Single(ended.Findings, finding => finding.NeedsReview);
        Assert.Equal((RecoveryStatus.Completed, RecoveryFindingKind.FilesMissing, "boards/a"), (ended.Status, finding.Kind, finding.Collection));
        Assert.Equal($"{photo.Id} plan.pdf", finding.Contents);
        Assert.True(ended.Ended - ended.Started >= ReturnedFiles.IdleTimeout, "the recovery has waited for the file");
    }

    private static bool Has(RestorableServer server, Attachment file) => new AttachmentRecords(server.App.Node.Journal).Find(file.Id) is { IsComplete: true };
}
