using Hhs.Actors.Node;
using Hhs.Actors.Tests.Mesh;

namespace Hhs.Actors.Tests.Collections;

/// <summary>The nodes of a test of collections, stopped after it.</summary>
public abstract class TwoNodes : IAsyncLifetime
{
    private readonly List<HhsNode> _nodes = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected async Task<HhsNode> StartAsync()
    {
        _nodes.Add(await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Mesh = MeshNet.Quick }, LogProbe.Config));
        return _nodes[^1];
    }

    // A block takes a moment, in which a write can still get through.
    protected async Task PartAsync()
    {
        _nodes[0].Peers.Block(_nodes[1].KeyId);
        foreach (var node in _nodes[..2]) await MeshNet.PeerCount(node, 0);
    }

    protected void Meet() => _nodes[0].Peers.Unblock(_nodes[1].KeyId);

    // Nothing may be here yet.
    protected static async Task<bool> IsThere(Func<Task<bool>> question)
    {
        try
        {
            return await question();
        }
        catch (ObjectNotHereException)
        {
            return false;
        }
    }
}
