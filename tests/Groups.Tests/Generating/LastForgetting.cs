using System.Text;
using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>The last act of a history: the members free seats, and the group forgets them, on the keeper's call or with time.</summary>
internal sealed class LastForgetting(World world, Action sync)
{
    public void Check(List<TestNode> members)
    {
        Law.Require(new Remains(world, Keeper).Notes().IsSupersetOf(LiveNotes), "forgetting", "the search does not find the present items");

        // The review keeps undone items until its user dismisses them.
        members.ForEach(DismissUndone);
        var misled = members.FindAll(device => world[device].IsMisled);
        var away = members.FindAll(device => device != Keeper && world.Dice.Chance(30));
        away.ForEach(device => world.Network.Disconnect(device));
        var writers = members.Except(away).Where(device => device.Replica.WhyNotWritable is null);
        foreach (var device in writers) world.Write(device, device.Name, frees: true);
        world.Network.Settle();

        // A misled manager's own bases keep her false items, so only an owner's call erases those.
        bool hasMisledManager = misled.Exists(device => device.Replica.Own.Right >= Right.Manage);
        bool isAtOnce = world.Dice.Chance(75) || hasMisledManager;
        world.Trace.Add($"the group forgets {(isAtOnce ? "at once" : "with time")}, without {string.Join(' ', away.Select(device => device.Name))}");
        if (isAtOnce) Forget();
        else world.PassDays(DaysMax);
        sync();
        if (!isAtOnce) world.PassDays(DaysMax);

        foreach (var device in members.Where(device => world[device].IsMisled)) LoadTrueBase(device);

        // A false state can have higher numbers than the true base, which looks like a fork.
        misled.ForEach(DismissUndone);
        var relays = world.Network.Nodes.Where(node => node.Person is null && node.Key == Head.Sealer);
        foreach (var node in members.Concat(relays)) CheckStore(node, isAtOnce);
        world.Count(isAtOnce ? "erasures on a call" : "erasures with time");
    }

    private TestNode Keeper => world.Keeper;

    private Line Head => world[Keeper].Head;

    private TrueState Present => world.Truth.At(Keeper.Replica.Parts.Reader.Final!.Place);

    private IEnumerable<string> LiveNotes => Present.Seats.Values.Select(seat => seat.Note);

    private List<string> NotesOfBills => Remains.NotesIn(Encoding.UTF8.GetBytes(Present.Bills.Json));

    private static void DismissUndone(TestNode device)
    {
        device.Undone.Keys.ToList().ForEach(device.Replica.Dismiss);
        device.Advance();
    }

    private void Forget()
    {
        var wish = Keeper.Do(actions => actions.Forget());
        world.Network.Wait(TimeSpan.FromSeconds(45));
        Law.Require(wish is { IsDone: true, Error: null }, "progress", "the call to forget does not end");
    }

    private void LoadTrueBase(TestNode device)
    {
        world[device].LoadNewestBase();
        device.Advance();
        world.Network.Settle();
        bool isTrue = !world.Archive.Untrusted.Contains(Head.Bases.Last().Request.Id);
        Law.Require(!isTrue || !world[device].IsMisled, "agreement", $"the newest base does not help {device.Name}");
    }

    private void CheckStore(TestNode node, bool isAtOnce)
    {
        var (parts, remains) = (node.Replica.Parts, new Remains(world, node));
        bool isSynced = node.Person is null || parts.Reader.Final!.Place == Keeper.Replica.Parts.Reader.Final!.Place;
        Law.Require(isSynced, "progress", $"{node.Name} is behind after a drop");

        // A review keeps the device's own writes until its user dismisses them.
        var own = parts.Logs.Diary.All(Note.ReviewItem).SelectMany(item => Remains.NotesIn(OpenedWrite.Read(parts.Logs.Group, new(item.Value)).Plain.Json.Span));
        string[] erased = [.. remains.Notes().Except(LiveNotes).Except(NotesOfBills).Except(own)];
        Law.Require(erased.Length == 0 || world[node].IsMisled, "forgetting", $"{node.Name} still has {string.Join(' ', erased)}");

        var kept = Head.Chapters.Where(chapter => chapter.Number >= Head.Bases.Last().Chapter.Number).ToList();
        var dropped = world.Archive.Lines.Where(line => line.Chapter == line).Except(kept).ToList();
        var stored = node.Store.Logs.Select(DropAudit.ChapterIn).ToHashSet();
        Law.Require(!dropped.Exists(chapter => stored.Contains(chapter.Id)), "bounds", $"{node.Name} keeps a chapter that no base needs");
        Law.Require(!dropped.Exists(remains.HasSeedOf), "forgetting", $"{node.Name} keeps the key of a dropped chapter");
        if (!isAtOnce) return;

        if (parts.Dropper.NeedsScrub) parts.Dropper.OnScrubbed();
        Law.Require(parts.Dropper.HasForgotten, "forgetting", $"{node.Name} never says that it has forgotten");
    }

    // A base is written after thirty days, and the chapters behind it are kept for up to sixty.
    private const int DaysMax = 93;
}
