namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Decides which seals count, and orders a version by them. It reads the specification literally, and starts anew for each version.</summary>
/// <param name="phrase">The id of the owner's own key.</param>
internal sealed class SealOracle(string phrase)
{
    private readonly Dictionary<TownEntry, bool> _isBySealer = [];

    /// <summary>Whether an entry names the sealer. The create entry names its own device.</summary>
    public bool IsAppointment(TownEntry entry) => entry.Action == "create" || (entry.Action == "seal" && entry.Payload.Has("sealer") && entry.Author == phrase);

    /// <summary>Returns the key id of the device that seals after a version.</summary>
    public string SealerOf(IEnumerable<TownEntry> version)
    {
        TownEntry[] all = [.. version.Where(IsAppointment)];
        var deciding = all.Where(one => !all.Any(other => other != one && other.History.Contains(one))).MinBy(one => one.Rank)!;
        return deciding.Payload.Text("sealer") ?? deciding.Author;
    }

    /// <summary>Whether an entry is a plain seal by the device that its own history appoints.</summary>
    public bool IsBySealer(TownEntry entry)
    {
        if (entry.Action != "seal" || entry.Payload.Has("sealer")) return false;
        return _isBySealer.TryGetValue(entry, out bool known) ? known : _isBySealer[entry] = entry.Author == SealerOf(entry.History);
    }

    /// <summary>Returns the seals and appointments that count in a version, in their settled order.</summary>
    public List<TownEntry> SealsIn(IReadOnlyCollection<TownEntry> version)
    {
        TownEntry[] appointments = [.. version.Where(IsAppointment)];
        var seals = version.Where(entry => IsBySealer(entry) && !appointments.Any(entry.IsConcurrentWith));
        return Sort([.. appointments, .. seals], seal => seal.History);
    }

    /// <summary>Orders the entries that a seal covers first, or those that no seal covers.</summary>
    public static List<TownEntry> Sort(HashSet<TownEntry> entries) => Sort(entries, entry => entry.Previous);

    private static List<TownEntry> Sort(HashSet<TownEntry> left, Func<TownEntry, IEnumerable<TownEntry>> earlier)
    {
        List<TownEntry> order = [], byRank = [.. left.OrderBy(entry => entry.Rank)];
        while (byRank.Find(entry => !earlier(entry).Any(other => other != entry && left.Contains(other))) is { } next)
        {
            order.Add(next);
            byRank.Remove(next);
            left.Remove(next);
        }
        return order;
    }
}
