using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A node without packed entries that tells of entries, and shows headers that are others, lead nowhere or have no payloads.</summary>
internal sealed class HeaderLiar(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Dictionary<ContentHash, Entry> _told = [];

    protected override bool TakesEntries => false;

    protected override int CallsToEach => 2;

    protected override double TurnMs => 2000;

    protected override void Speak(Line line)
    {
        if (Random.Next(8) == 0) for (int i = 0; i < 12; i++) line.Say(new SyncMessage.PayloadResponseMeta($"{Random.NextInt64():x16}", 1));
        if (Peek(line.Object) is not { } replica) return;
        // Of those that lead nowhere two take all the room that there is for headers, and one of the largest more than a peer may have.
        int nowhere = Random.Next(3) switch { 0 => 3_250, 1 => 3_600, _ => 0 };
        var below = Operations.Entry(replica, Payload(), replica.Log.Frontier);
        var above = Operations.Entry(replica, Payload(), Position.Of([below.Hash, .. Enumerable.Range(0, nowhere).Select(_ => Invented())]));
        if (_told.Count > 100) _told.Clear();
        (_told[below.Hash], _told[above.Hash]) = (below, above);
        line.Say(new SyncMessage.NewFrontier(line.Object, [above.Hash]));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (!SyncMessage.TryDecode(message.Span, out var said, out _)) return;
        if (said is SyncMessage.PayloadRequest payloads) line.Say(Random.Next(2) == 0 ? Bytes(new SyncMessage.PayloadResponseMeta(payloads.RequestId, 0)) : Answer(payloads.RequestId, 1, [.. _told.Values.Take(1)]));
        else if (said is SyncMessage.HeaderRequest { Start: [var start, ..] } ask && _told.TryGetValue(start, out var above)) Show(line, ask.RequestId, above);
    }

    private void Show(Line line, string request, Entry above)
    {
        Entry[] shown = [above, .. above.Header.PrevEntryHashes.Where(_told.ContainsKey).Select(hash => _told[hash])];
        NamedHeader[] headers = [.. shown.Select(entry => new NamedHeader(entry.Hash, entry.Header))];
        if (Random.Next(4) == 0) headers[^1] = headers[^1] with { Hash = headers[0].Hash };
        bool hasPayloads = Random.Next(2) == 0;
        line.Say(new SyncMessage.HeaderResponseMeta(request, headers.Length, true, hasPayloads ? headers.Length : 0));
        line.Say(new SyncMessage.HeaderBatch(request, 0, headers));
        // The payload of what stands on the other comes first, and fills the room for such.
        if (hasPayloads) line.Say(Answer(request, 1, [above]));
    }

    private Literal.Map Payload() => Literal.Map.Of(("action", "add"), ("nonce", $"{Random.Next()}"), ("text", Text));

    private static readonly Literal Text = new string('a', 300_000);
}
