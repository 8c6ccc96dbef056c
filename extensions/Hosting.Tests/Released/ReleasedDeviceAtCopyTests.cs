using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Recovery;

namespace Hhs.Hosting.Tests.Released;

/// <summary>An app that was built with the previous release meets copies of today's server.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedDeviceAtCopyTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_released_device_brings_no_write_deletion_or_revocation_from_a_copy_to_the_original()
    {
        string released = ReleasedProgram.BoardApp();
        using var folder = new DataFolder();
        await using var live = await new RestorableServer(isChecked: true).StartAsync();
        await live.App.Boards["customer"].PutAsync("contract", new("contract"));
        await SaveAsync(released, folder, live, "real");
        await using var copy = new RestorableServer(isChecked: true);
        await copy.RestoreAsync(live.BackUpRunning());
        await copy.App.Boards.DeleteAsync("customer");
        await copy.App.Users.RevokeAsync("eve");
        await SaveAsync(released, folder, copy, "test");

        using var ann = BoardApp.StartDevice(released, folder.Path, live.App.Address, TeamServer.TokenOf("ann"));

        Assert.Equal("real test", await ann.AskAsync("show"));
        await Eventually.Holds(() => live.Warnings.Any(line => line.Contains($"{copy.App.Address.Authority}/sync")), "the refusal");
        Assert.Equal(["contract", "real"], [.. await live.App.TitlesAsync("customer"), .. await live.App.TitlesAsync("shared")]);
        Assert.Null(new LoginRecords(live.App.Node.Journal).RevokedAt(HhsUsers.HashOf("eve")));
        Assert.Equal(RecoveryStatus.None, await live.StatusAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_released_device_works_at_a_staging_server_and_then_refuses_the_original()
    {
        string released = ReleasedProgram.BoardApp();
        using var folder = new DataFolder();
        await using var live = await new RestorableServer(isChecked: true).StartAsync();
        live.App.Rights[("ann", Board)] = Access.Write;
        await using var staging = new RestorableServer(isChecked: true) { Staging = "today" };
        await staging.RestoreAsync(live.BackUpRunning());
        await SaveAsync(released, folder, staging, "test");

        using var ann = BoardApp.StartDevice(released, folder.Path, live.App.Address, TeamServer.TokenOf("ann"));

        Assert.Contains("belongs to a staging server", await ann.AskAsync("other-server"));
        Assert.Empty(await live.App.Boards.NamesAsync());
    }

    private static async Task SaveAsync(string program, DataFolder folder, RestorableServer server, string title)
    {
        server.App.Rights[("ann", Board)] = Access.Write;
        using var ann = BoardApp.StartDevice(program, folder.Path, server.App.Address, TeamServer.TokenOf("ann"));
        Assert.Equal("", await ann.AskAsync($"save {title}"));
        await ann.StopAsync();
    }

    private const string Board = "boards/shared";
}
