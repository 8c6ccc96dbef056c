using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The rules of a forum and a time bank, twice: as the text that the product judges by, and in C# for the oracle.</summary>
internal static class TownRules
{
    /// <summary>The texts that amendments choose from, by the most minutes that an account may have. Null is no limit.</summary>
    public static string TextOf(int? minutesMax) => $$"""
        { "amend": { "{{OwnerAmends}}": "right == 'own'" },
          "maps": {
            "Accounts": { "fields": { "minutes": "int" },
              "add": { "{{ManagersOpen}}": "right != 'write' && after.minutes == {{OpeningMinutes}}" },
              "edit": { "{{OwnTime}}": "key == author || after.minutes > before.minutes", "{{OnlyMoved}}": "net.Accounts.minutes == 0" },
              "check": { "{{NotEnough}}": "after.minutes >= 0"{{(minutesMax is null ? "" : $", \"{TooMuch}\": \"after.minutes <= {minutesMax}\"")}} } },
            "Moderators": { "fields": {},
              "add": { "{{ManagersAppoint}}": "right != 'write'" },
              "remove": { "{{ManagersDismiss}}": "right != 'write'" } },
            "Posts": { "fields": { "by": "string", "text": "string", "replyTo": "string?", "via": "string?" },
              "add": { "{{OwnName}}": "after.by == author",
                       "{{PostIsGone}}": "after.replyTo == null || after.replyTo in new.Posts",
                       "{{OwnInvitation}}": "after.via == null || after.via in links" },
              "edit": { "{{OwnText}}": "before.by == author && changed == ['text']" },
              "remove": { "{{AskModerator}}": "before.by == author || author in old.Moderators" } } } }
        """;

    /// <summary>Whether the changed properties of an item are declared and have their types. A new item also needs the required ones.</summary>
    public static bool Fits(TownChange change)
    {
        string[] required = change.Item.Map switch { Accounts => ["minutes"], Posts => ["by", "text"], _ => [] };
        if (change.After is not { } after) return true;
        return required.All(after.Has) && change.Properties.All(name => (change.Item.Map, name, after[name]) switch
        {
            (Accounts, "minutes", Literal.Number number) => double.IsInteger(number.Value),
            (Posts, "by" or "text" or "replyTo" or "via", Literal.String or null) => true,
            _ => false,
        });
    }

    /// <summary>Returns the first rule that a change breaks, an empty string if no rule allows such a change, or null if it is allowed.</summary>
    public static string? BrokenBy(TownChange change, TownAuthor author, TownState old, TownState now)
    {
        var (item, before, after) = change;
        (string Reason, bool Holds)[] rules = (item.Map, before, after) switch
        {
            (Accounts, _, null) => [("", false)],
            (Accounts, null, _) => [(ManagersOpen, author.Manages && MinutesOf(after) == OpeningMinutes), .. Limits(MinutesOf(after))],
            (Accounts, _, _) =>
            [
                (OwnTime, item.Key == author.Person || MinutesOf(after) > MinutesOf(before)),
                (OnlyMoved, now.Minutes == old.Minutes),
                .. Limits(MinutesOf(after)),
            ],
            (Moderators, null, _) => [(ManagersAppoint, author.Manages)],
            (Moderators, _, _) => [(ManagersDismiss, author.Manages)],
            (_, null, not null) =>
            [
                (OwnInvitation, after.Text("via") is not { } link || author.Links.Contains(link, StringComparison.Ordinal)),
                (OwnName, after.Text("by") == author.Person),
                (PostIsGone, after.Text("replyTo") is not { } post || now.Items.ContainsKey(new(Posts, post))),
            ],
            (_, _, null) => [(AskModerator, before!.Text("by") == author.Person || old.Items.ContainsKey(new(Moderators, author.Person)))],
            _ => [(OwnText, before.Text("by") == author.Person && change.Properties is ["text"])],
        };
        return rules.Where(rule => !rule.Holds).Select(rule => rule.Reason).FirstOrDefault();

        (string, bool)[] Limits(double minutes) => [(NotEnough, minutes >= 0), (TooMuch, minutes <= (old.MinutesMax ?? int.MaxValue))];
    }

    public static double MinutesOf(Literal.Map? account) => (account?["minutes"] as Literal.Number)?.Value ?? 0;

    public const string Accounts = "Accounts", Moderators = "Moderators", Posts = "Posts";
    public const int OpeningMinutes = 120;
    public const string OwnerAmends = "Only an owner changes the rules.";

    public static readonly string[] Maps = [Accounts, Moderators, Posts];
    public static readonly int?[] MinutesLimits = [null, 150, 240];

    /// <summary>The reason of each rule.</summary>
    public static readonly string[] Reasons =
    [
        OwnerAmends, ManagersOpen, OwnTime, OnlyMoved, NotEnough, TooMuch, ManagersAppoint, ManagersDismiss,
        OwnInvitation, OwnName, PostIsGone, OwnText, AskModerator,
    ];

    private const string ManagersOpen = "Managers open accounts.", OwnTime = "Spend only your own time.", OnlyMoved = "Time is only moved.";
    private const string NotEnough = "Not enough time.", TooMuch = "Too much time.";
    private const string ManagersAppoint = "Managers appoint.", ManagersDismiss = "Managers dismiss.";
    private const string OwnInvitation = "Name your own invitation.", OwnName = "Post in your own name.", PostIsGone = "That post is gone.";
    private const string OwnText = "Edit only your own text.", AskModerator = "Ask a moderator.";
}
