namespace Hhs.Node;

/// <summary>
/// An independent check for the box-office demo. It recomputes the sales, the seat owners and the stock of theatre programmes from the
/// log's entries, and compares them with the values that the node reports.
/// </summary>
internal sealed class BoxOfficeLedger
{
    public BoxOfficeLedger(SpaceDump dump, int programmes)
    {
        long stock = programmes;
        var retried = dump.Entries.Where(entry => entry is { IsLive: true, Operations.Count: > 0 }).Select(entry => entry.Transaction).ToHashSet();
        foreach (var entry in dump.Entries)
        {
            foreach (string[] sold in entry.ArgumentsOf("seats set").Select(pair => pair.Split('=')))
            {
                var (seat, owner) = (sold[0], sold[1]);
                if (entry.Action == "transact") Sales.Add(new(entry, seat, owner, entry.AddedTo("stock") < 0, retried.Contains(entry.Entry)));
                if (entry.IsLive && !Owners.TryAdd(seat, owner)) Problems.Add($"seat {seat} was sold to {Owners[seat]} and to {owner}");
            }
            if (entry.IsLive) stock += entry.AddedTo("stock");
            if (stock < 0) Problems.Add($"there are {stock} programmes after entry {entry.Entry}");
        }
        Compare(dump, stock);
    }

    /// <summary>All sales in the space's total order, including the rolled-back sales.</summary>
    public List<TicketSale> Sales { get; } = [];

    /// <summary>The owner of each seat.</summary>
    public Dictionary<string, string> Owners { get; } = [];

    /// <summary>The inconsistencies that were found. The list is empty if all checks pass.</summary>
    public List<string> Problems { get; } = [];

    private void Compare(SpaceDump dump, long stock)
    {
        var held = SpaceDump.ValueOf(dump.Shown, "seats")!.Value.EnumerateObject().ToList();
        foreach (var seat in held)
        {
            string owner = Owners.GetValueOrDefault(seat.Name, "nobody");
            if (!seat.Value.ValueEquals(owner)) Problems.Add($"seat {seat.Name} is held by {seat.Value}, and was sold to {owner}");
        }
        if (held.Count != Owners.Count) Problems.Add($"{held.Count} seats are held, and {Owners.Count} were sold");
        if (dump.Shown.Number("conflicts") > 0) Problems.Add("a seat has conflicting owners");
        long? shown = SpaceDump.TotalOf(dump.Shown, "stock");
        if (shown != stock) Problems.Add($"the stock is {shown}, and by the sales {stock}");
    }
}

/// <summary>
/// The sale of a seat. <paramref name="Owner"/> is the buyer's name, which is different for each sale.
/// <paramref name="IsRetried"/> is true if the sale was rolled back and then retried successfully.
/// </summary>
internal sealed record TicketSale(SpaceEntry Entry, string Seat, string Owner, bool TakesProgramme, bool IsRetried)
{
    /// <summary>Whether the sale is rolled back and has no committed retry.</summary>
    public bool IsLost => !Entry.IsLive && !IsRetried;
}
