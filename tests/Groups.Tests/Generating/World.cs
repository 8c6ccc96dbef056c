using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

internal enum SealerKind { Honest, Restored, Hostile, Device }

/// <summary>One generated history of a group, with real keys and real replicas.</summary>
/// <remarks>
/// <see cref="HonestMoves"/> and <see cref="HostileMoves"/> take turns, and a <see cref="Witness"/> checks each step of each honest node.
/// In the <see cref="Ending"/>, the <see cref="Keeper"/> removes all hostile parties, and the group must work. A seed decides everything.
/// </remarks>
internal sealed class World
{
    private readonly Dictionary<TestNode, Witness> _witnesses = [];
    private int _serial;

    public World(int seed)
    {
        (Dice, Kind) = (new(seed), (SealerKind)(seed % 4));
        Network = new(Kind == SealerKind.Device ? "ann1" : "relay", seed, rules: TrueBills.Rules);
        (Archive, Keeper) = (new(Network), Network.Ann);
        (Truth, Eavesdropper, Coalition) = (new(Archive), new(Archive), new(this));
        Array.ForEach([Network.Relay, Keeper], node => Watch(node));
    }

    public Dice Dice { get; }

    public SealerKind Kind { get; }

    public TestNetwork Network { get; }

    public Archive Archive { get; }

    public Truth Truth { get; }

    public Eavesdropper Eavesdropper { get; }

    public Coalition Coalition { get; }

    /// <summary>The device of the honest owner whom no honest party removes: the founder Ann, or her heir.</summary>
    public TestNode Keeper { get; set; }

    /// <summary>The relays whose keys are lost.</summary>
    public List<KeyId> LostRelays { get; } = [];

    public List<TestNode> Devices => [.. Network.Nodes.Where(node => node.Person is not null)];

    /// <summary>The honest writes in their order, except those that a restore has erased.</summary>
    public List<(TestNode Device, ContentHash Id)> Writes { get; } = [];

    /// <summary>The moves so far, for the report of a failure.</summary>
    public List<string> Trace { get; } = [];

    /// <summary>How often each notable situation has occurred.</summary>
    public SortedDictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    public Witness this[TestNode node] => _witnesses[node];

    public void Run()
    {
        var (honest, hostile) = (new HonestMoves(this), new HostileMoves(this));
        honest.Begin();
        for (int left = Dice.Of(40, 80, 140); left > 0; left--)
        {
            if (Dice.Chance(55)) honest.Move();
            else hostile.Move();
            Network.Skip(TimeSpan.FromSeconds(Dice.Of(0, 1, 1, 4, 12)));
            DeliverSome();
            ScrubSome();
        }

        new Ending(this, hostile).Run();
        Count("roster seals", Archive.Lines.Count);
        Count("repairs of hostile devices", Archive.Lines.Count(line => line.Seal is Takeover { IsRepair: true }));
        Count("takeovers by phrase", Archive.Lines.Count(line => line.Seal is Takeover { IsRepair: false }));
        Count("hostile requests sealed", Archive.Lines.Count(line => Archive.Untrusted.Contains(line.Request.Id)));
        Count("bases with now", Archive.Lines.Count(line => line.Request.Body is Request.Base { IsNow: true }));
        Count("tries of removed keys", Eavesdropper.Tries);
        foreach (var (_, use) in Truth.UsesOfFormat2) Count($"format 2: {use}");
    }

    public TestNode Watch(TestNode node)
    {
        _witnesses.Add(node, new(this, node));
        return node;
    }

    public bool HasStarted(KeyId key) => _witnesses.Keys.Any(node => node.Key == key);

    public int Next() => ++_serial;

    /// <summary>Returns a text that no other write has, and that a search does not find by chance.</summary>
    public string NextNote() => $"(note {Next()})";

    public void Count(string situation, int times = 1) => Counts[situation] = Counts.GetValueOrDefault(situation) + times;

    public ContentHash Write(TestNode device, string seat, bool frees = false)
    {
        var write = new SeatWrite(seat, frees ? null : device.Person!.Id, NextNote());
        Truth.Add(write);
        Writes.Add((device, device.Replica.Add(write.Transaction)));
        device.Advance();
        return Writes[^1].Id;
    }

    /// <summary>Connects a device to its line's sealer, and to the relay through which a device seals.</summary>
    public void ConnectToSealer(TestNode device)
    {
        var sealer = Network.Nodes.FirstOrDefault(node => node.Key == device.Roster.Sealer);
        if (sealer is not null) Network.Connect(device, sealer);
        if (sealer?.Person is not null && Network.Nodes.Contains(Network.Relay)) Network.Connect(device, Network.Relay);
    }

    /// <summary>Lets an owner's device make a new relay the sealer. Returns the relay.</summary>
    public TestNode MoveToNewRelay(TestNode owner)
    {
        var relay = Watch(Network.AddRelay($"relay {Network.Nodes.Count}.{_witnesses.Count}"));
        var wish = owner.Actions.TakeOver(owner.Person!.Phrase.Signing, relay.Key);
        Trace.Add($"  {owner.Name} takes over to {relay.Name} {wish.Error?.Detail}");
        owner.Advance();
        Network.Connect(owner, relay);
        return relay;
    }

    /// <summary>Lets the user of a device that is apart choose the sealer's line. Returns the reason if the device refuses.</summary>
    public Reject? TryFollowSealer(TestNode device)
    {
        var why = device.Actions.FollowSealer().Error;
        Trace.Add($"  {device.Name} follows the sealer {why?.Detail}");
        Count(why is null ? "choices of the sealer's line" : "refused choices of the sealer's line");
        device.Advance();
        return why;
    }

    /// <summary>Lets days pass. Each node runs once a day, with the connections that it has.</summary>
    public void PassDays(int days)
    {
        for (int day = 0; day < days; day++)
        {
            Network.Skip(TimeSpan.FromDays(1));
            foreach (var node in Network.Nodes) node.Advance();
            Network.Settle();
        }
    }

    // A host needs a while to scrub its store.
    private void ScrubSome()
    {
        foreach (var node in Network.Nodes.Where(node => node.Replica.Parts.Dropper.NeedsScrub && Dice.Chance(30))) node.Replica.Parts.Dropper.OnScrubbed();
    }

    private void DeliverSome()
    {
        if (Dice.Chance(60)) Network.Settle();
        for (int left = Dice.Below(12); left > 0; left--) Network.DeliverOne();
    }
}
