using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Cluster.Tests;

/// <summary>A cluster is one device, and can be the sealer of a space with rules.</summary>
public sealed class SealerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_cluster_seals_a_members_transaction_and_each_of_its_nodes_can_appoint_a_sealer()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        await cluster.ReadyAsync();
        var space = await cluster[0].Objects.CreateAsync(new ObjectsProtocol.Create(RuledPayloads.Create("seed", Rules)) { IsPrivate = true }, Cancel);
        string words = (await cluster[0].Devices.WordsAsync(Cancel))!;
        await using var bob = await HhsNode.StartAsync(new() { Peers = [cluster[0].Address()] });
        await space.AddMemberAsync(await bob.Devices.CardAsync(Cancel), cancel: Cancel);
        var ofBob = await bob.FollowAsync(space.Id);
        await ofBob.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => await ofBob.FindSealerAsync(Cancel) is not null, "Bob can read the space");
        await WhenFinalAsync(ofBob, await NoteAsync(ofBob));

        // One of the two nodes does not run the space.
        foreach (var (node, sealer) in new[] { (cluster[0], bob.KeyId), (cluster[1], cluster[1].KeyId) })
        {
            var handle = await node.OpenAsync(space.Id, Cancel);
            await handle.AppointSealerAsync(words, sealer, Cancel);
            Assert.Equal(sealer, (await handle.SealerAsync(Cancel)).Device);
            await WhenFinalAsync(handle, await NoteAsync(handle));
        }
    }

    private static Task<ContentHash> NoteAsync(ObjectHandle space)
    {
        var put = RuledPayloads.Put(SystemRandom.NewSeed(), Literal.Map.Empty);
        return space.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Transact([], [("Notes", put)], isReviewed: false)), Cancel);
    }

    private static Task WhenFinalAsync(ObjectHandle space, ContentHash entry) =>
        Eventually.Holds(async () => (await new SpaceHandle(space, null).ExplainAsync(entry, Cancel)).IsFinal, "the entry is final");

    private const string Rules = """{ "maps": { "Notes": { "fields": {}, "add": {} } } }""";
}
