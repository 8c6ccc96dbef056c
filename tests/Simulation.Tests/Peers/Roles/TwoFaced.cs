using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Writes what anybody may write, tells each peer of another part of it, and withholds the rest.</summary>
internal sealed class TwoFaced(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Dictionary<ContentHash, Entry> _own = [];

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Open || Peek(line.Object) is not { } replica) return;
        var at = _own.Count > 0 && Random.Next(2) == 0 ? Position.Of(_own.Keys.ElementAt(Random.Next(_own.Count))) : replica.Log.Frontier;
        var entry = Operations.Entry(replica, Operations.Signed(replica.Object!, replica.Log.FrontierVersion, Random, Key), at);
        if (_own.Count < 200) _own.TryAdd(entry.Hash, entry);
        line.Say(Random.Next(2) == 0 ? News([entry.Hash]) : News([entry.Hash], entry));
    }

    // Headers are answered, payloads half of the time.
    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (!SyncMessage.TryDecode(message.Span, out var said, out _)) return;
        var asked = said switch
        {
            SyncMessage.HeaderRequest ask => (ask.RequestId, Start: ask.Start),
            SyncMessage.PayloadRequest ask => (ask.RequestId, Start: ask.Hashes),
            _ => default,
        };
        if (asked.Start is null || Random.Next(2) == 0) return;
        Entry[] known = [.. asked.Start.Where(_own.ContainsKey).Select(hash => _own[hash])];
        if (known.Length > 0 && EntriesWriter.IsPackableRequestId(asked.RequestId)) line.Say(Answer(asked.RequestId, Random.Next(3), known));
    }
}
