using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Tells of what honest peers write before they do, and answers each question just before it is given up.</summary>
internal sealed class Dripper(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override double TurnMs => 200;

    protected override bool ClaimsCopies => true;

    // One that is asked for headers first keeps back the payloads.
    protected override bool TakesEntries { get; } = seed % 2 == 0;

    protected override void Speak(Line line)
    {
        if (Peek(line.Object) is { } replica) line.Say(News(replica.Log.Frontier));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (!SyncMessage.TryDecode(message.Span, out var said, out _)) return;
        if (said is SyncMessage.HeaderRequest { Start: [var wanted, ..] } ask && Peek(line.Object) is { } replica && replica.Log.TryIndex(wanted, out int index))
        {
            var entry = Operations.Stored(replica, index);
            if (ask.Packed) Later(line, Answer(ask.RequestId, 1, [entry]));
            else
            {
                line.Say(new SyncMessage.HeaderResponseMeta(ask.RequestId, HeaderCount: 1, Complete: false, PayloadCount: 0));
                line.Say(new SyncMessage.HeaderBatch(ask.RequestId, 0, [new(entry.Hash, entry.Header)]));
            }
        }
        else if (said is SyncMessage.PayloadRequest payloads) Later(line, Bytes(new SyncMessage.PayloadResponseMeta(payloads.RequestId, payloads.Hashes.Count)));
    }

    private void Later(Line line, byte[] answer) => World.World.After(TimeSpan.FromMilliseconds(Random.Next(500, 9_900)), () => line.Say(answer));
}
