using System.Text;
using Hhs.Groups;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Searches the relay's file, including its deleted data, for the members' texts and keys.</summary>
internal sealed class RelayCheck(Club club)
{
    public Violation? FindSecret()
    {
        var founder = club.Founder.Group!.Replica;
        if (!Holds(founder.RosterLog.SealOf(founder.Roster.Head)!.Bytes.ToArray())) return new("plain", "the search does not find a seal on the relay's disk");
        if (Array.Find(Texts, text => Holds(Encoding.UTF8.GetBytes(text))) is { } plain) return new("plain", $"the relay holds '{plain}'");
        var seeds = founder.Roster.Chapters.Select(founder.Parts.Seeds.Of).OfType<Seed>();
        var keys = seeds.SelectMany(seed => new[] { seed.Bytes, seed.Key }).Append(founder.Parts.Secrets.GroupSecret).OfType<byte[]>();
        return keys.Any(Holds) ? new("plain", "the relay holds a key") : null;
    }

    private bool Holds(byte[] bytes) => club.Relay.Holds(bytes);

    private static readonly string[] Texts = [ClubRules.Secret, ClubRules.Receipts, "Only its holder", "transact"];
}
