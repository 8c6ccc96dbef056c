using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>The club's rules and transactions. Each write leaves a receipt and raises a tally, so the items show how often it has counted.</summary>
internal static class ClubRules
{
    public const string Text = """
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "Receipts": { "fields": { "text": "string" }, "add": { "Anybody.": "true" }, "edit": { "Anybody.": "true" } },
            "Tally": { "fields": { "count": "int" }, "add": { "Anybody.": "true" }, "edit": { "Anybody.": "true" } },
            "Seats": { "fields": { "by": "string" },
              "add": { "Take a seat in your own name.": "after.by == author" },
              "remove": { "Only its holder frees a seat.": "before.by == author" } } } }
        """;

    public static Literal.Map Opening => SpacePayloads.Transact([], [(Tally, GroupPayloads.Put("all", Count(0)))], isReviewed: true);

    /// <summary>Returns a write that the rules allow in every state.</summary>
    public static Literal.Map Note(string receipt) => Transact(receipt, []);

    public static Literal.Map Take(string receipt, string seat, string person) =>
        Transact(receipt, [SpacePayloads.Condition(Seats, "absent", $"{seat}/")], (Seats, GroupPayloads.Put(seat, Literal.Map.Of(("by", person)))));

    public static Literal.Map Free(string receipt, string seat) => Transact(receipt, [], (Seats, GroupPayloads.Delete(seat)));

    public static HashSet<string> ReceiptsIn(GroupItems items) => [.. items[Receipts]!.Items.Select(item => item.Key)];

    public static int TallyIn(GroupItems items) => items[Tally]!.Items.Sum(item => (int)((Literal.Number)item.Value["count"]!).Value);

    /// <summary>Returns each item's JSON by its map and key.</summary>
    public static Dictionary<string, Literal.Map> ItemsIn(GroupItems items) =>
        Maps.SelectMany(map => items[map]!.Items.Select(item => KeyValuePair.Create($"{map}/{item.Key}", item.Value))).ToDictionary();

    /// <summary>Returns the first key whose items differ, or null.</summary>
    public static string? DifferenceOf(Dictionary<string, Literal.Map> one, Dictionary<string, Literal.Map> other) =>
        one.Keys.Union(other.Keys).FirstOrDefault(key => !Equals(one.GetValueOrDefault(key), other.GetValueOrDefault(key)));

    private static Literal.Map Transact(string receipt, Literal[] require, params (string, Literal.Map)[] operations) => SpacePayloads.Transact(
        require,
        [.. operations, (Receipts, GroupPayloads.Put(receipt, Literal.Map.Of(("text", Secret)))), (Tally, GroupPayloads.Increment("all", Count(1)))],
        isReviewed: true);

    private static Literal.Map Count(int count) => Literal.Map.Of(("count", count));

    public const string Secret = "Only for members", Receipts = "Receipts";
    private const string Seats = "Seats", Tally = "Tally";

    public static readonly string[] Maps = [Receipts, Seats, Tally];
}
