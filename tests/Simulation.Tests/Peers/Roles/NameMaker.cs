using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Invents predecessors by the thousand, with names that differ in a quarter of their bytes. Whoever asks for them is told of more.</summary>
internal sealed class NameMaker(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override void Speak(Line line)
    {
        var entries = Make(4, 250);
        line.Say(News(Position.Of(entries[0].Hash), entries));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (!SyncMessage.TryDecode(message.Span, out var said, out _)) return;
        if (said is SyncMessage.HeaderRequest ask && EntriesWriter.IsPackableRequestId(ask.RequestId)) line.Say(Answer(ask.RequestId, 1, Make(4, 4_000)));
    }

    private Entry[] Make(int count, int names)
    {
        int word = 8 * Random.Next(4);
        return [.. Enumerable.Range(0, count).Select(_ => Entry.Make(Literal.Map.Of(("action", "add"), ("nonce", $"{Random.Next()}")), Names()))];

        Position Names() => Position.Of([.. Enumerable.Range(0, names).Select(_ => Alike(word))]);
    }

    private ContentHash Alike(int word)
    {
        byte[] digest = new byte[ContentHash.SizeBytes];
        Random.NextBytes(digest.AsSpan(word, 8));
        return ContentHash.FromDigest(digest);
    }
}
