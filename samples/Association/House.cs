using Hhs.Actors.Collections;

/// <summary>The maps of rules.json.</summary>
record House(
    MapMember<Flat> Flats, MapMember<Resident> Residents, MapMember<Expense> Expenses, MapMember<Booking> Bookings,
    MapMember<Proposal> Proposals, MapMember<Ballot> Ballots, MapMember<Topic> Agenda);

record Flat(decimal Area);
record Resident(string Name, string Flat);
record Booking(string By, DateTimeOffset Start);
record Proposal(string Question, DateTimeOffset Closes);
record Ballot(string Proposal, bool Yes);
record Topic(string Title, string Minutes = "", string? Place = null);
record Share(string Flat, decimal Amount);

record Expense(DateOnly Date, string Category, string Text, decimal Amount, Share[]? Shares = null)
{
    /// <summary>Shares the amount by floor area. Each share is taken from the rest, so rounding loses no cent.</summary>
    public Expense SharedBy(IReadOnlyDictionary<string, Flat> flats)
    {
        var (amountLeft, areaLeft) = (Amount, flats.Values.Sum(flat => flat.Area));
        List<Share> shares = [];
        foreach (var (name, flat) in flats)
        {
            decimal share = Math.Round(amountLeft * flat.Area / areaLeft, 2);
            shares.Add(new(name, share));
            amountLeft -= share;
            areaLeft -= flat.Area;
        }
        return this with { Shares = [.. shares] };
    }
}
