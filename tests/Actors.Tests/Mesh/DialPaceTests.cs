using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Mesh;

/// <summary>The bounds on dials, as the mesh keeps them.</summary>
public sealed class DialPaceTests
{
    private static readonly MeshSettings Seldom = new() { RedialMin = TimeSpan.FromMinutes(1), RedialMax = TimeSpan.FromMinutes(1) };

    [Fact(Timeout = Hang.Test)]
    public async Task At_most_DialsMax_dials_run_at_once_and_the_others_follow()
    {
        var transport = new DialRecorder(hold: true);
        await using var node = await StartAsync(transport, Seldom with { DialsMax = 3, DialsPerSecondMax = 1000 }, peers: 8);
        for (int dialled = 3; ; dialled = Math.Min(dialled + 3, 8))
        {
            await Eventually.Holds(() => transport.Dials.Count == dialled, $"{dialled} dials");
            await node.Peers.ListAsync();   // the mesh has answered, and so would have dialled more before
            Assert.Equal(dialled, transport.Dials.Count);
            Assert.InRange(transport.UnderWay, 1, 3);
            if (dialled == 8) break;
            transport.FailAll();
        }
        Assert.Equal(8, transport.Dials.Select(d => d.To).Distinct().Count());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task At_most_DialsPerSecondMax_dials_start_per_second()
    {
        var transport = new DialRecorder();
        await using var node = await StartAsync(transport, Seldom with { DialsMax = 100, DialsPerSecondMax = 4 }, peers: 0);
        var asked = transport.Now;
        AddPeers(node, 10);
        await Eventually.Holds(() => transport.Dials.Count == 10, "all are dialled");
        // On a busy machine a dial is noted any time after it was begun, and never before.
        foreach (var (i, dial) in transport.Dials.Index()) Assert.InRange(dial.At - asked, TimeSpan.FromSeconds(i / 4), TimeSpan.MaxValue);
    }

    private static async Task<HhsNode> StartAsync(DialRecorder transport, MeshSettings mesh, int peers)
    {
        var node = await HhsNode.StartAsync(new HhsSettings { Mesh = mesh, ExtraTransports = [transport] }, LogProbe.Config);
        var set = await MeshNet.NewSet(node, "something to talk about");
        await set.Object.ProgressAsync();   // the mesh knows the set by now; as it learns of the first one, it dials everybody again
        AddPeers(node, peers);
        return node;
    }

    private static void AddPeers(HhsNode node, int peers)
    {
        for (int i = 0; i < peers; i++) node.Peers.Add(new(MeshNet.NewKey().KeyId.Hash, new Uri($"nobody://peer{i}")));
    }
}
