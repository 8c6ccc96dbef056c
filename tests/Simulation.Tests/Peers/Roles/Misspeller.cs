using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Does and says what honest peers do, with something wrong in it: before it signs, after that, in where it stands, or in the message.</summary>
internal sealed class Misspeller(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Dictionary<ContentHash, Entry> _made = [];

    // As one who may write it gets further.
    protected override SecretKey Key { get; } = seed % 4 == 0 ? SecretKey.Generate(new Protocols.Tests.Sync.SeededRandom(seed)) : team.Members[seed % 2];

    // Each mistake costs everybody a signature: what is wrong is refused no less in the calm, only more rarely.
    protected override double TurnMs => World.IsCalm ? 4000 : 400;

    protected override void Speak(Line line)
    {
        if (Peek(line.Object) is not { Object: { } obj } replica) return;
        // A message that nobody can read is held against it, an entry that the type refuses is not.
        if (Random.Next(30) == 0) line.Say(Misspelt(Question(line.Object, replica)));
        Entry[] entries = [.. Enumerable.Range(0, 4).Select(_ => Operations.Entry(replica, PayloadFor(obj, replica.Log.FrontierVersion), PlaceIn(replica.Log)))];
        foreach (var entry in entries) if (_made.Count < 200) _made.TryAdd(entry.Hash, entry);
        line.Say(Random.Next(10) == 0 ? News([entries[0].Hash]) : News(Position.Of([.. entries.Select(entry => entry.Hash)]), entries));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (!SyncMessage.TryDecode(message.Span, out var said, out _) || Peek(line.Object) is not { } replica) return;
        foreach (var answer in AnswersTo(said, replica)) line.Say(Random.Next(4) > 0 ? Bytes(answer) : Misspelt(answer));
    }

    private Literal PayloadFor(ReplicatedObject obj, DagVersion at)
    {
        var meant = obj is GuardedObject { Authority: not null } or ReplicatedSet { Authority: not null } && Random.Next(5) == 0 && Peek(Team.Capabilities) is { } capabilities
            ? CapabilityPayloads.RefAdvance(Team.Capabilities, PlaceIn(capabilities.Log)) : Operations.Next(obj, at, Random, Key);
        bool isSignedLast = Random.Next(4) > 0;
        if (isSignedLast && Misspelling.Of(meant, Random, Other) is Literal.Map wrong) meant = wrong;
        var signed = Operations.Sign(obj, meant, at, Key);
        return isSignedLast ? signed : Misspelling.Of(signed, Random, Other);
    }

    // Mostly where it belongs; else nowhere, on what is not there, or on an entry and one below it.
    private Position PlaceIn(DagLog log) => Random.Next(16) switch
    {
        0 => Position.Empty,
        1 => Position.Of(Invented()),
        2 => Position.Of([.. log.Frontier, log.HashOf(Random.Next(log.Count))]),
        3 => Position.Of(log.HashOf(Random.Next(log.Count))),
        _ => log.Frontier,
    };

    // Some value out of what the team has written.
    private Literal Other()
    {
        if (Peek(Team.All[Random.Next(Team.All.Length)]) is not { Object: { } obj } replica) return Literal.Map.Empty;
        Literal value = obj.Scope.PayloadOf(Random.Next(replica.Log.Count));
        while (value is Literal.Map { Count: > 0 } map && Random.Next(4) > 0) value = map.Entries[Random.Next(map.Count)].Value;
        return value;
    }

    private SyncMessage Question(ContentHash id, Replica replica)
    {
        string request = $"{Random.NextInt64():x16}";
        var some = replica.Log.HashOf(Random.Next(replica.Log.Count));
        return Random.Next(5) switch
        {
            0 => new SyncMessage.HeaderRequest(request, id, [some], [], MaxHeaders: 10, AutoPayload: false),
            1 => new SyncMessage.PayloadRequest(request, id, [some]),
            2 => new SyncMessage.NewFrontier(id, replica.Log.Frontier),
            3 => new SyncMessage.InitRequest(id),
            _ => new SyncMessage.CancelRequest(request),
        };
    }

    private IEnumerable<SyncMessage> AnswersTo(SyncMessage said, Replica replica)
    {
        switch (said)
        {
            case SyncMessage.HeaderRequest ask:
                NamedHeader[] headers = [.. ask.Start.Where(_made.ContainsKey).Select(hash => new NamedHeader(hash, _made[hash].Header))];
                return [new SyncMessage.HeaderResponseMeta(ask.RequestId, HeaderCount: headers.Length, Complete: true, PayloadCount: 0),
                    new SyncMessage.HeaderBatch(ask.RequestId, 0, headers)];
            case SyncMessage.PayloadRequest ask:
                Entry[] entries = [.. ask.Hashes.Where(_made.ContainsKey).Select(hash => _made[hash])];
                return [new SyncMessage.PayloadResponseMeta(ask.RequestId, entries.Length), .. entries.Select((entry, i) => new SyncMessage.PayloadMsg(ask.RequestId, i, entry.Hash, entry.Payload))];
            case SyncMessage.InitRequest: return [new SyncMessage.InitResponse(replica.Id, replica.Object!.Scope.PayloadOf(0))];
            default: return [];
        }
    }

    private byte[] Misspelt(SyncMessage message) =>
        LiteralReader.TryRead(Bytes(message), out var literal, out _) ? JsonText.Write(Misspelling.Of(literal, Random, Other)) : [];
}
