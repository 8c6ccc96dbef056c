using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The rights that a writer had when a copied reference arrived decide who gets the file.</summary>
public sealed class CopiedFileTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("signs out"), InlineData("loses the source"), InlineData("is revoked"), InlineData("replaces the device")]
    public async Task A_copied_file_stays_available_after_the_copier_loses_access_and_a_stolen_reference_gives_no_file(string eveThen)
    {
        await using var server = await NewServer().StartAsync(options => options.DevicesMax = 1);
        var (copied, stolen) = await CopyAndStealAsync(server, async eve =>
        {
            if (eveThen == "signs out") await eve.Peer.Login.SignOutAsync(lose: true);
            if (eveThen == "loses the source") await server.GiveAsync("eve", Access.None);
            if (eveThen == "is revoked") await server.Users.RevokeAsync("eve");
            if (eveThen != "replaces the device") return;
            await eve.LeaveAsync();
            await server.AllGoneAsync("eve");
            await using var next = await UserDevice.LogInAsync(server, "eve");
            await next.OpenAsync("boards/b");
        });

        await AssertReaderGetsOnlyAsync(server, "boards/b", copied, stolen);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Access_to_copied_and_stolen_file_references_is_unchanged_by_a_restart_and_by_later_changes_of_rights()
    {
        using var folder = new DataFolder();
        Attachment copied, stolen;
        await using (var first = await StartAsync(folder)) (copied, stolen) = await CopyAndStealAsync(first, eve => eve.LeaveAsync());

        await using var server = await StartAsync(folder);
        await server.GiveAsync("eve", Access.None);
        await server.GiveAsync("bob", Access.Read);
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await bob.OpenAsync();
        await AssertReaderGetsOnlyAsync(server, "boards/b", copied, stolen);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_file_reference_copied_twice_gives_the_file_unless_the_first_copy_was_stolen()
    {
        await using var server = await NewServer().StartAsync();
        var (copied, stolen) = await CopyAndStealAsync(server, eve => eve.LeaveAsync());
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await bob.SaveAsync("stolen", stolen, "boards/c");
        await bob.SaveAsync("copied", copied, "boards/c");
        await server.Users.RevokeAsync("bob");

        await AssertReaderGetsOnlyAsync(server, "boards/c", copied, stolen);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("b", "b"), InlineData("a", "b")]
    public async Task After_history_is_forgotten_a_copied_file_stays_available_and_a_stolen_reference_gives_no_file(string first, string second)
    {
        await using var server = await NewServer().StartAsync();
        var (copied, stolen) = await CopyAndStealAsync(server, eve => eve.LeaveAsync());
        await server.Boards.ForgetHistoryAsync(first);
        await server.Boards.ForgetHistoryAsync(second);
        await server.Boards["b"].UpdateAsync("stolen", card => card with { Done = true });
        await new AttachmentAccess(new NodeServerObjects(server.Node)).DecideAsync([stolen.Id]);

        await AssertReaderGetsOnlyAsync(server, "boards/b", copied, stolen);
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        await vic.OpenAsync();
        await Eventually.Holds(async () => await vic.FetchAsync(stolen) == TransferOutcome.Whole, "a reader of the file's own board has it");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_stolen_reference_gives_no_file_even_after_the_server_edits_another_property_of_its_item()
    {
        await using var server = await NewServer().StartAsync();
        var (copied, stolen) = await CopyAndStealAsync(server, eve => eve.LeaveAsync());
        await server.Boards["b"].UpdateAsync("stolen", card => card with { Done = true });
        await AssertReaderGetsOnlyAsync(server, "boards/b", copied, stolen);
    }

    private static TeamServer NewServer() => new()
    {
        Rights =
        {
            [("eve", "boards/b")] = Access.Write, [("bob", "boards/c")] = Access.Write,
            [("rita", "boards/b")] = Access.Read, [("rita", "boards/c")] = Access.Read,
        },
    };

    private static Task<TeamServer> StartAsync(DataFolder folder) =>
        NewServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);

    // Both files begin in board A. Eve may read A, and Bob may not. No reader of B asks for a file meanwhile.
    private static async Task<(Attachment Copied, Attachment Stolen)> CopyAndStealAsync(TeamServer server, Func<UserDevice, Task> eveThen)
    {
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        Attachment copied = await eve.AttachAsync(), stolen = await eve.AttachAsync();
        await eve.SaveAsync("copied", copied);
        await eve.SaveAsync("stolen", stolen);
        await using (var bob = await UserDevice.LogInAsync(server, "bob"))
        {
            await bob.SaveAsync("stolen", stolen, "boards/b");
        }
        await server.AllGoneAsync("bob");
        await eve.SaveAsync("copied", copied, "boards/b");
        await eveThen(eve);
        return (copied, stolen);
    }

    // The stolen reference was written first, so it is decided once the copy is.
    private static async Task AssertReaderGetsOnlyAsync(TeamServer server, string name, Attachment copied, Attachment stolen)
    {
        await using var rita = await UserDevice.LogInAsync(server, "rita");
        await rita.OpenAsync(name);
        var (records, id) = (new AttachmentRecords(server.Node.Journal), rita.IdOf(name));
        await Eventually.Holds(() => records.Find(stolen.Id)!.Referrers.Contains(id), "the server has seen the stolen reference");
        await Eventually.Holds(async () => await rita.FetchAsync(copied) == TransferOutcome.Whole, "the reader has the copied file");
        Assert.Equal(TransferOutcome.No, await rita.FetchAsync(stolen));
    }
}
