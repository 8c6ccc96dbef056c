using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace Hhs.Cluster.Tests;

/// <summary>Takes those nodes for dead that a test has killed, and no others: on a busy machine the heartbeats of the living may be as late as they like.</summary>
/// <remarks>How long the silence of a real process has to last is tested with <c>hhs serve</c>, in Partitions.</remarks>
internal sealed class Pulse : FailureDetector
{
    private static readonly ConcurrentDictionary<Address, int> Heard = new();
    // Not by address, because a node of a later test can get a dead node's port.
    private static readonly ConcurrentDictionary<UniqueAddress, bool> Dead = new();
    private UniqueAddress? _of;

    /// <summary>Made by Akka, one for each node that is watched.</summary>
    public Pulse(Config config, EventStream events) => _ = (config, events);

    public static void Stops(ActorSystem node) => Dead[Akka.Cluster.Cluster.Get(node).SelfUniqueAddress] = true;

    public static void Resumes(ActorSystem node) => Dead.TryRemove(Akka.Cluster.Cluster.Get(node).SelfUniqueAddress, out _);

    /// <summary>How many heartbeats of the node others have heard.</summary>
    public static int Count(Address node) => Heard.GetValueOrDefault(node);

    public override bool IsAvailable => _of is null || !Dead.ContainsKey(_of);

    public override bool IsMonitoring => _of is not null;

    // Akka does not say whose detector this is; the answer to a heartbeat, which is being processed, names that node. Its type is internal.
    public override void HeartBeat()
    {
        object? message = InternalCurrentActorCellKeeper.Current?.CurrentMessage;
        if (message?.GetType().Name != "HeartbeatRsp") return;
        _of = (UniqueAddress)message.GetType().GetProperty("From")!.GetValue(message)!;
        Heard.AddOrUpdate(_of.Address, 1, (_, count) => count + 1);
    }
}
