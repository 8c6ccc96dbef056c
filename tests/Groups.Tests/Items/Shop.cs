using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests.Items;

/// <summary>Rules and transactions for the tests of items and views. No stock is ever negative.</summary>
internal static class Shop
{
    public const string Stock = "Stock";

    public static readonly RuleAuthor Ann = new("ann", "own", []), Bob = new("bob", "write", []);

    public static GroupItems Empty => GroupItems.Empty(RuleBook.TryRead(RulesWith(Stock), out _)!);

    public static string RulesWith(params string[] maps) =>
        """{"amend":{"Only owners amend.":"right == 'own'"},"maps":{""" + string.Join(',', maps.Select(map => $"\"{map}\":{Declaration}")) + "}}";

    public static Literal.Map Transact(string map, params Literal.Map[] operations) =>
        SpacePayloads.Transact([], operations.Select(operation => (map, operation)), isReviewed: true);

    public static Literal.Map Put(string key, int n, string map = Stock) => Transact(map, GroupPayloads.Put(key, Literal.Map.Of(("n", n))));

    public static Literal.Map Add(string key, int n) => Transact(Stock, GroupPayloads.Increment(key, Literal.Map.Of(("n", n))));

    public static Literal.Map Delete(string key) => Transact(Stock, GroupPayloads.Delete(key));

    /// <summary>A put that requires its key to be free.</summary>
    public static Literal.Map Claim(string key, int n) =>
        Put(key, n).With("require", new Literal.Array(SpacePayloads.Condition(Stock, "absent", key + "/")));

    public static GroupItems After(this GroupItems items, params Literal.Map[] transactions) => transactions.Aggregate(items, (before, transaction) =>
    {
        Assert.Null(GroupItems.CheckForm(transaction));
        var (verdict, after) = before.Judge(transaction, Ann);
        Assert.Null(verdict.Reason);
        return after;
    });

    public static string Describe(this GroupItems items, string map = Stock) =>
        string.Join(' ', (items[map] ?? ItemMap.Empty).Items.Select(item => $"{item.Key}{item.Value}"));

    private const string Declaration =
        """{"fields":{"n":"int","sold":"int?","tags":"list?"},"add":{},"edit":{},"remove":{},"check":{"No stock is negative.":"after.n >= 0"}}""";
}
