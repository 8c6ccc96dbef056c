namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Sends what it hears back with some bytes changed, cut off or put together.</summary>
internal sealed class Garbler(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly List<byte[]> _heard = [];

    protected override void Speak(Line line)
    {
        if (_heard.Count == 0) return;
        byte[] one = [.. _heard[Random.Next(_heard.Count)]], other = _heard[Random.Next(_heard.Count)];
        for (int changes = Random.Next(4); changes > 0 && one.Length > 0; changes--) one[Random.Next(one.Length)] = (byte)Random.Next(256);
        line.Say(Random.Next(3) switch
        {
            0 => one,
            1 => one[..Random.Next(one.Length)],
            _ => [.. one[..Random.Next(one.Length)], .. other[Random.Next(other.Length)..]],
        });
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (message.Length == 0) return;
        if (_heard.Count < 200) _heard.Add(message.ToArray());
        else _heard[Random.Next(_heard.Count)] = message.ToArray();
    }
}
