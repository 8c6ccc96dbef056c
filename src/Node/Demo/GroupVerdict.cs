namespace Hhs.Node;

/// <summary>The outcome of the group demo.</summary>
/// <param name="Cheat">Eve's edit with a modified app.</param>
/// <param name="Bookings">The bookings of the same hall, in the order in which they reached the relay.</param>
/// <param name="Removal">The effects of Eve's removal.</param>
/// <param name="FoundAtRelay">The texts that the search has found in the relay's store.</param>
/// <param name="RecordsAtRelay">The number of the group's records that were searched.</param>
internal sealed record GroupVerdict(RuleAttempt Cheat, IReadOnlyList<Booking> Bookings, Removal Removal, IReadOnlyList<string> FoundAtRelay, int RecordsAtRelay)
{
    /// <summary>The broken promise, or null if all hold.</summary>
    public string? Fault => true switch
    {
        _ when !Cheat.IsRefusedByItsRule() => "a device has NOT REFUSED the cheat with the rule's reason",
        _ when Bookings[0].Counts.Contains(false) => "the first booking was ROLLED BACK",
        _ when Bookings[1].Counts.Contains(true) => "the hall is BOOKED TWICE",
        _ when !Removal.DoesAnnRead => "a member CANNOT READ after the removal",
        _ when Removal.DoesEveRead => "Eve STILL READS after her removal",
        _ when Removal.EvesRefusal is null => "Eve STILL WRITES after her removal",
        _ when !FoundAtRelay.Contains(Notice) => "the search has NOT FOUND the open notice",
        _ when RecordsAtRelay == 0 => "the search has NOT FOUND the group's records",
        _ when FoundAtRelay.Count > 1 => "the relay CAN READ the group",
        _ => null,
    };

    public const string Notice = "New members welcome";
}

/// <summary>A booking in the group demo, and whether it counts on each device once it is final.</summary>
internal sealed record Booking(string By, IReadOnlyList<bool> Counts);

/// <summary>The effects of the removal in the group demo. <c>EvesRefusal</c> is null if her next write was accepted.</summary>
internal sealed record Removal(bool DoesAnnRead, bool DoesEveRead, string? EvesRefusal);

/// <summary>An attempt to break a rule in the group demo.</summary>
/// <param name="Deed">The attempt, in words.</param>
/// <param name="Rule">The reason of the rule that forbids it.</param>
/// <param name="Refusals">The reason that the unmodified app and each honest device gave, or null where the change was accepted.</param>
internal sealed record RuleAttempt(string Deed, string Rule, IReadOnlyList<string?> Refusals)
{
    public bool IsRefusedByItsRule() => Refusals.All(why => why?.Contains(Rule, StringComparison.Ordinal) == true);
}
