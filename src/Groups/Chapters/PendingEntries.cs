using Hhs.Protocols;

namespace Hhs.Groups;

/// <summary>The keys, welcomes and transactions of the present chapter that wait for a seal. Peers exchange them, also without the sealer.</summary>
/// <remarks>Invariant: the sealer could seal all of them in their order, directly after this node's newest seal.</remarks>
internal sealed class PendingEntries(Diary diary, RosterLog roster, ChapterLogs chapters)
{
    private ChapterClaims? _claims;

    public PendingList List { get; } = new(diary, Note.PendingEntry);

    /// <summary>Raised for an entry that leaves without its seal.</summary>
    public event Action<GroupEntry>? Dropped;

    /// <summary>The claims of the sealed and the pending entries together.</summary>
    public ChapterClaims Claims => _claims ??= new(chapters.Of(Roster.Present).Claims);

    public void Load()
    {
        foreach (var entry in List.Stored(roster.Group).Where(entry => WhyUnfit(entry) is null)) Add(entry, null);
        List.ForgetOthers();
    }

    /// <summary>Returns the reason why an entry is not taken now, or null. The caller verifies its signature.</summary>
    public Reject? WhyNot(GroupEntry entry, PeerId? from) => WhyUnfit(entry) ?? (HasRoomFor(entry.Author) && !IsTooLarge(entry, from) ? null : NoRoom);

    /// <summary>Returns true if a device may add another entry. Each has a share of its own, so no member can push out the others.</summary>
    public bool HasRoomFor(KeyId device)
    {
        var (count, bytes) = List.ShareOf(device);
        return count < DeviceEntriesMax && bytes < (List.Bytes < TotalBytes ? DeviceBytesMax : DeviceBytesMin);
    }

    public void Add(GroupEntry entry, PeerId? from)
    {
        Claims.Add(entry, Roster);
        List.Add(entry, from);
    }

    /// <summary>Marks the entries of a block as signed that were verified, or signed here, when they became pending.</summary>
    /// <remarks>The bytes must be equal, because an entry's id does not cover its signature.</remarks>
    public void SkipVerifying(Block block)
    {
        if (List.Count == 0) return;
        foreach (var entry in block.Entries)
        {
            if (List.Find(entry.Id) is { } pending && pending.Bytes.Span.SequenceEqual(entry.Bytes.Span)) entry.Signatures[0].MarkValid();
        }
    }

    /// <summary>Removes the entries of a block that was added to the present chapter, and those that it has made impossible.</summary>
    public void OnSealed(Block block)
    {
        bool hasRivals = false;
        foreach (var entry in block.Entries)
        {
            if (!List.RemoveSealed(entry.Id)) hasRivals |= entry.Body is ChapterEntry.Key || List.ShareOf(entry.Author).Count > 0;
        }
        if (List.Count == 0) _claims = null;
        else if (hasRivals) CheckAgain();
        else ForgetClaimsOfIdleDevices(block);
    }

    /// <summary>Drops the entries that no longer fit, for example because their chapter has ended.</summary>
    public void CheckAgain()
    {
        _claims = null;
        foreach (var entry in List.Entries.ToList())
        {
            if (WhyUnfit(entry) is null) Claims.Add(entry, Roster);
            else if (List.Remove(entry.Id)) Dropped?.Invoke(entry);
        }
    }

    private Roster Roster => roster.Roster;

    private Reject? WhyUnfit(GroupEntry entry) => Claims.WhyNot(entry, Roster, Roster.Head.Number);

    // Thousands of devices could each add one large entry to the total. They must not keep this device's own entries out either.
    private bool IsTooLarge(GroupEntry entry, PeerId? from) =>
        from is not null && List.Bytes >= TotalBytes && List.ShareOf(entry.Author).Bytes + entry.Bytes.Length > DeviceBytesMin;

    // A device's latest transaction is now a sealed one. Its older pending one must not hide that.
    private void ForgetClaimsOfIdleDevices(Block block)
    {
        foreach (var entry in block.Entries.Where(entry => List.ShareOf(entry.Author).Count == 0)) Claims.Add(entry, Roster);
    }

    public const int DeviceEntriesMax = 1_024;

    /// <summary>A device's share of the bytes. It shrinks to <see cref="DeviceBytesMin"/> once all together have <see cref="TotalBytes"/>.</summary>
    private const int DeviceBytesMax = 2 << 20, DeviceBytesMin = 16 << 10, TotalBytes = 64 << 20;

    public static readonly Reject NoRoom = Ruling.Over($"at most {DeviceEntriesMax:N0} entries or 2 MiB of one device wait for the sealer");
}
