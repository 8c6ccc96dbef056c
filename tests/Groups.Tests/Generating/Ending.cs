using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The law of progress: the keeper removes every hostile party while they go on. Then all members must read and write, and no write is lost.</summary>
internal sealed class Ending(World world, HostileMoves hostile)
{
    private bool _hasUncountedOwner;

    public void Run()
    {
        foreach (var node in Network.Nodes) (node.IsFull, node.ClockError) = (false, TimeSpan.Zero);
        if (!TryRemoveHostileParties())
        {
            bool hadHostileOwner = world.Archive.Lines.Any(line => Coalition.People.Any(name => line.RightOf(TestPerson.KeyOf(name)) == Right.Own));
            Law.Require(hadHostileOwner, "progress", "the keeper has lost the group without a hostile owner");
            world.Count("groups taken by a hostile owner");
            return;
        }

        world.Trace.Add("the users accept those who are left, who are honest");
        foreach (var device in world.Devices.Where(device => world[device].Head == Head))
        {
            world[device].Outsiders = world[device].Outsiders.Accept(Head);
            device.Actions.EndDoubts(device.Replica.Condition.Doubts);
        }

        // A takeover may have undone the seal for which a new device waits. Its other devices then pin a newer one.
        world.Devices.ForEach(device => device.Actions.Pin(Head.Id));

        SyncAll();

        // A removal is the end: the removed parties go on, and keep their connections.
        var reign = Head.Reign;
        for (int moves = 0; moves < 8; moves++) hostile.Move(closes: false);
        SyncAll();
        bool startsAgain = Head.Reign != reign && IsHonestTakeover(Head.Reign);
        world.Count("endings that start again for a forgotten takeover", startsAgain ? 1 : 0);
        if (startsAgain) Run();
        else new Outcome(world, SyncAll).Check();
    }

    private TestNetwork Network => world.Network;

    private TestNode Keeper => world.Keeper;

    private Line Head => world[Keeper].Head;

    private bool NeedsLiarsBase => Keeper.Replica.Parts.Loader.FirstChapter is null && world.Archive.Untrusted.Contains(Head.Bases.Last().Request.Id);

    private bool HasLostBlocks => Network.Nodes.Any(node => node.Replica.Parts.Holdings.Next.Last is { } last
        && !Network.Nodes.Any(other => other.Replica.Parts.Logs.Chapters.CopiesOf(last.ChapterId).Any(copy => copy.Reaches(last))));

    // Nobody downloads from a device that is out.
    private bool HasLostBase => !Keeper.Replica.Condition.IsCurrent
        && !Network.Nodes.Any(node => (node.Person is null || Head.IsDevice(node.Key)) && node.Replica.Parts.Holdings.HasNewestBase);

    private bool CanAnyManagerWriteBase => world.Devices.Exists(device => device.Replica.Own.Right >= Right.Manage && device.Replica.Condition.IsCurrent);

    // A restore can erase an owner's own takeover, which only its sealer has. That sealer can show it later, which is a stated limit.
    private bool IsHonestTakeover(Line takeover) => takeover.Seal is Takeover { IsRepair: false } && !world.Coalition.Keys.Contains(takeover.Request.Author);

    private bool TryRemoveHostileParties()
    {
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            world.Trace.Add($"ending {attempt}");
            hostile.CloseAll();
            SyncAll();
            if (!TrustsKeeper(Keeper) || !Head.IsDevice(Keeper.Key)) return false;

            if (world.Coalition.Keys.Contains(Head.Sealer) || world.LostRelays.Contains(Head.Sealer)) world.MoveToNewRelay(Keeper);
            else if (IsStuck() is { } why) TakeOverIfEntitled(attempt, why);
            else if (attempt > 1 && !Head.Everybody.Any(world.Coalition.Keys.Contains) && Head.Links.IsEmpty) return true;

            // The users give up the relays that they know to be hostile.
            Network.Nodes.Where(node => world.Coalition.Keys.Contains(node.Key)).ToList().ForEach(Network.Remove);
            AskForRemovals();
            for (int moves = attempt < AttemptsMax / 2 ? 3 : 0; moves > 0; moves--) hostile.Move();
        }

