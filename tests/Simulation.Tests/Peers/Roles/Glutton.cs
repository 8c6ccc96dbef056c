using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Asks for all pieces of all photos again and again, reads slowly, and leaves each topic only to come back.</summary>
internal sealed class Glutton(PeerWorld world, string name, int seed, Team team) : PhotoRole(world, name, seed, team)
{
    protected override double TurnMs => World.IsCalm ? 5000 : 500;

    protected override int Slowness { get; } = seed % 2 == 0 ? 1_000 : 100;

    protected override void Speak(Line line, Photo photo)
    {
        string id = $"{Random.NextInt64():x16}";
        line.Say(Random.Next(2) == 0
            ? new SyncMessage.HeaderRequest(id, photo.Id, [photo.Entries[^1].Hash], [], int.MaxValue, true) { Packed = true }
            : new SyncMessage.PayloadRequest(id, photo.Id, [.. photo.Entries.Select(entry => entry.Hash)]) { Packed = Random.Next(2) == 0 });
        if (Random.Next(3) == 0) line.ComeAgain();
    }
}
