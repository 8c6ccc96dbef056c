using Hhs.Actors.Tests;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Browser.Tests.Deployed;

/// <summary>A check on two instances over PostgreSQL. It accepts only the first write of each key.</summary>
/// <remarks>Ann and Bob use different instances, so one of them always has the socket on another instance than the collection.</remarks>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class DeployedCheckTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Checks_and_forgotten_history_work_on_two_server_instances_and_checking_continues_after_one_is_killed()
    {
        using var app = new Deployment();
        await app.StartAsync();
        await using var ann = new TokenDevice(new(app.Victim, "sync"), await app.TokenAsync(app.Victim, "ann"), "notes/all");
        await using var bob = new TokenDevice(new(app.Survivor, "sync"), await app.TokenAsync(app.Survivor, "bob"), "notes/all");
        await ForBothAsync((device, _) => device.OpenAsync(app.Http));

        await ForBothAsync(async (device, user) =>
        {
            await device.Board.PutAsync(user, new("first"));
            await device.Board.PutAsync(user, new("second"));
            await device.WhenAsync(state => state is { Unsaved: 0, Refused: [var only] } && only.Reason == $"{user} is too late.", Hang.Wait);
        });

        Assert.Contains("\"isConnected\":true", await app.Http.GetStringAsync(new Uri(app.Survivor, "devices/ann")), StringComparison.Ordinal);
        Assert.True(new LocalNames(ann.Peer.Journal).TryFind("notes/all", out var first));
        await app.Http.GetStringAsync(new Uri(app.Survivor, "forget"));
        await ForBothAsync(async (device, _) =>
        {
            await Eventually.Holds(() => !device.Peer.Journal.Contains(first, first), "the device has dropped the first generation");
            await device.WhenAsync(state => state.Status == SyncStatus.Online, Hang.Wait);
        });

        app.SetCheckBroken(true);
        await ForBothAsync(async (device, user) =>
        {
            await device.Board.PutAsync("contested", new(user));
            await device.Board.PutAsync($"{user} later", new("later"));
            await device.WhenAsync(state => state.Unsaved == 2 && state.Trouble?.Contains("cannot check your changes") == true, Hang.Wait);
        });
        await app.KillAsync();
        app.SetCheckBroken(false);
        ann.Server = bob.Server;

        await ForBothAsync((device, _) => device.WhenAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, Hang.Wait));
        await ForBothAsync((device, _) => Eventually.Holds(async () => await device.Board.CountAsync() == 5, "all accepted notes have arrived"));
        string winner = (await ann.Board.GetAsync("contested"))!.Title;
        await ForBothAsync(async (device, user) =>
        {
            Assert.Equal([winner, "first", "first", "later", "later"], (await device.Board.ToDictionaryAsync()).Values.Select(note => note.Title).Order());
            await device.WhenAsync(state => state.Refused.Count == (user == winner ? 1 : 2), Hang.Wait);
        });

        Task ForBothAsync(Func<TokenDevice, string, Task> step) => Task.WhenAll(step(ann, "ann"), step(bob, "bob"));
    }
}
