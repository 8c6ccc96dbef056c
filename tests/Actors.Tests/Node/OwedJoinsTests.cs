using Hhs.Actors.Node;
using Hhs.Actors.Tests.Mesh;

namespace Hhs.Actors.Tests.Node;

public sealed class OwedJoinsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-joins").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task Joins_that_a_stop_has_cut_short_go_on_at_the_next_start_without_anybody_opening_their_names()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] }, LogProbe.Config);
        var prices = await ann.MapAsync<string>("prices", cancel: Cancel);
        var open = (await prices.RecordAsync(Cancel)).Object;
        var notes = (await (await ann.PrivateMapAsync<string>("notes", cancel: Cancel)).RecordAsync(Cancel)).Object;
        await using (var bob = await HhsNode.StartAsync(new() { DataDirectory = _folder }, LogProbe.Config))
        {
            bob.Block(ann.KeyId);
            await (await bob.MapAsync<string>("prices", cancel: Cancel)).JoinAsync(await prices.InviteAsync(Cancel), Cancel);
            await (await bob.PrivateMapAsync<string>("notes", cancel: Cancel)).JoinAsync(await notes.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
            Assert.False(await MeshNet.Has(bob, open.Id) || await MeshNet.Has(bob, notes.Id));
        }

        await using var again = await HhsNode.StartAsync(new() { DataDirectory = _folder }, LogProbe.Config);
        again.Unblock(ann.KeyId);
        await Eventually.Holds(() => MeshNet.Has(again, open.Id), "the open object has come");
        await Eventually.Holds(async () => (await notes.MembersAsync(Cancel)).Count == 2, "Bob has come in");
    }
}
