using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>Both drivers seal a space with rules that the app has not opened since its start.</summary>
[Trait("Category", "Long")]
public sealed class SealerRestartTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task After_a_restart_the_sealer_seals_what_it_had_stored_and_what_arrives_later(bool isNode)
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), bob = await OfflineDevice.StartAsync();
        var space = await ann.Node.Objects.CreateAsync(new ObjectsProtocol.Create(RuledPayloads.Create("seed", Rules)) { IsPrivate = true }, Cancel);
        await space.AddMemberAsync(bob.CardText, cancel: Cancel);
        var early = await NoteAsync(space, "early");
        await bob.HearAsync(space.Id, ann);
        // The next start loads only the objects that this pass has not marked. Both logs are equal, so no peer wakes the space either.
        await ann.Node.KeyUpkeep.MaintainAsync(Cancel);
        Assert.False(ann.Store.TryGetSetting(StoreKeys.UpkeepDone + space.Id, out _));

        await bob.RestartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var ofBob = await bob.Node.OpenAsync(space.Id, Cancel);
        await using var sealer = await RestartAsync(ann, isNode, bob.Node.Address());
        await WhenFinalAsync(ofBob, early);
        await WhenFinalAsync(ofBob, await NoteAsync(ofBob, "late"));
        Assert.Empty(await new SpaceHandle(ofBob, null).EquivocationsAsync(Cancel));
    }

    private static async Task<IAsyncDisposable> RestartAsync(OfflineDevice device, bool isNode, PeerAddress peer)
    {
        await device.DisposeAsync();
        if (isNode)
        {
            var objects = new ObjectSettings { PassivateAfter = TimeSpan.FromSeconds(1) };
            return await HhsNode.StartAsync(new() { Store = device.Store, Identity = device.Identity, Peers = [peer], Objects = objects }, null, Cancel);
        }
        var app = new LoopPeer(device.Store, WebSocketFrames.ConnectAsync, environment: PeerEnvironment.Default with { Identity = device.Identity });
        app.AddPeer(peer);
        return app;
    }

    private static Task<ContentHash> NoteAsync(ObjectHandle space, string key) => space.ApplyAsync(
        new SpaceMessages.Write(SpacePayloads.Transact([], [("Notes", RuledPayloads.Put(key, Literal.Map.Empty))], isReviewed: false)), Cancel);

    private static Task WhenFinalAsync(ObjectHandle space, ContentHash entry) =>
        Eventually.Holds(async () => (await new SpaceHandle(space, null).ExplainAsync(entry, Cancel)).IsFinal, "the entry is final");

    private const string Rules = """{ "maps": { "Notes": { "fields": {}, "add": {} } } }""";
}
