using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The steps of a modified app. It bases half of its entries on old versions, also after it was removed or replaced as the sealer.</summary>
internal sealed class CheatSteps(Town town, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (step is not (BreakRule or Replaced) && !Rare.Contains(step)) return false;
        var cheater = random.Pick(town.Devices.FindAll(device => device.Cheats));
        if (cheater.Open() is not { Replica.Log: var log }) return true;
        var operations = new TownOperations(town, cheater, random);
        var on = random.Next(2) == 0 && cheater.Right >= Right.Write ? log.Frontier : OldVersionOf(cheater);
        switch (step)
        {
            case BreakRule: Write(cheater, on, random.Next(12) == 0 ? operations.Foreign() : operations.Forbidden()); break;
            case BackDate: Write(cheater, OldVersionOf(cheater), operations.Usual()); break;
            case SpendTwice: SpendTwiceOn(cheater, log.Frontier); break;
            case RetryAny: ResolveAny(cheater); break;
            case KeepKey: Write(cheater, on, operations.Usual(), keepsKey: true); break;
            case Amend: Write(cheater, on, WriteSteps.Amendment(random)); break;
            case Seal: Write(cheater, on, SpacePayloads.Seal); break;
            case Usurp: AppointItself(cheater, on); break;
            case Replaced: SealAfterReplacement(cheater); break;
            default: RemoveInThePast(cheater); break;
        }
        return true;
    }

    private void SpendTwiceOn(TownPeer cheater, Position before)
    {
        Write(cheater, before, new TownOperations(town, cheater, random).Payment(90));
        town.After(random.Next(1, FaultSteps.SecondsMax), () => SpendAndSeal(cheater, before));
    }

    // The owner appoints the cheater, and replaces it. It then seals a second spending, and a further appointment follows that seal.
    private void SealAfterReplacement(TownPeer cheater)
    {
        var owner = new WriteSteps(town, random);
        owner.AppointOn(town.Founder, cheater);
        town.After(0.5, () =>
        {
            if (cheater.Open() is not { Replica.Log.Frontier: var appointed }) return;
            Write(cheater, appointed, new TownOperations(town, cheater, random).Payment(90));
            town.After(2, () => owner.AppointOn(town.Founder, random.Pick(town.Devices)));
            town.After(3, () => SpendAndSeal(cheater, appointed));
            if (random.Next(2) == 0) town.After(4, () => owner.AppointOn(town.Founder, town.Founder));
        });
    }

    private void SpendAndSeal(TownPeer cheater, Position on) =>
        Write(cheater, on, new TownOperations(town, cheater, random).Payment(90), then: entry => Write(cheater, entry, SpacePayloads.Seal));

    // It resolves another person's rolled-back transaction, and any entry of its own.
    private void ResolveAny(TownPeer cheater)
    {
        if (ShownSpace.Of(cheater.Open()) is not { } shown) return;
        var open = shown.Settlement.Review().Select(review => review.Entry).ToArray();
        var others = Array.FindAll(open, entry => town.Entries.OriginOf(entry).Person != cheater.Person);
        var own = shown.Settlement.Order.Where(entry => town.Entries.OriginOf(entry) == cheater).ToArray();
        foreach (var among in new[] { others, own }.Where(entries => entries.Length > 0))
        {
            var resolution = SpacePayloads.Resolve(random.Pick(among), isRetried: random.Next(3) > 0);
            int times = random.Next(10) == 0 ? TownJudge.FailedRetriesMax + 1 : 1;
            for (int i = 0; i < times && cheater.Open() is { } copy; i++) Write(cheater, copy.Replica.Log.Frontier, resolution);
        }
    }

    private void AppointItself(TownPeer cheater, Position on) =>
        Write(cheater, on, RuledPayloads.Appoint(cheater.Key.Id), then: entry => Write(cheater, entry, SpacePayloads.Seal));

    // A manager's back-dated removal is concurrent with writes and seals that are final already.
    private void RemoveInThePast(TownPeer cheater)
    {
        var manager = town.Devices.Find(device => device.Cheats && device.Right >= Right.Manage) ?? cheater;
        var victim = (random.Next(2) == 0 ? new WriteSteps(town, random).Sealer() : null) ?? random.Pick(town.Devices);
        var removal = new MemberMessages.Decide(new AccessChange.Takes(victim.Person.Id, Right.Write));
        if (manager.Open() is not null) manager.Write(new ObjectMessages.At(OldVersionOf(manager), removal), _ => town.Counters.Add("back-dated removals"));
    }

    // The device's own admission refuses an entry on a version at which the device could not write.
    private Position OldVersionOf(TownPeer cheater)
    {
        var obj = (PrivateObject)cheater.Open()!.Replica.Object!;
        var log = obj.Scope.Log;
        int[] entries = [.. Enumerable.Range(0, log.Count)];
        random.Shuffle(entries);
        return [log.HashOf(entries.Take(OldVersionsMax).FirstOrDefault(MayWriteAt))];

        bool MayWriteAt(int entry) => obj.JudgeFrom(log.VersionOf(entry)).Of(cheater.Key.Id, log.VersionOf(entry)) >= Right.Write;
    }

    private void Write(TownPeer cheater, Position on, Literal.Map operation, bool keepsKey = false, Action<Position>? then = null)
    {
        var command = new UncheckedWrite(operation, random.Pick([1, 1, HashesMax]), keepsKey ? random : null);
        cheater.Write(new ObjectMessages.At(on, command), entry =>
        {
            town.Cheats.Add(entry);
            if (keepsKey) town.Withheld.Add(entry);
            // The device would answer the others' requests for the key.
            if (keepsKey) town.After(0.3, () => new FaultSteps(town, random).GoOffline(cheater));
            if (then is not null) town.After(0, () => then([entry]));
        });
    }

    public const string BreakRule = "break-rule", Replaced = "replaced-sealer";
    private const string BackDate = "back-date", SpendTwice = "spend-twice", RetryAny = "resolve-any", KeepKey = "keep-key", Amend = "false-amendment";
    private const string Seal = "false-seal", Usurp = "false-appointment", RemoveEarlier = "old-removal";
    private const int HashesMax = 6, OldVersionsMax = 8;

    public static readonly string[] Rare = [BackDate, SpendTwice, RetryAny, KeepKey, Amend, Seal, Usurp, RemoveEarlier];
}
