using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Sends a few kilobytes that unpack to 64 MiB, and now and then a message that is longer than any may be.</summary>
internal sealed class Bomber(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override double TurnMs => 2000;

    protected override void Speak(Line line) => line.Say(Random.Next(8) switch
    {
        0 => LongNews,
        1 => LongJson,
        _ => Bomb.Value,
    });

    private static byte[] Long(byte first) => [first, .. new byte[WireLimits.MessageBytesMax]];

    private static readonly byte[] LongNews = Long(EntriesMessage.Announcement), LongJson = Long((byte)'{');

    private static readonly Lazy<byte[]> Bomb = new(() =>
    {
        var buffer = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(Position.Empty, [new(default, Position.Empty, Encoding.ASCII.GetBytes($"\"{new string('a', 64 << 20)}\""))], buffer);
        return buffer.Written.ToArray();
    });
}
