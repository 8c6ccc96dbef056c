using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The promises of the forum and the time bank to their users. They are stated without the rules that keep them.</summary>
internal static class TownInvariants
{
    /// <summary>Returns the promise that a state breaks, or null.</summary>
    public static string? BrokenIn(IReadOnlyDictionary<TownItem, Literal.Map> items)
    {
        double[] accounts = [.. items.Where(item => item.Key.Map == TownRules.Accounts).Select(item => TownRules.MinutesOf(item.Value))];
        if (accounts.Any(minutes => minutes < 0)) return "an account is below zero";
        if (accounts.Sum() != TownRules.OpeningMinutes * accounts.Length) return "time was created or destroyed";
        return items.Values.Any(item => item.Has("By") || item.Has("Minutes")) ? "an item has a second spelling of a property" : null;
    }

    /// <summary>Returns the promise that one entry breaks, or null.</summary>
    public static string? BrokenBy(TownAuthor author, TownState before, TownState after)
    {
        if (before.MinutesMax != after.MinutesMax && author.Right != Right.Own) return "another person than the owner has changed the rules";
        foreach (var (item, was, now) in before.ChangesTo(after))
        {
            if (author.Right < Right.Write) return "an item was changed without the right to write";
            if (item.Map == TownRules.Moderators && !author.Manages) return "a writer has changed the moderators";
            bool hasSpent = item.Map == TownRules.Accounts && TownRules.MinutesOf(now) < TownRules.MinutesOf(was);
            if (hasSpent && item.Key != author.Person) return "another person's time was spent";
            bool isModerated = now is null && before.Items.ContainsKey(new(TownRules.Moderators, author.Person));
            if (item.Map == TownRules.Posts && !isModerated && !(IsOwn(was) && IsOwn(now))) return "another person's post was written";
        }
        return BrokenIn(after.Items);

        bool IsOwn(Literal.Map? post) => post is null || post.Text("by") == author.Person;
    }
}
