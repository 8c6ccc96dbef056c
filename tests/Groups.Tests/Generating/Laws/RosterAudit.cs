using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>The law of authority for each seal that the product accepts. It looks at the change, and asks who may make it.</summary>
internal static class RosterAudit
{
    public static void Check(Line now)
    {
        var (old, author) = (now.Before, now.Request.Author);
        CheckSeal(old, now);
        foreach (var person in old.Rights.Keys.Union(now.Rights.Keys).Where(person => old.RightOf(person) != now.RightOf(person))) CheckRight(old, now, person);
        foreach (var reader in now.Readers.Except(old.Readers).Where(_ => now.Request.Body is not Request.Join))
            Require(old.PowerOf(author) >= Right.Manage || (now.Roles[reader].Person == old.PersonOf(author) && old.PowerOf(author) > 0), "a stranger admits");

        Require(now.Rights.ContainsValue(Right.Own), "no owner is left");
        Require(now.Readers.All(key => now.Links.ContainsKey(key) || now.RightOf(now.Roles[key].Person) > 0), "a reader's person is no member");
        Require(!now.Devices.Any(device => now.Struck.Contains((now.PersonOf(device), device))), "a struck device is in");
        CheckAction(old, now);

        var roster = now.Roster;
        Require(roster.Readers.Select(reader => reader.Key).SequenceEqual(now.Readers), "the roster has other readers than its requests give");
        Require(now.Roles.Keys.All(key => roster.PowerOf(key) == now.PowerOf(key)), "the roster has other rights than its requests give");
        Require((roster.Present.Id, roster.Sealer, roster.Term) == (now.Chapter.Id, now.Sealer, now.Term), "the roster has another chapter, sealer or term");
    }

    private static void CheckSeal(Line old, Line now)
    {
        Require(now.Seal!.Number == now.Number, "a seal has a false number");
        Require(now.Seal.Ending?.ChapterId == (now.Chapter == now ? old.Chapter.Id : null), "a seal names a last seal of another chapter");
        if (now.Seal is RosterSeal seal) Require(now.Block!.Seal.Author == old.Sealer && seal.Reign == old.Reign.Id, "a stranger has sealed");
        if (now.Request.Body is Request request && !IsLastingCard(old, now.Request))
            Require(old.Seals.Skip(old.Chapter.Number).Any(line => line.Id == request.At), "a saved request counts");

        // Each item of a take counts once, but the items need not count together.
        if (now.Request.Body is not Removal.Take { Items.Length: > 1 }) Require(old.Seals.All(line => line.Request.Id != now.Request.Id), "a request counts twice");
    }

    private static bool IsLastingCard(Line old, GroupEntry request) =>
        request.Body is Request.Card card && request.Author == card.Admission.Card.Person.KeyId && old.Since.TryGetValue(request.Author, out var since)
        && old.Seals.Any(line => line.Id == card.At && line.Request.Id == since.Admitted);

    private static void CheckRight(Line old, Line now, KeyId person)
    {
        var (was, right, author) = (old.RightOf(person), now.RightOf(person), now.Request.Author);
        var higher = was > right ? was : right;
        Require(right < was == now.Request.Body is Removal.Take, "a grant lowers a right, or a removal raises one");
        if (now.Request.Body is Request.Join join) CheckJoin(old, now, old.Links[join.Link.KeyId], person);
        else if (higher == Right.Own) Require(old.RightOf(author) == Right.Own, "the owners have changed without a phrase");
        else if (right > was || old.PersonOf(author) != person) Require(old.PowerOf(author) > (higher == Right.Manage ? higher : Right.Write), "a right has changed");

        if (now.Request.Body is not Removal.Take take) return;
        var since = take.Items.Single(item => item.Person == person).Since;
        Require(since == (right == Right.None ? old.Since[person].Admitted : old.Since[person].Raised), "a late removal has hit a later decision");
    }

    private static void CheckJoin(Line old, Line now, OpenLink link, KeyId person)
    {
        Require(link.Guests < link.Terms.Uses && now.Seal!.Time < link.Terms.Ends, "a spent link has admitted");
        Require(old.Seals.Skip(link.Opening.Number + 1).All(line => line.RightOf(person) >= line.Before.RightOf(person)), "an old link has undone a removal");
        Require(old.RightOf(person) == Right.None || old.IsDevice(now.Request.Author), "a link has added a device to a member");
        Require(now.IsDevice(now.Request.Author) && now.PersonOf(now.Request.Author) == person, "a guest has joined with another's card");
    }

    private static void CheckAction(Line old, Line now)
    {
        var power = old.PowerOf(now.Request.Author);
        bool hasChanged = !old.Rights.SequenceEqual(now.Rights) || !old.Readers.SequenceEqual(now.Readers);
        switch (now.Request.Body)
        {
            case Request.Base request:
                Require(power >= (request.IsNow ? Right.Own : Right.Manage), "a base is by somebody who may not write it");
                Require(!old.Seals.SkipWhile(line => line.Id != request.At).Skip(1).Any(line => line.Request.Body is Request.Base), "racing bases all count");
                break;
            case Request.Contest contest:
                Require(power > Right.None && old.Seals.ElementAtOrDefault(contest.BaseNumber)?.Request.Body is Request.Base, "a contest is invented");
                Require(!old.Seals.Any(line => IsSameContest(line, now)), "a key contests a base twice");
                break;
            case Request.End or Removal.Close: Require(power >= Right.Manage, "a member ends chapters at will"); break;
            case Removal.Strike strike: Require(power > Right.None && old.RightOf(strike.Person.KeyId) > 0 && now.Struck != old.Struck, "a strike is idle"); break;
            case Takeover takeover: CheckTakeover(old, now.Request.Author, takeover); break;
            default: Require(hasChanged, "a request that changes nothing counts"); break;
        }
    }

    private static bool IsSameContest(Line one, Line other) =>
        (one.Request.Body as Request.Contest)?.BaseNumber == ((Request.Contest)other.Request.Body).BaseNumber
        && one.Request.Author == other.Request.Author;

    private static void CheckTakeover(Line old, KeyId author, Takeover takeover)
    {
        if (takeover.Proof is not { } fork)
        {
            Require(old.RightOf(author) == Right.Own && takeover.Term > old.Term.Number, "a takeover has no phrase, or no higher term");
            return;
        }

        Require(old.PowerOf(author) == Right.Own && (takeover.Sealer, takeover.Term) == (old.Sealer, old.Term.Number), "a repair is no owner's, or changes the sealer");
        Require(fork.One.Author == old.Sealer && old.Seals.Skip(old.Reign.Number).Any(line => line.Id == fork.Start), "a fork serves twice, or another line");
        if (fork.Other.Body is RosterSeal seal) Require(takeover.Number >= seal.Number, "a repair undoes seals before its fork");
    }

    private static void Require(bool holds, string violation) => Law.Require(holds, "authority", violation);
}
