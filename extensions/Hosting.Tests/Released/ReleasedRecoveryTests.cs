using Hhs.Hosting.Tests.Login;

namespace Hhs.Hosting.Tests.Released;

/// <summary>A server of the previous release is restored from a backup, and upgraded before its recovery or in the middle of it.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ReleasedRecoveryTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task The_marks_and_receipts_of_a_released_server_bring_its_writes_back_to_a_new_one(bool hasRecoveryBegun)
    {
        string released = ReleasedProgram.BoardApp();
        using DataFolder store = new(), backup = new(), ann = new(), bob = new();
        using (var server = await BoardApp.StartServerAsync(released, store.Path))
        {
            await SaveAsync(released, ann, server, "ann", "a1");
            await SaveAsync(released, bob, server, "bob", "b1");
        }
        foreach (string file in Directory.GetFiles(store.Path)) File.Copy(file, Path.Join(backup.Path, Path.GetFileName(file)));
        using (var server = await BoardApp.StartServerAsync(released, store.Path))
        {
            await SaveAsync(released, ann, server, "ann", "a2");
            await SaveAsync(released, bob, server, "bob", "b2");
        }
        if (hasRecoveryBegun)
        {
            using var server = await BoardApp.StartServerAsync(released, backup.Path);
            using var device = await ConnectAsync(released, ann, server, "ann");
            await ShowsAsync(server, "show shared", "a1 a2 b1");
        }

        using var upgraded = await BoardApp.StartServerAsync(BoardApp.Current, backup.Path);

        Assert.Equal(hasRecoveryBegun ? "Running" : "None", await upgraded.AskAsync("recovery"));
        using var annAgain = await ConnectAsync(released, ann, upgraded, "ann");
        await ShowsAsync(upgraded, "show shared", "a1 a2 b1");
        Assert.Equal("Running", await upgraded.AskAsync("recovery"));
        var waiting = annAgain.AskAsync("save a3");
        using var bobUpgraded = await ConnectAsync(BoardApp.Current, bob, upgraded, "bob");
        await ShowsAsync(upgraded, "recovery", "Completed");
        Assert.Equal("", await waiting);
        Assert.Equal("a1 a2 a3 b1 b2", await upgraded.AskAsync("show shared"));
    }

    private static async Task SaveAsync(string program, DataFolder folder, BoardApp server, string user, string title)
    {
        using var device = BoardApp.StartDevice(program, folder.Path, server, user);
        Assert.Equal("", await device.AskAsync($"save {title}"));
        await device.StopAsync();
    }

    private static async Task<BoardApp> ConnectAsync(string program, DataFolder folder, BoardApp server, string user)
    {
        var device = BoardApp.StartDevice(program, folder.Path, server, user);
        await device.AskAsync("show");
        return device;
    }

    private static Task ShowsAsync(BoardApp server, string command, string expected) =>
        Eventually.Holds(async () => await server.AskAsync(command) == expected, $"'{command}' shows {expected}");
}
