using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Restore;

/// <summary>The Hhs store is lost without a backup. The history of Ann's scope was forgotten, and that of Bob's was not.</summary>
[Trait("Category", "Long")]
public sealed class LostStoreTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task After_a_declared_loss_the_offline_writes_of_all_scopes_reach_the_tables()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await using RowsDevice ann = await app.DeviceAsync(1), bob = await app.DeviceAsync(2);
        await LoseTheStoreAsync(app, ann, bob, declare: true);

        ann.GoOnline();
        bob.GoOnline();

        await AssertSavedAsync(app, ann, bob);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_an_undeclared_loss_the_offline_writes_of_all_scopes_wait_until_the_operator_confirms_the_forgetting()
    {
        await using var app = await CareApp.StartAsync(Provider.Sqlite);
        await using RowsDevice ann = await app.DeviceAsync(1), bob = await app.DeviceAsync(2);
        await LoseTheStoreAsync(app, ann, bob, declare: false);

        ann.GoOnline();
        await ann.Peer.SyncStatesAsync(ann.Name).FirstAsync(state => state.Trouble is { } trouble && trouble.Contains("withholds"));
        // The recovery waits for Ann's withheld copy, so it also holds the writes to Bob's scope.
        bob.GoOnline();
        await bob.Peer.SyncStatesAsync(bob.Name).FirstAsync(state => state is { Unsaved: > 0, Trouble: { } trouble } && trouble.Contains("recovering"));
        Assert.Equal(("saved", "saved"), (await app.NotesAsync(1), await app.NotesAsync(2)));

        await app.Server.Services.GetRequiredService<HhsStorage>().ResolveErasuresAsync(confirm: true);

        await AssertSavedAsync(app, ann, bob);
    }

    private static async Task LoseTheStoreAsync(CareApp app, RowsDevice ann, RowsDevice bob, bool declare)
    {
        await app.Server.Family.Maps.ForgetHistoryAsync("1");
        foreach (var (device, key) in new[] { (ann, "Visit:1"), (bob, "Visit:2") })
        {
            await CareApp.SaveNoteAsync(device, key, "saved");
            await device.GoOfflineAsync();
            await device.SetAsync(key, "notes", "offline");
        }
        await app.Server.StopAsync();
        app.RestoreHhsStore(declare);
        await app.Server.StartAsync();
    }

    private static async Task AssertSavedAsync(CareApp app, RowsDevice ann, RowsDevice bob)
    {
        Assert.All(await Task.WhenAll(ann.ReasonsAsync(), bob.ReasonsAsync()), Assert.Empty);
        Assert.Equal(("offline", "offline"), (await app.NotesAsync(1), await app.NotesAsync(2)));
        await app.AssertNoAlarmAsync();
    }
}
