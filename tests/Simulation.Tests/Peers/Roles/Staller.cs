using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A member who has others wait for a version of the capability object that nobody has, and piles large entries on top.</summary>
internal sealed class Staller(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    // Some name as many versions as they can, so that a few entries fill the room; and more than that.
    private readonly bool _isWide = seed % 2 == 0;

    protected override SecretKey Key => Team.Members[1];

    protected override double TurnMs => _isWide ? 2000 : 500;

    protected override int CallsToEach => _isWide ? 2 : 1;

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Guarded || Peek(line.Object) is not { } replica) return;
        var advance = CapabilityPayloads.RefAdvance(Team.Capabilities, Position.Of([.. Enumerable.Range(0, _isWide ? Random.Next(900, 1_050) : 1).Select(_ => Invented())]));
        var below = Operations.Entry(replica, CommandHelpers.Sign(replica.Object!, advance, replica.Log.FrontierVersion, Key), replica.Log.Frontier);
        var above = Operations.Entry(replica, Literal.Map.Of(("action", "add"), ("text", new string((char)('a' + Random.Next(26)), 30_000))), [below.Hash]);
        line.Say(News([above.Hash], below, above));
    }
}
