using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Sends the same entry again and again: a kilobyte that unpacks to a megabyte.</summary>
internal sealed class Repeater(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private byte[]? _news;

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Open || Peek(line.Object) is not { } replica) return;
        if (_news is null)
        {
            var entry = Operations.Entry(replica, Literal.Map.Of(("action", "add"), ("text", new string('a', 900_000))), [replica.Id]);
            _news = News([entry.Hash], entry);
        }
        for (int i = 0; i < 100; i++) line.Say(_news);
    }
}
