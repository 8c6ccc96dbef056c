using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>Writes any entry with any key of the coalition, on any version, and gives it to any honest node.</summary>
internal sealed class HostileMoves(World world)
{
    private readonly HostileRequests _requests = new(world);
    private readonly HostileEntries _entries = new(world);
    private readonly HostileSeals _seals = new(world);
    private readonly List<Puppet> _silent = [];

    public void Move(bool closes = true)
    {
        var target = Dice.Pick(world.Network.Nodes.Where(node => node.Key == node.Roster.Sealer && Dice.Chance(40)), Dice.Pick(world.Network.Nodes));
        var head = world[target].Head;
        var line = Dice.Chance(25) ? Dice.Pick(Archive.Lines) : Dice.Pick(head.Seals.TakeLast(Dice.Of(1, 1, 1, 4)));
        var place = Dice.Chance(75) ? Archive.PlacesIn(line.Chapter)[^1] : Dice.Pick(Archive.PlacesIn(line.Chapter));
        if (line == head && Dice.Chance(70)) place = target.Replica.Parts.Logs.Chapters.Of(target.Roster.Present).Tip;

        bool seals = Coalition.Keys.Contains(line.Sealer);
        var move = Dice.Weighted<Action<Puppet, Line, ChapterPlace>>(
            (20, Ask), (20, Publish), (20, WriteBills), (seals ? 10 : 1, SealRequest), (seals ? 10 : 1, SealEntries),
            (Coalition.Keys.Exists(key => line.PowerOf(key) == Right.Own) ? 14 : 2, TakeOver), (4, Spread), (2, Mislead), (2, Forge), (2, SendJunk));
        var key = seals && Dice.Chance(60) ? line.Sealer : Dice.Pick(head.Devices.Where(each => Coalition.Keys.Contains(each) && Dice.Chance(80)), Dice.Pick(Coalition.Keys));
        if (key == target.Key) return;

        world.Trace.Add($"hostile {TestPerson.NameOf(key)} to {target.Name}: {move.Method.Name} at {line.Number}/{place.Count}{(head.Has(line) ? "" : " of another line")}");
        var puppet = new Puppet(world, target, key);
        move(puppet, line, place);
        _silent.Add(puppet);
        foreach (var old in _silent.FindAll(_ => closes && Dice.Chance(70))) Close(old);
    }

    /// <summary>Ends the connections that have stayed open without answering.</summary>
    public void CloseAll() => _silent.ToList().ForEach(Close);

    private Dice Dice => world.Dice;

    private Archive Archive => world.Archive;

    private Coalition Coalition => world.Coalition;

    private void Close(Puppet puppet)
    {
        _silent.Remove(puppet);
        if (world.Network.Nodes.Contains(puppet.Target)) puppet.Close();
    }

    private void Ask(Puppet puppet, Line line, ChapterPlace place) => Offer(puppet, line, place, _requests.Write(line));

    private void Publish(Puppet puppet, Line line, ChapterPlace place) => Offer(puppet, line, place, _entries.Write(line, place));

    private void WriteBills(Puppet puppet, Line line, ChapterPlace place)
    {
        if (_entries.Bills(line, place) is not [_, ..] entries) Publish(puppet, line, place);
        else if (Coalition.Keys.Contains(line.Sealer) && Dice.Chance(50)) Seal(puppet, line, place, entries);
        else Offer(puppet, line, place, entries);
    }

    private void Offer(Puppet puppet, Line line, ChapterPlace place, params GroupEntry[] entries)
    {
        world.Trace.Add($"  {string.Join(", ", entries.Select(Describe))}");
        puppet.Show(line, place);
        puppet.Send(MessageCodec.WriteUnsealed([.. entries.Select(entry => entry.Bytes)]));
    }

    // The request is new, or one that the sealer has saved for later.
    private void SealRequest(Puppet puppet, Line line, ChapterPlace place)
    {
        var saved = Archive.Entries.Where(entry => entry.Body is Request or Removal).TakeLast(Dice.Of(0, 0, 4, 999));
        Extend(puppet, line, place, _seals.SealRequest(line, place, Dice.Pick(saved, _requests.Write(line))));
    }