        Law.Require(false, "progress", $"the keeper cannot get rid of the hostile parties: {IsStuck()}");
        return false;
    }

    private string? IsStuck()
    {
        var sealer = Network.Nodes.FirstOrDefault(node => node.Key == Head.Sealer);
        if (sealer is null || world[sealer].Head != Head) return "the sealer is on another line";

        // A hostile manager's base that does not load stops a device that needs it, until her removal makes another base due.
        bool awaitsRemoval = NeedsLiarsBase && Head.PowerOf(Head.Bases.Last().Request.Author) >= Right.Manage && CanAnyManagerWriteBase;
        if (!Keeper.Replica.Condition.IsCurrent && !awaitsRemoval) return "the keeper cannot read the present chapter";
        return world.Devices.Find(device => Head.IsDevice(device.Key) && world[device].Head != Head && TrustsKeeper(device) && device.Final is not null) is { } split
            ? $"{split.Name} is on another line"
            : null;
    }

    // The users' choices must heal an honest sealer's forks, except where the protocol's limits ask for the phrase.
    private void TakeOverIfEntitled(int attempt, string why)
    {
        world.Trace.Add($"  {why}");
        string? cause = WhyNeedsPhrase();
        Law.Require(cause is not null, "progress", $"without a cause that needs the phrase, {why}");
        if (attempt % 2 == 0) return;
        world.Count($"endings that need the phrase because {cause}");
        world.MoveToNewRelay(Keeper);
    }

    private string? WhyNeedsPhrase()
    {
        if (NeedsLiarsBase && !CanAnyManagerWriteBase) return "a liar's base does not load, and no honest manager can write another";
        if (HasLostBlocks) return "a seal has returned without its blocks";
        if (HasLostBase) return "a base has returned without its file";
        if (_hasUncountedOwner) return "an owner of the sealer's line does not count";

        // A former owner can capture a new relay. And of two takeovers at once, the winner's author may have lost her right on the loser's line.
        var needed = Network.Nodes.Where(node => node.Person is not null || node.Key == Head.Sealer);
        return needed.Any(node => !Head.Has(world[node].Head.Reign)) ? "a device or the sealer has followed another takeover" : null;
    }

    private void AskForRemovals()
    {
        var (actions, phrase) = (Keeper.Actions, Keeper.Person!.Phrase.Signing);
        foreach (var person in Head.Rights.Keys.Where(world.Coalition.Keys.Contains)) actions.Take(person, Right.None, phrase);
        foreach (var device in Head.Devices.Where(world.Coalition.Stolen.Contains))
        {
            if (!world.Coalition.Keys.Contains(Head.PersonOf(device))) actions.Strike(new TestPerson(TestPerson.NameOf(Head.PersonOf(device))).RevocationOf(device));
        }

        foreach (var link in Head.Links.Keys) actions.CloseLink(link);
        Keeper.Advance();
    }

    // A device that a hostile owner has captured needs a new invitation, which is a stated limit.
    private bool TrustsKeeper(TestNode device) =>
        world[device].Head.RightOf(Keeper.Person!.Id) == Right.Own && !device.Replica.Parts.Doubts.Suspects(Keeper.Person.Id, device.Roster);

    // Connections that exist stay, so that no reconnection hides a stalled one.
    private void SyncAll()
    {
        for (int round = 0; round < 3; round++)
        {
            foreach (var device in world.Devices)
            {
                Network.Connect(device, Keeper);
                world.ConnectToSealer(device);
                if (device.Replica.Condition.IsApart && !world.Coalition.Keys.Contains(device.Roster.Sealer))
                    _hasUncountedOwner |= world.TryFollowSealer(device) == LineChooser.UncountedOwner;
                device.Advance();
            }

            Network.Wait(TimeSpan.FromSeconds(45));

            // Hostile devices never show their lines, so the operators end the waits after restores.
            Network.Nodes.Where(node => node.Replica.Parts.Wait.IsWaiting).ToList().ForEach(node => node.Resume());
        }
    }

    private const int AttemptsMax = 16;
}
