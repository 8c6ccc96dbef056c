namespace Hhs.Groups;

/// <summary>Writes the welcomes that give new readers the seeds from before their admission. Source: docs/protocol/groups.md#envelopes-and-welcomes.</summary>
internal sealed class Welcomer(GroupLogs logs, OwnKeys own, ReceivedSecrets secrets, ChapterSeeds seeds, BaseLoader loader)
{
    /// <summary>Returns the readers that this device should welcome.</summary>
    /// <param name="includesOthers">False for only those that it has admitted itself, or that are its person's. Other managers wait for a moment.</param>
    public List<Reader> Due(bool includesOthers)
    {
        if (own.Reader is not { IsIn: true } device || loader.FirstChapter is not { } first) return [];
        var candidates = own.Right >= Right.Manage ? Roster.Readers : Roster.FindMember(device.Person)!.Readers.Where(reader => reader.IsIn);
        return [.. candidates.Where(reader => (reader.In >= first.Start || NeedsOnlySecret(reader)) && IsDue(reader, device, includesOthers))];
    }

    /// <summary>Writes a reader's welcome. Returns false if a seed is still missing, or there is no room.</summary>
    public bool TryWelcome(Reader reader)
    {
        if (SeedsFor(reader) is not { } owed || secrets.GroupSecret is not { } secret) return false;
        byte[] plain = [.. secret, .. owed.SelectMany(seed => seed)];
        var envelope = Envelope.Create(own.Device!, reader.Key, logs.RosterLog.KeysOf(reader).Boxes.Span, plain);
        var welcome = new ChapterEntry.Welcome(Roster.Present.Id, reader.Key, envelope);
        return logs.TryAddPending(GroupEntry.Sign(logs.Group, welcome, own.Device!.Signing), null) is null;
    }

    /// <summary>Returns true if a reader has all that she needs from others: a base, and a box or a sealed welcome for each later chapter.</summary>
    public bool IsReadableBy(Reader reader)
    {
        if (Roster.Bases is not [.., var newest]) return false;
        var source = reader.Link ?? reader;
        return source.In <= Roster.ChapterAt(newest.Number).Start || SealedAuthorsFor(source).Any() || SealedAuthorsFor(reader).Any();
    }

    private Roster Roster => logs.Roster;

    private Chapter NewestBaseChapter => Roster.ChapterAt(Roster.Bases is [.., var newest] ? newest.Number : 0);

    private bool IsDue(Reader reader, Reader device, bool includesOthers)
    {
        var admission = Roster.Line[reader.In];
        if (admission.Kind == EntryKind.Create || reader == device) return false;
        bool isAdmitter = admission.Kind != EntryKind.Join && (admission.Author == device.Key || admission.Author == device.Person);
        bool isRelative = reader.Kind != ReaderKind.Link && reader.Person == device.Person;
        if (!includesOthers && !isAdmitter && !isRelative) return false;
        if (logs.Entries.Claims.HasWelcome(device.Key, reader.Key)) return false;

        // A guest reads by her link, which has boxes from the chapter after its opening on, and its opener's envelope.
        if (reader.Link is { } link && !NeedsSeedsOf(link, reader) && Roster.PowerOf(Roster.Line[link.In].Author) >= Right.Manage) return false;
        List<KeyId> authors = [.. AuthorsFor(reader), .. reader.Link is null ? [] : AuthorsFor(reader.Link)];
        if (authors.Contains(device.Key)) return false;

        // The welcome of a former manager may have been false, and the reader's other devices may only have repeated it.
        var trusted = own.Right >= Right.Manage ? Right.Manage : Right.Read;
        return isAdmitter || !authors.Exists(author => Roster.PowerOf(author) >= trusted);
    }

    // A phrase without a card cannot put the secret into its device's envelope. That device may never get the chapters before the newest base.
    private bool NeedsOnlySecret(Reader reader) =>
        reader.In < NewestBaseChapter.Start && Roster.Line[reader.In].Author == reader.Person && Roster.ReaderAt(reader.Person, reader.In) is null;

    private bool NeedsSeedsOf(Reader link, Reader guest) =>
        Roster.ChapterAt(guest.In).Index - ChapterClaims.SeedsOwedTo(Roster, guest) < Roster.ChapterAt(link.In).Index;

    private IEnumerable<KeyId> AuthorsFor(Reader reader)
    {
        var pending = logs.Entries.List.Entries.Where(entry => entry.Body is ChapterEntry.Welcome welcome && welcome.ReaderId == reader.Key);
        return SealedAuthorsFor(reader).Concat(pending.Select(entry => entry.Author));
    }

    private IEnumerable<KeyId> SealedAuthorsFor(Reader reader) =>
        Roster.Chapters.Skip(FirstChapterFor(reader)).SelectMany(chapter =>
            logs.Chapters.Of(chapter).WelcomesFor(reader.Key).Where(welcome => !(welcome.Block > chapter.Last?.Count)).Select(welcome => welcome.Author));

    // A link can be years old, so only the chapters that are still here can have its welcomes.
    private int FirstChapterFor(Reader reader) =>
        Math.Max((NeedsOnlySecret(reader) ? NewestBaseChapter : Roster.ChapterAt(reader.In)).Index, loader.FirstChapter?.Index ?? 0);

    // Returns the seeds with the newest last, or null. Those of dropped chapters are left out, if a later base makes up for them.
    private List<byte[]>? SeedsFor(Reader reader)
    {
        if (NeedsOnlySecret(reader)) return [];
        int last = Roster.ChapterAt(reader.In).Index, first = last - ChapterClaims.SeedsOwedTo(Roster, reader) + 1;
        List<byte[]> owed = [];
        for (int index = last; index >= first; index--)
        {
            var chapter = Roster.Chapters[index];
            if (seeds.Of(chapter) is not { } seed || (seed.Bytes is null && chapter.End is null)) break;
            owed.Insert(0, seed.Bytes ?? new byte[GroupCrypto.KeyBytes]);
        }
        return owed.Count > 0 && last - owed.Count < NewestBaseChapter.Index ? owed : null;
    }
}
