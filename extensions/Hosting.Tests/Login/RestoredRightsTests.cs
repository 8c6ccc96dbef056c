using System.Security.Claims;
using Hhs.Login;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The app's own table of rights is as old as the restored server, so it lacks Ann's board. Source: docs/server/restore.md.</summary>
public sealed class RestoredRightsTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_keeps_its_copy_while_a_restored_servers_access_callback_throws_and_uploads_it_afterwards()
    {
        await using var ann = await SaveOnLostServerAsync();
        await using var restored = await StartAsync(kept: []);
        restored.BeforeAnswer = (_, _) => throw new InvalidOperationException("the rights are not back yet");
        await ann.ComeBackAsync(restored);
        await ann.WhenAsync(state => state.Trouble == "the server cannot check your access now");
        Assert.Equal(["by ann"], await ann.TitlesAsync());

        await ann.LeaveAsync();
        restored.BeforeAnswer = (_, _) => Task.CompletedTask;
        await ann.ComeBackAsync(restored);
        await Eventually.Holds(async () => await restored.TitlesAsync() is ["by ann"], "the card is back");
    }

    private async Task<UserDevice> SaveOnLostServerAsync()
    {
        await using var lost = await StartAsync(kept: ["a"]);
        var ann = await UserDevice.LogInAsync(lost, "ann");
        await ann.Peer.Login.Kept.OpenAsync("boards", default);
        await ann.SaveAsync("by ann");
        await ann.LeaveAsync();
        return ann;
    }

    // Both servers run in memory with one identity, so the second one is like a backup from before the board was created.
    private Task<TeamServer> StartAsync(string[] kept) =>
        new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Keep((ClaimsPrincipal _) => kept) }
            .StartAsync((builder, _) => builder.Configuration["Hhs:identity-file"] = Path.Combine(_folder.Path, "identity.json"));
}
