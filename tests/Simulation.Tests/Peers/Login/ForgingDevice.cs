using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;
using Hhs.Protocols;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A modified client of a user who may write. It pushes entries that have passed neither the library's commands nor its own replica.</summary>
internal sealed class ForgingDevice(ServerWorld world) : SimulatedDevice(world, "forger", new("forger"))
{
    private readonly List<Entry> _sent = [];

    public void Forge(Random random) => Post(() =>
    {
        if (!IsOpen || Copy?.Replica.Object is not { } target || Peer.Sessions is not [{ IsOpen: true } session]) return;
        if (Collection!.SigningGrants?.Append(Copy) is not null) Peer.Replicas.MarkForCommit((FullCopyDriver)Peer.Replicas.GetOrOpen(target.Id));
        bool isRepeated = _sent.Count > 0 && random.Next(6) == 0;
        var entry = isRepeated ? _sent[random.Next(_sent.Count)] : NewEntry(target, random);
        _sent.Add(entry);
        Trace($"pushes {entry.Hash.Short}: {((Literal.Map)entry.Payload).Without(SignedPayload.Signature)}");
        var message = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(Position.Of([entry.Hash]), [new(entry.Header, JsonText.Write(entry.Payload))], message);
        session.Send($"{target.Id}", message.Written.ToArray(), () => { });
    });

    private Entry NewEntry(ReplicatedObject target, Random random)
    {
        var log = target.Scope.Log;
        bool isBackDated = random.Next(2) == 0;
        var at = isBackDated ? log.VersionOf(random.Next(log.Count / 2, log.Count)) : log.FrontierVersion;
        var key = random.Next(10) == 0 ? SecretKey.Generate(new SeededRandom(random.Next())) : Collection!.Keys.Signing;
        var payload = World.Workload.Forge(target, World.Workload.NewToken(this, random), random);
        var signed = target is ReplicatedSpace space ? space.Sign(payload, at, key) : CommandHelpers.Sign(target, payload, at, key);
        // The gate does not check the server's own entries, so it must not believe the author's name alone.
        if (random.Next(10) == 0) signed = signed.With(SignedPayload.Author, $"{World.Server.Peer.Identity.KeyId}");
        return Entry.Make(signed, log.PositionOf(at));
    }
}
