using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

/// <summary>Sales, seats and programmes, worked out again from the entries alone and compared with what the space shows.</summary>
internal sealed class BoxOfficeLedger
{
    public BoxOfficeLedger(SpaceAccount account, int programmes)
    {
        long stock = programmes;
        var retried = account.Entries.Where(entry => entry is { IsLive: true, Operations.Count: > 0 }).Select(entry => entry.Transaction).ToHashSet();
        foreach (var entry in account.Entries)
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
        Compare(account, stock);
    }

    /// <summary>Every sale in the total order, committed or not.</summary>
    public List<TicketSale> Sales { get; } = [];

    /// <summary>The owner of each seat.</summary>
    public Dictionary<string, string> Owners { get; } = [];

    /// <summary>Empty where all is well.</summary>
    public List<string> Problems { get; } = [];

    private void Compare(SpaceAccount account, long stock)
    {
        var held = SpaceAccount.ValueOf(account.Shown, "seats")!.Value.EnumerateObject().ToList();
        foreach (var seat in held)
        {
            string owner = Owners.GetValueOrDefault(seat.Name, "nobody");
            if (!seat.Value.ValueEquals(owner)) Problems.Add($"seat {seat.Name} is held by {seat.Value}, and was sold to {owner}");
        }
        if (held.Count != Owners.Count) Problems.Add($"{held.Count} seats are held, and {Owners.Count} were sold");
        if (account.Shown.Number("conflicts") > 0) Problems.Add("a seat has conflicting owners");
        long? shown = SpaceAccount.TotalOf(account.Shown, "stock");
        if (shown != stock) Problems.Add($"the stock is {shown}, and by the sales {stock}");
    }
}

/// <summary>The sale of a seat. No two sales have the same owner. <paramref name="IsRetried"/> says that a retry of it is committed.</summary>
internal sealed record TicketSale(SpaceEntry Entry, string Seat, string Owner, bool TakesProgramme, bool IsRetried)
{
    /// <summary>Whether it is rolled back, and no retry has made up for that.</summary>
    public bool IsLost => !Entry.IsLive && !IsRetried;
}
