using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The steps in which members use the real app, whose device checks each write first.</summary>
internal sealed class WriteSteps(Town town, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        var device = random.Pick(town.Devices);
        switch (step)
        {
            case Write: WriteOne(device, () => Operations(device).Usual()); break;
            case Race: RaceWhileOffline(device); break;
            case Resolve: ResolveOne(); break;
            case Amend: town.Founder.Write(new SpaceMessages.Write(Amendment(random))); break;
            case Appoint: AppointOn(random.Next(2) == 0 ? town.Founder : device, random.Pick(town.Devices)); break;
            case HandOver: AppointOn(Sealer() ?? device, town.Devices[random.Next(2) == 0 ? 1 : random.Next(town.Devices.Count)]); break;
            default: return false;
        }
        return true;
    }

    /// <summary>The owner types her recovery phrase into an honest device.</summary>
    public void AppointOn(TownPeer device, TownPeer sealer)
    {
        if (device.Cheats) device = town.Founder;
        device.Write(new SealMessages.Appoint(sealer.Key.Id) { By = town.Founder.Person, LeavesChangesUnsealed = true });
    }

    /// <summary>Returns the device that seals, as far as the founder knows.</summary>
    public TownPeer? Sealer() =>
        ShownSpace.Of(town.Founder.Open()) is { } shown ? town.Devices.Find(device => device.Key.Id == shown.Ruled.SealerAt(shown.At)) : null;

    public static Literal.Map Amendment(Random random) => RuledPayloads.Rules(TownRules.TextOf(random.Pick(TownRules.MinutesLimits)), null);

    private TownOperations Operations(TownPeer device) => new(town, device, random);

    // The device refuses many of the drawn transactions.
    private static void WriteOne(TownPeer device, Func<Literal.Map> draw)
    {
        bool isWritten = false;
        for (int i = 0; i < TriesMax && !isWritten; i++) device.Write(new SpaceMessages.Write(draw()), _ => isWritten = true);
    }

    // Two devices make the same choices. If they are one person's, she spends her time twice. Otherwise they write the same post.
    private void RaceWhileOffline(TownPeer device)
    {
        var rival = town.Devices.Find(other => other != device && other.Person == device.Person) ?? random.Pick(town.Devices);
        new FaultSteps(town, random).GoOffline(device);
        int choices = random.Next();
        foreach (var writer in (TownPeer[])[device, rival])
        {
            var same = new Random(choices);
            for (int i = 0; i < 2; i++) WriteOne(writer, () => new TownOperations(town, writer, same).Usual());
        }
    }

    private void ResolveOne()
    {
        var open = from device in town.Devices
                   where device.Right >= Right.Write
                   from review in ShownSpace.Of(device.Open())?.Settlement.Review() ?? []
                   where town.Entries.OriginOf(review.Entry).Person == device.Person
                   select (device, review.Entry);
        var all = open.ToArray();
        random.Shuffle(all);
        bool isRetried = random.Next(4) > 0, isWritten = false;
        foreach (var (device, entry) in all.TakeWhile(_ => !isWritten))
            device.Write(new SpaceMessages.Write(SpacePayloads.Resolve(entry, isRetried)), _ => isWritten = true);
    }

    public const string Write = "transact", Race = "race-offline", Resolve = "resolve";
    private const string Amend = "amend", Appoint = "appoint", HandOver = "hand-over";
    private const int TriesMax = 5;

    public static readonly string[] Rare = [Amend, Appoint, HandOver];
}
