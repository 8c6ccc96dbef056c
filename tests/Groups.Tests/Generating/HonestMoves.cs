using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>The moves of unmodified apps and their users, and the accidents of their machines.</summary>
internal sealed class HonestMoves(World world)
{
    private readonly Dictionary<TestNode, Backup> _backups = [];
    private readonly Dictionary<TestNode, byte[]> _snapshots = [];

    /// <summary>The keeper admits the honest Bob and the hostile Xia.</summary>
    public void Begin()
    {
        Network.Connect(world.Keeper, Network.Relay);
        Network.Settle();
        if (world.Kind != SealerKind.Device && Dice.Chance(25)) ReplaceFounder();
        Give(world.Keeper, "bob", Dice.Of(Right.Write, Right.Manage, Right.Own), withPhrase: true);
        Give(world.Keeper, "xia", Dice.Of(Right.Read, Right.Write, Right.Manage, Right.Manage, Right.Own), withPhrase: true);
        if (Dice.Chance(25)) world.Keeper.Actions.AddCard(world.Keeper.Person!.CardOf(world.Coalition.Steal(world.Keeper.Person.Name + "2")));
        if (world.Kind == SealerKind.Hostile) world.Coalition.Keys.Add(Network.Relay.Key);
        world.Keeper.Advance();
        Network.Settle();
    }

    public void Move()
    {
        var device = Dice.Pick(world.Devices);
        var move = Dice.Weighted<Action<TestNode>>(
            (26, Write), (10, Give), (4, AddCard), (2, Recover), (8, Take), (6, Invite), (6, UseLink), (2, EndChapter), (3, Strike), (1, LoseDevice),
            (3, TakeOver), (8, Meet), (8, GoOffline), (5, Restart), (6, BackUpOrRestore), (2, SetClock), (1, EndDoubts), (9, TroubleRelay),
            (6, Forget), (3, PassDays), (2, LoadNewestBase), (1, LoseRelay), (6, FollowSealer), (3, Resume), (7, Fork));
        world.Trace.Add($"{device.Name}: {move.Method.Name}");
        move(device);
        if (!Network.Nodes.Contains(device)) return;
        device.Advance();
        if (move != GoOffline && move != Meet && Dice.Chance(device.Name[^1] == '2' ? 30 : 70)) world.ConnectToSealer(device);
        StartAdmitted(device);
    }

    private Dice Dice => world.Dice;

    private TestNetwork Network => world.Network;

    // Dan inherits the group. From then on, the founder's phrase and device are hostile.
    private void ReplaceFounder()
    {
        var founder = world.Keeper;
        Write(founder);
        Give(founder, "dan", Right.Own, withPhrase: true);
        founder.Advance();
        Network.Settle();
        world.Keeper = Start("dan1", founder)!;
        Network.Sync(Network.Relay, world.Keeper);
        TestNetwork.RequireDone(world.Keeper.Remove(founder));
        Network.Remove(founder);
        world.Coalition.Keys.AddRange([founder.Key, founder.Person!.Id]);
        world.Count("founders who have left");
    }

    private void Write(TestNode device)
    {
        for (int left = Dice.Of(1, 1, 3); left > 0 && device.Replica.WhyNotWritable is null; left--) world.Write(device, Dice.Of(Seats), frees: Dice.Chance(33));
    }

    private void Give(TestNode device) =>
        Give(device, Dice.Of("bob", "cat", "xia", "yan"), Dice.Of(Right.Read, Right.Write, Right.Write, Right.Manage), withPhrase: Dice.Chance(30));

    private static void Give(TestNode device, string name, Right right, bool withPhrase)
    {
        var person = new TestPerson(name);
        device.Actions.Give(person.Id, right, [person.CardOf(name + "1"), person.PhraseCard], withPhrase ? device.Person!.Phrase.Signing : null);
    }

    private void AddCard(TestNode device) =>
        device.Actions.AddCard(device.Person!.CardOf(device.Person.Name + Dice.Of("2", "3")), Dice.Chance(30) ? device.Person.Phrase.Signing : null);

    // A new device brings itself in by the phrase alone.
    private void Recover(TestNode device)
    {
        if (Start(device.Person!.Name + "4", device) is not { } laptop) return;
        laptop.Do(actions => actions.ShowPhrase(laptop.Person!.Phrase.Signing));
        laptop.Actions.AddCard(laptop.Cards[0], laptop.Person!.Phrase.Signing);
        laptop.Advance();
    }

