using Hhs.Actors.Attachments;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Whole peers, honest and hostile, with their disks and the connections between them, on one virtual clock and one thread.</summary>
internal sealed class PeerWorld
{
    private readonly Dictionary<string, IListener> _listeners = new(StringComparer.Ordinal);
    private readonly List<Wire> _wires = [];
    private readonly List<HonestPeer> _honest = [], _all = [];
    private bool _isPumping;

    public PeerWorld(int seed) => (World, Dials, Snapshots) = (new(seed) { AfterEach = Pump }, new(this), new(seed));

    public DialCheck Dials { get; }

    public World World { get; }

    public IReadOnlyList<HonestPeer> Honest => _honest;

    /// <summary>These, and peers that only help.</summary>
    public IReadOnlyList<HonestPeer> All => _all;

    /// <summary>Those of them that hold no history.</summary>
    public List<Phone> Phones { get; } = [];

    /// <summary>Whether any of these is a relay.</summary>
    public bool HasRelay => _all.Count > _honest.Count + Phones.Count;

    public int ConnectionsOf(HonestPeer peer) => Wires.Count(wire => wire.One.Owner == peer.Name || wire.Other.Owner == peer.Name);

    /// <summary>The rules of all peers for attachments; null in a world without any.</summary>
    public AttachmentSettings? Attachments { get; init; }

    /// <summary>Whether peers have disks and rules for attachments.</summary>
    public bool HasAlbum => Attachments is not null;

    /// <summary>Whether the first peer is a hub. It ranks as a node that listens, and so do some others.</summary>
    public bool HasHub { get; init; }

    /// <inheritdoc cref="Plan.HasFullDisk"/>
    public bool HasFullDisk { get; init; }

    /// <summary>Whether each peer must stay within its <see cref="Budgets"/>.</summary>
    public bool ChecksBudgets { get; init; } = true;

    /// <summary>Whether peers save snapshots by themselves, on their disks. Otherwise <see cref="Snapshots"/> saves them in memory.</summary>
    public bool HasSnapshotsOnDisk { get; init; }

    public SnapshotCheck Snapshots { get; }

    /// <summary>Told of a peer that has done a step.</summary>
    public Action<HonestPeer>? Stepped { get; set; }

    /// <summary>Whether faults are over.</summary>
    public bool IsCalm { get; set; }

    /// <summary>Connections that are open.</summary>
    public IReadOnlyList<Wire> Wires
    {
        get
        {
            _wires.RemoveAll(wire => wire.IsOver);
            return _wires;
        }
    }

    /// <summary>What has gone wrong on the way: an honest peer was taken for a bad one, or a bad one for another.</summary>
    public Violation? Unfair { get; private set; }

    /// <summary>Told of what an honest peer has written, before anybody else hears of it: of the object, and of the entry.</summary>
    public Action<HonestPeer, ContentHash, ContentHash>? Wrote { get; set; }

