namespace Hhs.Groups;

/// <summary>The people who have ever been members, and the invitations that matter now.</summary>
/// <param name="People">Present and former members, in the order of their first admission.</param>
/// <param name="Invitations">The open invitations and the newest one, with the oldest first.</param>
internal sealed record GroupRoster(GroupRoster.Person[] People, GroupRoster.Invitation[] Invitations)
{
    /// <summary>Describes a roster at a time, in seconds since 1970.</summary>
    public static GroupRoster Of(Roster roster, long now)
    {
        var links = roster.Line.Where(decision => decision.Kind == EntryKind.Open).Select(open => roster.FindReader(open.Admitted[0].Key)!).ToList();
        var forSeveral = roster.OpenLinks.Where(link => link.Terms!.IsForSeveral);
        var admissions = roster.Line.SelectMany(decision => decision.Rights, (decision, change) => (change.Person, decision.Time));
        return new(
            [.. admissions.DistinctBy(admission => admission.Person).Select(first => new Person($"{first.Person}", first.Time, OpenLinksOf(first.Person)))],
            [.. links.Where(link => IsOpen(link) || link == links[^1]).Select(Describe)]);

        bool IsOpen(Reader link) => StateOf(roster, link, now) == Open;

        string[] OpenLinksOf(KeyId person) => [.. roster.FindMember(person)!.KnownLinks.Union(forSeveral).Where(IsOpen).Select(link => $"{link.Key}")];

        Invitation Describe(Reader link)
        {
            var (_, uses, ends) = link.Terms!;
            return new($"{link.Key}", $"{link.Person}", uses - link.UsesLeft, ends == LinkTerms.Never ? 0 : ends, StateOf(roster, link, now));
        }
    }

    /// <summary>A present or former member.</summary>
    /// <param name="Id">Her key id.</param>
    /// <param name="JoinedAt">The sealer's time of her first admission, in seconds since 1970. The founder has 0.</param>
    /// <param name="Invitations">The open invitations that her removal closes: those for several people, and those that she has made or used.</param>
    public sealed record Person(string Id, long JoinedAt, string[] Invitations);

    /// <summary>An invitation.</summary>
    /// <param name="Link">Its key id.</param>
    /// <param name="OpenedBy">The key id of the person who made it.</param>
    /// <param name="Used">The number of people who have joined by it.</param>
    /// <param name="ExpiresAt">Its end in seconds since 1970, or 0 if it has none.</param>
    /// <param name="State">One of <c>open</c>, <c>usedUp</c>, <c>closed</c> and <c>expired</c>.</param>
    public sealed record Invitation(string Link, string OpenedBy, int Used, long ExpiresAt, string State);

    // A manager's device closes an expired link by itself, and the managers must still learn that it has expired.
    private static string StateOf(Roster roster, Reader link, long now)
    {
        if (link.UsesLeft == 0) return "usedUp";
        long ends = link.Terms!.Ends;
        if (now < ends) return link.IsOpen ? Open : "closed";
        bool wasClosedEarly = !link.IsIn && roster.Line[link.Out].Time < ends - SealerClockErrorSeconds;
        return wasClosedEarly ? "closed" : "expired";
    }

    private const string Open = "open";
    private const long SealerClockErrorSeconds = 24 * 3600;
}
