using static Hhs.Groups.Ruling;

namespace Hhs.Groups;

/// <summary>The rules of the requests that take something away. Each gets a decision without effects, and fills it in.</summary>
internal static class RemovalRules
{
    public static Ruling Take(Roster roster, Removal.Take take, JudgedSeal empty)
    {
        List<RightChange> changes = [];
        List<Reader> leaving = [];
        Reject? refusal = null;
        int owners = roster.OwnerCount;
        foreach (var item in take.Items)
        {
            if (WhyNot(roster, empty.Author, item, owners) is { } why)
            {
                refusal ??= why;
                continue;
            }
            var member = roster.FindMember(item.Person)!;
            if (member.Right == Right.Own) owners--;
            changes.Add(new(member.Id, member.Right, item.Right));
            leaving.AddRange(member.KnownLinks);
            if (item.Right == Right.None) leaving.AddRange(member.Readers);
        }
        if (changes.Count == 0) return refusal!.Value;
        return empty with { Rights = [.. changes], Removed = KeysOf(leaving), EndsChapter = true };
    }

    public static Ruling Strike(Roster roster, Removal.Strike strike, JudgedSeal empty)
    {
        if (roster.PowerOf(empty.Author) < Right.Read) return No("only a member removes a device");
        if (roster.FindMember(strike.Person.KeyId) is not { Right: > Right.None } member) return No("the device's person is no member");
        if (roster.IsStruck(member.Id, strike.Device)) return No("the device is removed already");
        var stays = member.Readers.FindAll(reader => reader.Key == strike.Device);
        if (stays.Count == 0 && member.UnknownStrikes >= GroupLimits.UnknownStrikesMax)
            return Over($"a person removes at most {GroupLimits.UnknownStrikesMax} devices that the group does not know");

        // The device may have seen the secrets of her links.
        var removed = KeysOf([.. stays, .. member.KnownLinks]);
        return empty with { Removed = removed, EndsChapter = removed.Length > 0, Detail = new SealDetail.Struck(member.Id, strike.Device) };
    }

    public static Ruling Close(Roster roster, Removal.Close close, JudgedSeal empty)
    {
        if (Authority.WhyNot(roster, empty.Author, Right.Read) is { } why) return why;
        if (roster.FindReader(close.Link) is not { Kind: ReaderKind.Link, IsIn: true }) return No("the invitation is not open");
        return empty with { Removed = [close.Link], EndsChapter = true };
    }

    /// <summary>Returns the keys that a removal which counts is about: its people with their devices, and the readers that it puts out.</summary>
    public static IEnumerable<KeyId> SubjectsOf(Roster roster, JudgedSeal removal)
    {
        var people = removal.Rights.Select(change => roster.FindMember(change.Person)!);
        return removal.Removed.Concat(people.SelectMany(member => member.Readers.Select(reader => reader.Key).Append(member.Id)));
    }

    private static Reject? WhyNot(Roster roster, KeyId author, Removal.Item item, int owners)
    {
        if (roster.FindMember(item.Person) is not { Right: > Right.None } member) return No("the person is no member");
        if (item.Right >= member.Right) return No("the person has no higher right");
        if (item.Since != (item.Right == Right.None ? member.Admitted : member.Raised)) return No("the person got her right again after this request");
        if (member.Right == Right.Own && owners == 1) return No("a group keeps one owner: make another member an owner first");
        bool isOwnChoice = member.Right < Right.Own && roster.PersonOf(author) == member.Id;
        return isOwnChoice ? null : Authority.WhyNot(roster, author, member.Right);
    }

    private static KeyId[] KeysOf(List<Reader> readers) => [.. readers.Where(reader => reader.IsIn).Select(reader => reader.Key).Distinct()];
}
