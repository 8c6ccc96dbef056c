using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Says that it has all of each photo, and serves nothing, or the first entry alone.</summary>
internal sealed class Promiser(PeerWorld world, string name, int seed, Team team) : PhotoRole(world, name, seed, team)
{
    private readonly bool _servesFirst = seed % 2 == 0;

    protected override bool ClaimsCopies => true;

    protected override double TurnMs => 2000;

    protected override void Speak(Line line, Photo photo) => line.Say(News([photo.Entries[^1].Hash]));

    protected override void Heard(Line line, Photo photo, SyncMessage said)
    {
        if (said is not SyncMessage.InitRequest) return;
        if (_servesFirst) line.Say(new SyncMessage.InitResponse(photo.Id, photo.Entries[0].Payload));
        Speak(line, photo);
    }
}
