using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>Sends the messages of this node's peer sessions to the other nodes, in one <see cref="SessionBatch"/> at a time for each node.</summary>
/// <remarks>
/// Only <see cref="RemoteSessionsActor"/> calls this class. A node gets <see cref="FromSessions"/> only after it has offered to read them.
/// The earlier, separate messages keep their place, because they reach their proxy's mailbox before a batch is unpacked.
/// </remarks>
internal sealed class SessionBatches(ITimerScheduler timers, IActorRef self, BatchDelays delays)
{
    private readonly Dictionary<Address, SessionBatch> _unsent = [];
    private readonly Dictionary<Address, IActorRef> _readers = [];

    /// <summary>Timer message: call <see cref="Send"/>.</summary>
    internal sealed record Due(Address Node);

    /// <summary>Records the actor that reads the batches for its node.</summary>
    public void AddReader(IActorRef reader) => _readers[reader.Path.Address] = reader;

    /// <summary>Forgets an actor that has stopped. Returns false if it was not a node's reader.</summary>
    public bool TryRemoveReader(IActorRef actor) => actor.Equals(_readers.GetValueOrDefault(actor.Path.Address)) && _readers.Remove(actor.Path.Address);

    public void Add(IActorRef proxy, PeerId peer, FromPeer message, bool isConfirmation)
    {
        BatchFor(proxy).Add(proxy, peer, message);
        SendWithin(proxy, isConfirmation ? delays.Confirmation : TimeSpan.Zero);
    }

    public void Add(IActorRef proxy, PeerId peer, Leave leave)
    {
        BatchFor(proxy).Add(proxy, peer, leave);
        SendWithin(proxy, TimeSpan.Zero);
    }

    public void AddEnded(IActorRef proxy, PeerId peer)
    {
        BatchFor(proxy).AddEnded(proxy, peer);
        SendWithin(proxy, TimeSpan.Zero);
    }

    public void AddDrained(IActorRef outbox, long route, int channel, int bytes, bool isPush)
    {
        int unreported = BatchFor(outbox).AddDrained(outbox, route, channel, bytes);
        bool mayWait = isPush && unreported <= UnreportedBytesMax;
        SendWithin(outbox, mayWait ? delays.Confirmation : delays.FlowControl);
    }

    public void Send(Address node)
    {
        if (!_unsent.Remove(node, out var batch)) return;
        batch.Timer.OnSent();
        if (_readers.TryGetValue(node, out var reader)) reader.Tell(batch.ToMessage(), self);
        else batch.SendSeparately(self);
    }

    /// <summary>Sends totals after the waiting reports, and the same way. A report that arrived after its total would count twice.</summary>
    public void SendAfterReports(IActorRef outbox, RoutesChecked answer)
    {
        Send(outbox.Path.Address);
        _readers.GetValueOrDefault(outbox.Path.Address, outbox).Tell(answer, self);
    }

    private SessionBatch BatchFor(IActorRef receiver)
    {
        var node = receiver.Path.Address;
        if (!_unsent.TryGetValue(node, out var batch)) _unsent.Add(node, batch = new(new(timers, self, new Due(node))));
        return batch;
    }

    private void SendWithin(IActorRef receiver, TimeSpan delay)
    {
        var batch = BatchFor(receiver);
        if (batch.IsFull) Send(receiver.Path.Address);
        else batch.Timer.SendWithin(delay);
    }

    // An object must not pause for a report that waits. Its lowest limit for a device's unsent bytes is the first window of a response, 4 KiB.
    private const int UnreportedBytesMax = 2 << 10;
}
