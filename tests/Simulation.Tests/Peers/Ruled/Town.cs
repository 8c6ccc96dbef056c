using Hhs.Model.Hashing;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The world of one run: a ruled space with a forum and a time bank, its members' devices, and a relay.</summary>
internal sealed class Town
{
    private readonly Dictionary<string, MemberSecret> _persons = [];

    public Town(Plan plan, PeerWorld world)
    {
        World = world;
        var random = new Random(plan.Seed);
        Relay = new(this, world.AddHonest("relay"), person: null, cheats: false);
        string[] later = ["ann2", "bob2", "cy1", "olga2"];
        random.Shuffle(later);
        foreach (string name in Founding.Concat(later).Take(plan.Honest)) AddDevice(name, random);
        (Entries, Seals) = (new(this), new(Founder.Person.Id));
        SealerCheck = new(this);
    }

    public PeerWorld World { get; }

    public ContentHash Id { get; private set; }

    public TownPeer Relay { get; }

    public List<TownPeer> Devices { get; } = [];

    public IEnumerable<TownPeer> Peers => Devices.Prepend(Relay);

    /// <summary>The owner's first device. It is honest, and is never revoked.</summary>
    public TownPeer Founder => Devices[0];

    public TownEntries Entries { get; }

    public SealOracle Seals { get; }

    public SealerCheck SealerCheck { get; }

    public RuledCounters Counters { get; } = new();

    /// <summary>The entries that a cheating device wrote without the writer's checks.</summary>
    public HashSet<ContentHash> Cheats { get; } = [];

    /// <summary>Those of them that are encrypted with a key which not all readers got.</summary>
    public HashSet<ContentHash> Withheld { get; } = [];

    /// <summary>The entries whose last copy was on a disk that a backup has replaced.</summary>
    public HashSet<ContentHash> Destroyed { get; } = [];

    /// <summary>The number of actions that <see cref="After"/> still has to run.</summary>
    public int PendingSteps { get; private set; }

    /// <summary>Creates the space on the founder's device. The others fetch it.</summary>
    public void Create(Random random)
    {
        byte[] salt = new byte[32];
        random.NextBytes(salt);
        var rules = RuledPayloads.Create("town", TownRules.TextOf(null));
        Id = Founder.Peer.Create(PrivateWriter.Create(rules, Founder.Key, [Owner.Create(Founder.Person)], Founder.Card, salt));
        foreach (var peer in Peers) peer.Peer.Follow(Id);
    }

    /// <summary>Returns the id of the person who has a device's key or a recovery phrase's key.</summary>
    public string PersonOf(string key) => Devices.Find(device => device.Key.Id == key)?.Person.Id ?? key;

    /// <summary>Schedules a step, or the rest of one.</summary>
    public void After(double seconds, Action action)
    {
        PendingSteps++;
        World.World.After(TimeSpan.FromSeconds(seconds), () =>
        {
            PendingSteps--;
            action();
        });
    }

    public void Fail(string law, string message) => World.Found(new(law, message));

    private void AddDevice(string name, Random random)
    {
        string person = name[..^1];
        if (!_persons.TryGetValue(person, out var phrase)) _persons[person] = phrase = Household.NewSecret(random);
        bool cheats = person == "bob" || (name is "max1" or "cy1" or "olga2" && random.Next(3) == 0);
        var peer = World.AddHonest(name);
        peer.Dial(Relay.Peer);
        if (Devices.Count > 0 && random.Next(5) == 0) peer.Dial(random.Pick(Devices).Peer);
        Devices.Add(new(this, peer, phrase, cheats) { HasSubscriber = random.Next(2) == 0 });
    }

    /// <summary>The devices that are members before the first step: those of the owner, a cheater, a manager and a writer.</summary>
    public static readonly string[] Founding = ["olga1", "bob1", "max1", "ann1"];
}