    private void TakeOver(Puppet puppet, Line line, ChapterPlace place) => Extend(puppet, line, place, _seals.TakeOver(line, place));

    private void Extend(Puppet puppet, Line line, ChapterPlace place, Block block)
    {
        var next = Forgery.IsForged(block.Seal) ? null : Archive.TryExtend(block);
        world.Trace.Add($"  {Describe(block.Request)}{(next is null ? ", invalid" : "")}");
        if (next is null) puppet.Show(line, place, block);
        else puppet.Show(next, next.Chapter == next ? ChapterPlace.StartOf(next.Id) : place);
    }

    private void SealEntries(Puppet puppet, Line line, ChapterPlace place)
    {
        var known = Archive.EntriesOf<ChapterEntry>(line.Chapter).Where(_ => Dice.Chance(25)).TakeLast(2);
        GroupEntry[] entries = [.. known, .. Enumerable.Range(0, Dice.Below(3)).Select(_ => _entries.Write(line, place))];
        if (entries.Length == 0) return;
        if (Dice.Chance(5)) entries = [ForgeTransaction(line, place)];
        Seal(puppet, line, place, entries);
    }

    private void Seal(Puppet puppet, Line line, ChapterPlace place, GroupEntry[] entries)
    {
        world.Trace.Add($"  {string.Join(", ", entries.Select(Describe))}");
        var block = _seals.SealEntries(line, place, entries);
        puppet.Show(line, Dice.Chance(70) ? Archive.PlaceAfter(block) : place);
        puppet.Send(MessageCodec.WriteBlocks(isAnswer: false, [block.Bytes]));
    }

    // It only passes on what exists: a line and old entries.
    private void Spread(Puppet puppet, Line line, ChapterPlace place)
    {
        puppet.Show(line, place);
        puppet.Send(MessageCodec.WriteUnsealed([Dice.Pick(Archive.Entries).Bytes, Dice.Pick(Archive.Entries).Bytes]));
        puppet.AskFor(line);
    }

    // A liar reaches a newcomer first, and holds the blocks with her honest welcomes back.
    private void Mislead(Puppet puppet, Line line, ChapterPlace place)
    {
        var reader = puppet.Target.Key;
        line = Archive.Lines.LastOrDefault(each => each.Number > 0 && each.IsDevice(reader) && !each.Before.IsDevice(reader)) ?? line;
        var blocks = Archive.BlocksUpTo(Archive.PlacesIn(line.Chapter)[^1]).TakeWhile(block => !block.Entries.Any(entry => (entry.Body as ChapterEntry.Welcome)?.ReaderId == reader));
        place = blocks.Select(Archive.PlaceAfter).LastOrDefault() ?? ChapterPlace.StartOf(line.Chapter.Id);
        Offer(puppet, line, place, _entries.Welcome(line, Dice.Pick(line.Devices.Where(Coalition.Keys.Contains), Coalition.PickAuthor(line)), reader));
    }

    private void Forge(Puppet puppet, Line line, ChapterPlace place) =>
        Offer(puppet, line, place, Dice.Chance(50) ? ForgeTransaction(line, place) : Forgery.Of(Archive.Group, _requests.Write(line).Body, world.Keeper.Key));

    private GroupEntry ForgeTransaction(Line line, ChapterPlace place) => Forgery.Of(Archive.Group, _entries.Transaction(line, place, world.Keeper.Key), world.Keeper.Key);

    private void SendJunk(Puppet puppet, Line line, ChapterPlace place)
    {
        if (Dice.Chance(80)) puppet.Show(line, place);
        var blocks = Archive.ChapterBlocks.Concat(Archive.Lines.Skip(1).Select(each => each.Block!)).Where(_ => Dice.Chance(10));
        byte[] message = MessageCodec.WriteBlocks(Dice.Chance(50), [.. blocks.Select(block => block.Bytes)]);
        puppet.Send(Dice.Of(message, message, message[..Dice.Below(message.Length)], Dice.Bytes(Dice.Below(80))));
    }

    private static string Describe(GroupEntry entry) => $"{entry.Body.Kind} by {TestPerson.NameOf(entry.Author)}";
}
