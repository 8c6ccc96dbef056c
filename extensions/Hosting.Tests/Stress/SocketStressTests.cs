using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Recovery;
using Hhs.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>Four devices write and reconnect over real sockets, while the app refreshes one user and revokes the other.</summary>
public sealed class SocketStressTests
{
    private const int Rounds = 4;

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false, false), InlineData(false, true), InlineData(true, true)]
    public async Task Devices_that_write_reconnect_and_are_revoked_at_once_lose_no_saved_write_and_break_no_invariant(bool isChecked, bool isRecovering)
    {
        await using var server = await new RestorableServer(isChecked).StartAsync();
        UserDevice[] anns = [await server.LogInAsync("ann"), await server.LogInAsync("ann")];
        UserDevice[] eves = [await server.LogInAsync("eve"), await server.LogInAsync("eve")];
        await server.LogInAsync("vic");   // This device never returns, so the recovery goes on.
        var backup = server.BackUpRunning();
        await Task.WhenAll(eves.Select((eve, index) => eve.SaveAsync($"saved {index}")));
        await Task.WhenAll(anns.SelectMany(ann => new[] { ann.SeesAsync("saved 0"), ann.SeesAsync("saved 1") }));
        server.Label = "today";
        if (isRecovering) await server.RestoreAsync(backup);

        var writing = Task.WhenAll(anns.Select((ann, index) => Task.Run(() => WriteAndReconnectAsync(server, ann, $"ann {index}"))));
        var refreshing = Task.Run(() => RefreshUntilAsync(server.App.Users, writing));
        await Task.WhenAll(eves.Select(eve => Task.Run(() => ConnectAsync(server, eve))));
        await Task.WhenAll([writing, refreshing, server.App.Users.RevokeAsync("eve"), .. eves.Select(eve => Task.Run(() => WriteUntilRevokedAsync(eve)))]);
        if (isRecovering) await server.WhenAsync(report => report is { Status: RecoveryStatus.Running, MissingDevices: [{ UserId: "vic" }] });
        await server.App.EndRecoveryAsync();

        await Task.WhenAll(anns.Select(ann => ann.SavedAsync()));
        await server.App.AllGoneAsync("eve");
        string[] written = [.. Enumerable.Range(0, Rounds).SelectMany(round => new[] { $"ann 0 {round}", $"ann 1 {round}" }), "saved 0", "saved 1"];
        Assert.Equal(written.Order(), (await server.App.TitlesAsync()).Where(title => title != "by eve"));
        Assert.DoesNotContain(server.App.Log.Lines, line => line.Level >= LogLevel.Error);
    }

    private static async Task ConnectAsync(RestorableServer server, UserDevice device)
    {
        await device.LeaveAsync();
        await device.ComeBackAsync(server.App);
        await Eventually.Holds(() => device.Peer.Peers is [{ IsConnected: true }], "connected");
    }

    private static async Task WriteAndReconnectAsync(RestorableServer server, UserDevice device, string prefix)
    {
        for (int round = 0; round < Rounds; round++)
        {
            await ConnectAsync(server, device);
            await (await device.OpenAsync()).PutAsync($"{prefix} {round}", new($"{prefix} {round}"));
        }
    }

    private static Task RefreshUntilAsync(HhsUsers users, Task end) => Eventually.Holds(async () =>
    {
        await Task.WhenAll(users.RefreshAsync("ann"), users.DevicesAsync("ann"), users.DevicesAsync("eve"));
        return end.IsCompleted;
    }, "the writes have ended");

    private static Task WriteUntilRevokedAsync(UserDevice device) => Eventually.Holds(async () =>
    {
        var failure = await Record.ExceptionAsync(async () => await (await device.OpenAsync()).AddAsync(new("by eve")));
        Assert.True(failure is null or HhsException, $"{failure}");
        return device.Heard.Any(message => message is LoginMessage.Ended);
    }, "the login has ended");
}
