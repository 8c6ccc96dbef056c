using System.Runtime.CompilerServices;
using Hhs.Loop;
using Hhs.Peer.Sessions;

namespace Hhs.Login;

/// <summary>The <see cref="Replayer"/> of each collection. A replayer lives as long as its collection.</summary>
internal sealed class Replayers(OpenObjects objects, Connections connections)
{
    private readonly ConditionalWeakTable<ServerCollection, Replayer> _replayers = [];

    public PendingRefusals Pending { get; } = new(objects.Journal);

    public Replayer Of(ServerCollection collection)
    {
        if (!_replayers.TryGetValue(collection, out var replayer)) _replayers.Add(collection, replayer = new(collection, objects, connections, Pending));
        return replayer;
    }
}