    private void Take(TestNode device)
    {
        string[] names = ["xia", "xia", "yan", "zed", "bob", "cat", "gus", device.Person!.Name];
        KeyId[] people = [.. Enumerable.Range(0, Dice.Of(1, 1, 2)).Select(_ => Dice.Of(names)).Where(name => name != world.Keeper.Person!.Name).Distinct().Select(TestPerson.KeyOf)];
        bool needsPhrase = people.Any(person => device.Roster.RightOf(person) == Right.Own);
        device.Actions.Take(people, Dice.Of(Right.None, Right.None, Right.None, Right.Read, Right.Write), needsPhrase ? device.Person.Phrase.Signing : null);
    }

    private void Invite(TestNode device)
    {
        var terms = new LinkTerms(Dice.Of(Right.Read, Right.Write, Right.Write), Dice.Of(1, 2), device.Environment.Seconds() + Dice.Of(40, 400, 4_000));
        device.Actions.OpenLink(TestPerson.SecretOf($"invitation {world.Archive.Lines.Count}").Signing, terms);
    }

    // An invitation reaches a guest, leaks, or is closed.
    private void UseLink(TestNode device)
    {
        if (world[device].Head.Links.IsEmpty) return;
        var link = Dice.Pick(world[device].Head.Links.Keys);
        if (Dice.Chance(15)) device.Actions.CloseLink(link);
        else if (Dice.Chance(40)) world.Coalition.Links.Add(link);
        else if (!world.Coalition.Keys.Contains(link) && Start(Dice.Of("gus1", "hal1"), null) is { } guest) Join(guest, link, device);
    }

    private void Join(TestNode guest, KeyId link, TestNode inviter)
    {
        guest.Actions.Join(TestPerson.SecretOf(link).Signing, guest.Cards);
        Network.Connect(guest, Dice.Chance(50) ? inviter : Dice.Pick(Network.Nodes));
    }

    private void EndChapter(TestNode device) => device.Actions.EndChapter();

    private void Strike(TestNode device)
    {
        foreach (var stolen in world.Coalition.Stolen.Where(key => TestPerson.NameOf(key)[..^1] == device.Person!.Name).Take(1))
            device.Actions.Strike(device.Person!.RevocationOf(stolen));
    }

    private void LoseDevice(TestNode device)
    {
        if (device == world.Keeper) return;
        Network.Remove(device);
        world.Coalition.Steal(device.Name);
    }

    private void TakeOver(TestNode device)
    {
        if (world.Kind == SealerKind.Honest || device.Replica.Own.Right != Right.Own) return;
        var relay = world.MoveToNewRelay(device);
        if (world.Kind == SealerKind.Hostile && Dice.Chance(50)) world.Coalition.Keys.Add(relay.Key);
    }

    private void LoseRelay(TestNode device)
    {
        if (world.Kind == SealerKind.Honest || SealingRelayOf(device) is not { } relay) return;
        Network.Remove(relay);
        world.LostRelays.Add(relay.Key);
        world.Count("relays lost");
        if (Dice.Chance(80)) TakeOver(Dice.Pick(world.Devices.Where(each => each.Replica.Own.Right == Right.Own), device));
    }

    private void Forget(TestNode device)
    {
        var owner = Dice.Pick(world.Devices.Where(each => each.Replica.Own.Right == Right.Own && Dice.Chance(80)), device);
        world.Trace.Add($"  by {owner.Name}");
        owner.Actions.Forget();
        owner.Advance();
        if (Dice.Chance(70)) world.ConnectToSealer(owner);
    }

    // The other devices may be away meanwhile.
    private void PassDays(TestNode device)
    {
        world.ConnectToSealer(device);
        world.PassDays(Dice.Of(3, 16, 32, 32, 64));
    }

    private void LoadNewestBase(TestNode device)
    {
        if (device.Replica.Condition.ContestedAuthor is not null || Dice.Chance(30)) world[device].LoadNewestBase();
    }

    private void FollowSealer(TestNode device)
    {
        var apart = Dice.Pick(world.Devices.Where(each => each.Replica.Condition.IsApart), device);
        if (apart.Replica.Condition.IsApart) world.TryFollowSealer(apart);
    }

    private void Resume(TestNode device) => Dice.Pick(Network.Nodes.Where(node => node.Replica.Parts.Wait.IsWaiting), device).Resume();

    private void Meet(TestNode device)
    {
        if (Dice.Chance(60)) Network.Disconnect(device);
        Network.Connect(device, Dice.Pick(world.Devices));
    }

    private void GoOffline(TestNode device) => Network.Disconnect(device);

    private void Restart(TestNode node)
    {
        if (Dice.Chance(50)) _snapshots[node] = GroupSnapshot.Save(node.Replica.Parts, null);
        if (Dice.Chance(70)) node.Restart(snapshot: _snapshots.GetValueOrDefault(node));
    }

