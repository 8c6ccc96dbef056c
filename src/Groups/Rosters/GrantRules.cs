using static Hhs.Groups.Ruling;

namespace Hhs.Groups;

/// <summary>The rules of the requests that bring readers in or raise a right. Each gets a decision without effects, and fills it in.</summary>
internal static class GrantRules
{
    public static Ruling Give(Roster roster, Request.Give give, JudgedSeal empty)
    {
        var held = roster.RightOf(give.Person);
        if (Authority.WhyNot(roster, empty.Author, give.Right) is { } why) return why;
        if (give.Right <= held) return No("the person has that right already");
        if (held == Right.None && give.Cards.Length == 0) return No("the person is no member: admitting her needs the card of one of her devices");
        if (held > Right.None && give.Links.Length > 0) return No("only an admission names links");
        if (give.Right == Right.Own && roster.OwnerCount == GroupLimits.OwnersMax) return Over($"a group has at most {GroupLimits.OwnersMax} owners");
        return Admit(roster, empty with { Rights = [new(give.Person, held, give.Right)], Links = give.Links }, give.Cards);
    }

    public static Ruling Card(Roster roster, Request.Card request, JudgedSeal empty)
    {
        var card = request.Admission.Card;
        if (roster.FindMember(card.Person.KeyId) is not { Right: > Right.None } member) return No("the card's person is no member");
        if (roster.FindReader(card.ReaderId) is { IsIn: true }) return No("the device is in the group already");
        if (Authority.WhyNot(roster, empty.Author, Right.Read) is { } why)
        {
            if (roster.PersonOf(empty.Author) != member.Id) return why;
            if (member.OwnCards >= GroupLimits.OwnCardsMax) return Over($"a member adds at most {GroupLimits.OwnCardsMax} devices herself: ask a manager");
        }
        return Admit(roster, empty, request.Admissions);
    }

    public static Ruling Open(Roster roster, Request.Open open, JudgedSeal empty)
    {
        var key = open.Link.KeyId;
        if (Authority.WhyNot(roster, empty.Author, open.Terms.Right) is { } why) return why;
        if (roster.FindReader(key) is not null || roster.FindMember(key) is not null) return No("the invitation's key is in use");
        if (!BoxKeyRules.AreUsable(open.Boxes.Span)) return UnusableKeys;
        if (roster.ReaderCount >= GroupLimits.ReadersMax) return TooManyReaders;
        var link = new NewReader(key, ReaderKind.Link, roster.PersonOf(empty.Author), PointOf(open.Boxes));
        return empty with { Admitted = [link], Detail = new SealDetail.Opened(open.Terms) };
    }

    public static Ruling Join(Roster roster, Request.Join join, JudgedSeal empty)
    {
        var card = join.Cards[0].Card;
        var member = roster.FindMember(card.Person.KeyId);
        var held = member?.Right ?? Right.None;
        if (card.Device?.KeyId != empty.Author) return No("a join is written by the device of its card");
        if (roster.FindReader(join.Link.KeyId) is not { Terms: { } terms } link) return No("the group has no such invitation");
        if (link.UsesLeft == 0) return No("the invitation is used up: ask for a new one");
        if (empty.Time >= terms.Ends) return Expired;
        if (!link.IsIn) return Closed;
        if (member?.TakenAt > link.In) return No("the invitation is older than your removal: ask for a new one");
        if (terms.Right <= held) return No("you are a member already: add this device with your recovery phrase, or from another of your devices");

        // Otherwise a stolen card of a member would be enough to read as her.
        if (held > Right.None && roster.FindReader(empty.Author) is not { IsIn: true }) return No("a member joins only from a device that is in the group");
        return Admit(roster, empty with { Rights = [new(card.Person.KeyId, held, terms.Right)], Links = [link.Key] }, join.Cards);
    }

    /// <summary>Adds the readers of one person's cards to a decision. Those that are in stay as they are.</summary>
    public static Ruling Admit(Roster roster, JudgedSeal decision, Admission[] admissions)
    {
        List<NewReader> admitted = [];
        foreach (var (card, _) in admissions)
        {
            if (WhyUnfit(roster, card) is { } why) return why;
            if (roster.FindReader(card.ReaderId) is { IsIn: true }) continue;
            admitted.Add(new(card.ReaderId, card.Device is null ? ReaderKind.Phrase : ReaderKind.Device, card.Person.KeyId, PointOf(card.Boxes)));
        }
        if (admitted.Count == 0) return decision;

        int devices = admitted.Count(reader => reader.Kind == ReaderKind.Device) + (roster.FindMember(admitted[0].Person)?.DeviceCount ?? 0);
        if (devices > GroupLimits.DevicesMax) return Over($"a person has at most {GroupLimits.DevicesMax} devices in a group: remove one first");
        if (roster.ReaderCount + admitted.Count > GroupLimits.ReadersMax) return TooManyReaders;
        return decision with { Admitted = [.. admitted] };
    }

    // A key keeps one role for ever: a person, a device of one person, or a link.
    private static Reject? WhyUnfit(Roster roster, ReaderCard card)
    {
        var person = card.Person.KeyId;
        if (roster.FindReader(person) is { Kind: not ReaderKind.Phrase }) return No("the person's key is that of a device or an invitation");
        if (card.Device?.KeyId is { } device)
        {
            if (roster.IsStruck(person, device)) return No("the device was removed for ever");
            if (roster.FindMember(device) is not null) return No("the device's key is that of a person");
            if (roster.FindReader(device) is { } known && (known.Kind, known.Person) != (ReaderKind.Device, person)) return No("the device's key is in use");
        }
        return BoxKeyRules.AreUsable(card.Boxes.Span) ? null : UnusableKeys;
    }

    // The copy lets the large card be freed.
    private static byte[] PointOf(ReadOnlyMemory<byte> boxes) => boxes[..X25519.SizeBytes].ToArray();

    public static readonly Reject Closed = No("the invitation is closed: ask for a new one");

    public static readonly Reject Expired = No("the invitation has expired: ask for a new one");

    private static readonly Reject UnusableKeys = No("the keys for encryption are unusable");

    private static readonly Reject TooManyReaders = Over($"a group has at most {GroupLimits.ReadersMax:N0} devices, phrases and open invitations");
}
