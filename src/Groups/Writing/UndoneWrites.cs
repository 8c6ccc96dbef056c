namespace Hhs.Groups;

/// <summary>Returns this device's final writes to the outbox when it must read chapters again. Those that are found again leave it at once.</summary>
internal sealed class UndoneWrites(GroupLogs logs, OwnKeys own, ChapterSeeds seeds, Outbox outbox, GroupEnvironment environment)
{
    private bool _hasGoneBack;

    public UndoneReport Reported { get; } = new(logs.Diary, environment);

    /// <summary>True if the device has not read the new line since a takeover. After a restart, it then cannot tell what was undone.</summary>
    public bool IsUnchecked => logs.Diary.Has(Note.TakenOver);

    /// <summary>The chapters of the line of which this device has had a seed.</summary>
    public IEnumerable<Chapter> OpenedInLine => seeds.OpenedChapters.Select(logs.Roster.FindChapter).OfType<Chapter>().OrderBy(chapter => chapter.Index);

    public bool IsOwn(OpenedWrite write) => own.Find(write.Device) is not null;

    /// <summary>Returns true if an own write has no final verdict, or has lost it.</summary>
    public bool IsPending(ContentHash write) => outbox.Find(write) is not null;

    public void WatchTakeovers()
    {
        logs.Switched += (_, _) => OnTakeover();
        logs.Extending += decision =>
        {
            if (decision.Kind == EntryKind.Takeover) OnTakeover();
        };
    }

    /// <summary>Takes back the own writes that the state does not have yet, from all chapters and branches.</summary>
    public void TakeBack(FinalState state)
    {
        _hasGoneBack = true;

        // The chapters before a loaded base count too, because the device has not seen on which branch they have ended.
        var writes = seeds.OpenedChapters.SelectMany(OwnWritesIn);
        foreach (var write in writes.Where(write => write.Number > state.NumberOf(write.Device)).OrderBy(write => write.Number).ToList())
        {
            if (outbox.Restore(write)) Reported.AddCandidate(write.Id);
        }
    }

    /// <summary>Takes back the own writes of undone blocks whose numbers a loaded base has passed. The outbox then calls their outcome unknown.</summary>
    /// <remarks>The base's number can be that of another write, from before a restore.</remarks>
    public void TakeBackPassed(FinalState loaded)
    {
        var inLine = OpenedInLine.SelectMany(OwnWritesInLine).Select(write => write.Id);
        var undone = seeds.OpenedChapters.SelectMany(OwnWritesIn).ExceptBy(inLine, write => write.Id);
        foreach (var write in undone.Where(write => write.Number <= loaded.NumberOf(write.Device)).ToList()) outbox.Restore(write);
    }

    /// <summary>Warns of the writes that reading again has not found. Call it once the device has read up to the present.</summary>
    public void Report(FinalState current)
    {
        if (_hasGoneBack) ReportDropped(current);
        _hasGoneBack = false;
        foreach (var write in Reported.Finish(IsPending))
            environment.Warn($"write {write} was final, but the group has gone back to an earlier state. The write is sent again, and may be refused");
        logs.Diary.Remove(Note.TakenOver);
    }

    /// <summary>Notes the last own write before the state at which the device now begins. It can no longer repeat that write.</summary>
    public void OnDropped(GroupState origin)
    {
        foreach (var device in own.All.Select(key => key.Signing.KeyId).Where(origin.Numbers.ContainsKey))
            logs.Diary.Put(Note.DroppedWrite, device.Hash, new FieldWriter().Long(Math.Clamp(origin.Numbers[device], 0, FieldReader.LongMax)).ToArray());
    }

    /// <summary>Warns of the own writes before a loaded base. A false state may have shown them as live, although the group refused them.</summary>
    public void OnContestedStateReplaced(FinalState loaded)
    {
        logs.Diary.Archive.Remove(Note.DroppedVerdicts);
        if (own.All.Any(key => loaded.NumberOf(key.Signing.KeyId) > 0))
            environment.Warn("this device has replaced contested items by a newer base. Its earlier writes may not count there, and cannot be repeated");
    }

    /// <summary>Decrypts the own writes in those blocks of a chapter that count in the line.</summary>
    public IEnumerable<OpenedWrite> OwnWritesInLine(Chapter chapter)
    {
        var blocks = Enumerable.Range(1, logs.Chapters.CountOf(chapter)).Select(logs.Chapters.Of(chapter).BlockAt);
        return OpenOwn(blocks.SelectMany(block => block.Entries), chapter.Id);
    }

    private void ReportDropped(FinalState current)
    {
        foreach (var (device, note) in logs.Diary.All(Note.DroppedWrite))
        {
            if (current.NumberOf(new(device)) >= new FieldReader(note).Long()) continue;
            environment.Warn("the group has gone back behind the writes that this device keeps. Some older final writes are undone, and cannot be repeated");
            Reported.AddLostWrites();
            logs.Diary.Archive.Remove(Note.DroppedVerdicts);
            logs.Diary.Remove(Note.DroppedWrite, device);
        }
    }

    private void OnTakeover() => logs.Diary.Put(Note.TakenOver, default, default);

    private IEnumerable<OpenedWrite> OwnWritesIn(ContentHash chapter) =>
        OpenOwn(logs.Chapters.CopiesOf(chapter).SelectMany(copy => copy.AllEntries()), chapter);

    private IEnumerable<OpenedWrite> OpenOwn(IEnumerable<GroupEntry> entries, ContentHash chapter)
    {
        List<byte[]> keys = [.. seeds.AllKeysOf(chapter)];
        var written = entries.Where(entry => entry.Body is ChapterEntry.Transaction && own.Find(entry.Author) is not null);
        return written.SelectMany(entry => keys.Select(key => OpenedWrite.TryOpen(logs.Group, entry, key))).OfType<OpenedWrite>();
    }
}