    private void BackUpOrRestore(TestNode node)
    {
        if (!_backups.TryGetValue(node, out var backup) || Dice.Chance(40))
        {
            _backups[node] = BackupOf(node);
            return;
        }

        Restore(node, backup, isNoticed: Dice.Chance(35));
    }

    // The sealer serves some of the devices, is restored, and then serves the others first.
    private void Fork(TestNode device)
    {
        if (world.Kind == SealerKind.Honest || Network.Nodes.FirstOrDefault(node => node.Key == device.Roster.Sealer) is not { } sealer) return;
        var witnesses = world.Devices.FindAll(_ => Dice.Chance(50));
        var backup = BackupOf(sealer);
        Serve(witnesses);
        Restore(sealer, backup, isNoticed: Dice.Chance(20));
        Serve([.. world.Devices.Except(witnesses)]);

        void Serve(List<TestNode> devices)
        {
            foreach (var node in Network.Nodes) Network.Disconnect(node);
            devices.ForEach(each => Network.Connect(each, sealer));
            for (int left = Dice.Of(1, 2, 4); left > 0 && devices.Count > 0; left--)
            {
                Network.Settle();
                var actor = Dice.Pick(devices);
                var move = Dice.Weighted<Action<TestNode>>((8, Write), (2, Give), (2, Take), (1, MakeHeir), (1, EndChapter), (1, ForgetOn));
                world.Trace.Add($"  {actor.Name}: {move.Method.Name}");
                move(actor);
                actor.Advance();
            }

            Network.Settle();
            Network.Skip(TimeSpan.FromSeconds(Dice.Of(0, 40)));
        }
    }

    private void MakeHeir(TestNode device) => Give(device, Dice.Of("bob", "cat", "xia"), Right.Own, withPhrase: true);

    private void ForgetOn(TestNode device) => device.Actions.Forget();

    private Backup BackupOf(TestNode node) => new(node.Store.Copy(), _snapshots.GetValueOrDefault(node), world[node].Outsiders, [.. world.Writes]);

    private void Restore(TestNode node, Backup backup, bool isNoticed)
    {
        if (isNoticed) node.Environment.Waits.Declare();
        world.Trace.Add($"  {node.Name} is restored{(isNoticed ? ", and notices it" : "")}");
        world.Count($"{(node.Person is null ? "relays" : "devices")} restored{(isNoticed ? "" : " unnoticed")}");
        world.Writes.RemoveAll(write => write.Device == node && !backup.Writes.Contains(write));
        _snapshots.Remove(node);
        world[node].Restore(backup.Store.Copy(), backup.Snapshot, backup.Outsiders);
    }

    private void SetClock(TestNode node) => node.ClockError = TimeSpan.FromSeconds(Dice.Of(-3_600, -30, 0, 30, 3_600));

    private void EndDoubts(TestNode device)
    {
        world[device].Outsiders = world[device].Outsiders.Accept(world[device].Head);
        device.Actions.EndDoubts(device.Replica.Condition.Doubts);
    }

    private void TroubleRelay(TestNode device)
    {
        if (SealingRelayOf(device) is not { } relay) return;
        if (relay.IsFull) relay.IsFull = false;
        else if (world.Kind != SealerKind.Honest && Dice.Chance(65)) BackUpOrRestore(relay);
        else if (Dice.Chance(55)) Dice.Of<Action<TestNode>>(Restart, Restart, GoOffline, SetClock)(relay);
        else relay.IsFull = true;
        relay.Advance();
    }

    private TestNode? SealingRelayOf(TestNode device) => Network.Nodes.FirstOrDefault(node => node.Person is null && node.Key == device.Roster.Sealer);

    private void StartAdmitted(TestNode device)
    {
        foreach (var key in world[device].Head.Devices.Where(key => !world.Coalition.Keys.Contains(key) && Dice.Chance(50))) Start(TestPerson.NameOf(key), device);
    }

    // The device that has told it of the group pins its own newest seal.
    private TestNode? Start(string name, TestNode? told)
    {
        if (world.HasStarted(TestPerson.KeyOf(name)) || world.Coalition.Keys.Contains(TestPerson.KeyOf(name))) return null;
        world.Trace.Add($"  {name} starts");
        var device = world.Watch(Network.AddDevice(name));
        if (told is null) return device;
        device.Actions.Pin(told.Roster.Head.Id);
        if (Dice.Chance(70)) Network.Connect(device, Dice.Chance(50) ? told : Dice.Pick(Network.Nodes));
        return device;
    }

    public static readonly string[] Seats = ["p", "q", "r", "s"];

    private sealed record Backup(MemoryGroupStore Store, byte[]? Snapshot, Outsiders Outsiders, (TestNode, ContentHash)[] Writes);
}