    /// <summary>Who answers in the place of whom.</summary>
    public Dictionary<string, string> Impostors { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether somebody on the way changes one of the first frames of connections that are made.</summary>
    public bool IsTampered { get; set; }

    /// <summary>Pairs of peers that cannot reach each other.</summary>
    public HashSet<(string, string)> Apart { get; } = [];

    public HonestPeer AddHonest(string name)
    {
        var peer = new HonestPeer(this, name, World.Random.Next());
        _honest.Add(peer);
        Start(peer);
        return peer;
    }

    /// <summary>Another machine with all that a peer has on its disk, its key included.</summary>
    public void AddTwin(HonestPeer of, int seed, Team team)
    {
        var twin = new HonestPeer(this, $"{of.Name}-twin", seed);
        twin.Disk.PutBack(of.Disk.Copy());
        _honest.Add(twin);
        Join(twin, team);
    }

    /// <summary>A peer that keeps the team's objects and passes them on, and knows none of their types.</summary>
    public void AddRelay(int seed, Team team) => Join(new(this, "relay", seed, new TypeRegistry()), team);

    /// <summary>A peer that comes later, and knows the first one and another.</summary>
    public HonestPeer AddGuest(int seed, Team team)
    {
        var guest = new HonestPeer(this, $"guest{_honest.Count}", seed);
        Start(guest);
        guest.Dial(_honest[0]);
        guest.Dial(_honest[^1]);
        _honest.Add(guest);
        team.Follow(guest);
        return guest;
    }

    /// <summary>A peer that holds parts of the team's objects.</summary>
    public void AddPhone(int seed, Team team)
    {
        var phone = new Phone(this, team, seed);
        Phones.Add(phone);
        Start(phone.Peer);
        foreach (var other in _honest) phone.Peer.Dial(other);
        phone.Enter();
    }

    private void Join(HonestPeer peer, Team team)
    {
        Start(peer);
        foreach (var other in _all) if (other != peer) peer.Dial(other);
        team.Follow(peer);
    }

    private void Start(HonestPeer peer)
    {
        _all.Add(peer);
        Listen(peer.Name, peer);
        peer.Start();
    }

    /// <summary>Whether all that a peer has stored of the team's objects is with others, too, so that it can be lost there.</summary>
    public bool IsElsewhere(HonestPeer loser, Team team) => IsElsewhere(loser, team.All.Concat(team.Album?.Photos.Select(photo => photo.Id) ?? []));

    /// <summary>The same for some objects.</summary>
    public bool IsElsewhere(HonestPeer loser, IEnumerable<ContentHash> objects) => objects
        .All(id => loser.Tab.Journal.ReadIndex(id)
            .All(entry => _honest.Exists(other => other != loser && HasIntact(other, id, entry.Header.Hash))));

    private static bool HasIntact(HonestPeer peer, ContentHash id, ContentHash entry) =>
        peer.IsUp && !peer.MaybeDamagedPhotos.Contains(id) && peer.Tab.Journal.Contains(id, entry);

    public void Found(Violation wrong) => Unfair ??= wrong;

    public void Listen(string name, IListener listener) => _listeners[name] = listener;

    /// <summary>Connects to a peer by its name, which is its host.</summary>
    public Task<IFrameTransport> ConnectAsync(string from, Uri address)
    {
        var frames = Connect(from, address);
        Dials.Note(from, address.Host, isInVain: frames is null);
        return frames is null ? Task.FromException<IFrameTransport>(new IOException("nobody is there")) : Task.FromResult<IFrameTransport>(frames);
    }

    /// <summary>The same for who need not wait; null if nobody is there.</summary>
    public Wire.End? Connect(string from, Uri address, bool isStranger = false)
    {
        string to = Impostors.GetValueOrDefault(address.Host, address.Host);
        if (Apart.Contains((from, to)) || Apart.Contains((to, from)) || !_listeners.TryGetValue(to, out var listener) || !listener.IsUp)
            return null;
        var wire = new Wire(World, from, to) { Unnoticed = (by, what) => { if (_all.Exists(peer => peer.Name == by)) Unfair ??= new("replay", $"{by} has taken a frame that was {what} between {from} and {to}"); } };
        if (IsTampered && World.Random.Next(2) == 0) (World.Random.Next(2) == 0 ? wire.One : wire.Other).TamperedFrame = World.Random.Next(3);
        // The last length in an original's answer may go past the end, and then says the same as the right one.
        if (listener is Roles.Refuser && wire.Other.TamperedFrame == 0) wire.Other.TamperedFrame = null;
        _wires.Add(wire);
        foreach (var end in (Wire.End[])[wire.One, wire.Other]) end.Passed = _all.Find(peer => peer.Name == end.Owner) is { } honest ? honest.Count : null;
        World.After(TimeSpan.FromMilliseconds(20), () =>
        {
            if (wire.IsOver) return;
            if (isStranger && listener is HonestPeer honest) honest.TakeFromStranger(wire.Other);
            else listener.Take(wire.Other);
        });
        return wire.One;
    }

    private void LookAt(HonestPeer peer)
    {
        if (Unfair is not null) return;
        Unfair = (ChecksBudgets ? Budgets.Overrun(this, peer) : null) ?? Dials.Haste;
        if (Impostors.Count > 0 && peer.Tab.Peers.FirstOrDefault(one => one.IsConnected && !peer.Tab.Sessions.Any(session => session.Remote is { } there && one.Address.StartsWith(there.KeyId.ToString(), StringComparison.Ordinal))) is { } taken)
            Unfair = new("impostor", $"{peer.Name} takes another one for {taken.Address}");
        foreach (var session in peer.Tab.Sessions)
        {
            if (session.PenaltyPoints < 10 || session.Remote is not { } remote) continue;
            if (_all.Find(other => other.Tab.Identity.KeyId == remote.KeyId) is { } honest) Unfair = new("honest", $"{peer.Name} has charged {honest.Name} {session.PenaltyPoints}");
        }
    }

    public void Pass(double seconds) => World.RunUntil(World.Now + TimeSpan.FromSeconds(seconds), () => Unfair is not null);

    public bool Until(double seconds, Func<bool> done) => World.RunUntil(World.Now + TimeSpan.FromSeconds(seconds), () => Unfair is not null || done()) && Unfair is null;

    /// <summary>Has all peers do what they can do without time passing.</summary>
    public void Pump()
    {
        if (_isPumping) return;
        _isPumping = true;
        try
        {
            int steps = 0;
            for (bool any = true; any;)
            {
                any = false;
                foreach (var peer in _all)
                {
                    if (!peer.Step()) continue;
                    any = true;
                    Stepped?.Invoke(peer);
                    if (Snapshots.Look(peer) is { } difference) Found(difference);
                    LookAt(peer);
                    if (++steps > StepsAtOnceMax) throw new InvalidOperationException($"{peer.Name} never runs out of work, though no time passes");
                }
            }
        }
        finally
        {
            _isPumping = false;
        }
    }

    private const int StepsAtOnceMax = 100_000;
}

/// <summary>Whoever takes connections.</summary>
internal interface IListener
{
    bool IsUp { get; }

    void Take(IFrameTransport frames);
}
