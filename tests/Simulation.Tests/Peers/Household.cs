using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>The secrets of all who deal with the team's private objects, and the person to whom each honest key belongs.</summary>
internal sealed class Household(int seed)
{
    private readonly Dictionary<KeyId, MemberSecret> _people = [];   // by their devices; some have several
    private readonly Random _random = new(~seed);

    /// <summary>Secrets of all who are not honest. They share all that they know.</summary>
    public List<MemberSecret> Hostile { get; } = [];

    /// <summary>Honest secrets that are given keys: member keys, paper devices and invitations. Each is checked by itself, since each can be lost.</summary>
    public List<MemberSecret> Devices { get; } = [];

    /// <summary>Paper devices of new recovery phrases.</summary>
    public List<MemberSecret> Papers { get; } = [];

    /// <summary>The person of each honest device, in the order in which the devices came.</summary>
    public IReadOnlyCollection<MemberSecret> Persons => _people.Values;

    public bool IsDevice(string key) => _people.ContainsKey(KeyId.Parse(key));

    public MemberSecret PersonOf(MemberSecret device) => _people[device.Signing.KeyId];

    public void Add(MemberSecret device, MemberSecret person)
    {
        _people.Add(device.Signing.KeyId, person);
        Devices.Add(device);
    }

    /// <summary>Gives a peer another member key; null if the peer is not running, or its disk is full.</summary>
    public MemberSecret? NewKey(HonestPeer peer, MemberSecret person)
    {
        if (!peer.IsUp || peer.IsSuspended) return null;
        try
        {
            var key = new MemberKeys(peer.Tab.Journal, peer.Tab.Identity).Add(new SeededRandom(_random.Next()));
            Add(key, person);
            return key;
        }
        catch (JournalException)
        {
            return null;
        }
    }

    /// <summary>The member keys that a peer's disk has now, the newest last.</summary>
    public static IReadOnlyList<MemberSecret> KeysOf(HonestPeer peer) => new MemberKeys(peer.Tab.Journal, peer.Tab.Identity).All;

    public static MemberSecret NewSecret(Random random) => new(SecretKey.Generate(new SeededRandom(random.Next())));
}
