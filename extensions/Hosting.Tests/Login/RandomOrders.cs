using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Random items, and random queries in the form of a page and of C#. The tests with and without a browser share it.</summary>
internal sealed class RandomOrders(int seed)
{
    private readonly Random _random = new(seed);

    public enum Stage { Open, Planned = 5, Done = 20, Cancelled = -1 }

    [Flags]
    public enum Extras { None = 0, Wrapped = 1, Insured = 2, Express = 4 }

    public sealed record Place(decimal Rent = 7, string? City = null, DateTime? Since = null);

    public sealed record Order(
        [FormerNames("cost")] decimal Price, decimal? Discount, long Serial, double Weight, float Ratio, DateTime? Due, DateTimeOffset Sent,
        DateOnly? Day, TimeOnly Start, TimeSpan? Took, Stage Stage, Extras? Extras, Guid Id, bool IsPaid, string? Postcode, Place? Place, int? Count = 3);

    /// <summary>Returns an item as a page may write it: with missing properties, other names and other spellings of the values.</summary>
    public string NextJson()
    {
        var members = Properties.Where(_ => _random.Next(6) > 0)
            .ToLookup(property => property.Path.StartsWith("place.", StringComparison.Ordinal), property => $"\"{NameOf(property)}\":{Any(property.Values)}");
        string place = Any(["", "\"place\":null", .. Enumerable.Repeat($"\"place\":{{{string.Join(',', members[true])}}}", 4)]);
        return $"{{{string.Join(',', members[false].Append(place).Where(member => member.Length > 0))}}}";
    }

    public Order NextOrder() => JsonSerializer.Deserialize<Order>(NextJson(), Json)!;

    /// <summary>Returns a query as a page's JSON, and the keys that the same query finds in C#.</summary>
    public async Task<(string Json, string[] Keys)> NextQueryAsync(IReplicatedMap<Order> orders)
    {
        var query = orders.Where(_ => true);
        List<string> where = [], orderBy = [];
        foreach (var property in Some(_random.Next(3)))
        {
            var (json, condition) = NextCondition(property);
            where.Add($"\"{property.Path}\":{json}");
            query = query.Where(Expression.Lambda<Func<Order, bool>>(condition, property.Selector.Parameters));
        }
        foreach (var property in Some(_random.Next(3)))
        {
            bool isDescending = _random.Next(2) == 0;
            query = property.AddOrder(query, orderBy.Count == 0, isDescending);
            orderBy.Add($"{{\"{property.Path}\":\"{(isDescending ? "desc" : "asc")}\"}}");
        }
        var (skip, take) = (_random.Next(3), _random.Next(5, 100));
        var found = await query.Skip(skip).Take(take).ToListAsync();
        return ($$"""{"where":{{{string.Join(',', where)}}},"orderBy":[{{string.Join(',', orderBy)}}],"skip":{{skip}},"take":{{take}}}""",
            [.. found.Select(item => item.Key)]);
    }

    private (string Json, Expression Condition) NextCondition(Property property)
    {
        var value = property.Selector.Body;
        string[] operands = [.. property.Values.Where(json => json != NaN)];
        string one = Any(operands), other = Any(operands);
        bool hasOrder = one != "null" && value.Type != typeof(string) && value.Type != typeof(bool);
        return _random.Next(hasOrder ? 7 : 3) switch
        {
            0 => (one, Compare(ExpressionType.Equal)),
            1 => ($"{{\"$ne\":{one}}}", Compare(ExpressionType.NotEqual)),
            2 => ($"{{\"$in\":[{one},{other}]}}", Expression.Call(
                typeof(Enumerable), nameof(Enumerable.Contains), [value.Type], Operand($"[{one},{other}]", value.Type.MakeArrayType()), value)),
            3 => ($"{{\"$lt\":{one}}}", Compare(ExpressionType.LessThan)),
            4 => ($"{{\"$lte\":{one}}}", Compare(ExpressionType.LessThanOrEqual)),
            5 => ($"{{\"$gt\":{one}}}", Compare(ExpressionType.GreaterThan)),
            _ => ($"{{\"$gte\":{one}}}", Compare(ExpressionType.GreaterThanOrEqual)),
        };

        Expression Compare(ExpressionType test) => Expression.MakeBinary(test, AsCompiled(value), AsCompiled(Operand(one, value.Type)));
    }

    private static ConstantExpression Operand(string json, Type type) => Expression.Constant(JsonSerializer.Deserialize(json, type, Json), type);

    // The compiler compares enums by their numbers.
    private static Expression AsCompiled(Expression value) => value.Type.IsEnum ? Expression.Convert(value, typeof(int))
        : Nullable.GetUnderlyingType(value.Type) is { IsEnum: true } ? Expression.Convert(value, typeof(int?)) : value;

    private string NameOf(Property property) => property.Path == "price" ? Any(["price", "price", "Price", "cost"]) : property.Path.Split('.')[^1];

    private Property[] Some(int count) => [.. Properties.OrderBy(_ => _random.Next()).Take(count)];

    private string Any(string[] all) => all[_random.Next(all.Length)];

    private sealed record Property(string Path, LambdaExpression Selector, string[] Values, Func<MapQuery<Order>, bool, bool, MapQuery<Order>> AddOrder);

    // The values are JSON, separated by '|', with ' for ".
    private static Property Of<TValue>(string path, Expression<Func<Order, TValue>> selector, string values) =>
        new(path, selector, values.Replace('\'', '"').Split('|'), (query, isFirst, isDescending) => (isFirst, isDescending) switch
        {
            (true, false) => query.OrderBy(selector),
            (true, true) => query.OrderByDescending(selector),
            (false, false) => query.ThenBy(selector),
            (false, true) => query.ThenByDescending(selector),
        });

    private const string NaN = "\"NaN\"";
    private const string Decimals = "0|'0.00'|2.5|'2.50'|9.5|'10.00'|10|100|-1|'-1.10'|-10|0.05|1e-7|7|'0.1000000000000000000000000001'|0.1|"
        + "'79228162514264337593543950335'";
    private const string Times = "'2027-03-02T00:00:00Z'|'2027-03-02T00:00:00.000Z'|'2027-03-02T00:00:00.05Z'|'2027-03-02T00:00:00.1Z'|"
        + "'2027-03-02T00:00:00.120Z'|'2027-03-02T00:00:00.0000001Z'|'2027-03-01T23:59:59.99999999Z'|'2028-02-29T12:30Z'|'1969-12-31T00:00:00Z'";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter() },
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    private static readonly Property[] Properties =
    [
        Of("price", order => order.Price, Decimals),
        Of("discount", order => order.Discount, $"null|{Decimals}"),
        Of("serial", order => order.Serial, "0|-5|9|10|9007199254740991|'9007199254740992'|'9007199254740993'|'-9223372036854775808'|'9223372036854775807'"),
        Of("weight", order => order.Weight, "0|0.3|0.30000000000000004|-2.5|0.00001|1e21|5e-324|123456789012345680000|'Infinity'|'-Infinity'|'NaN'"),
        Of("ratio", order => order.Ratio, "0|0.1|0.25|-3|16777216|1e-10"),
        Of("due", order => order.Due, $"null|'2027-03-02'|'2027-03-02T00:00:00'|{Times}"),
        Of("sent", order => order.Sent, $"'2027-03-02T02:00:00+02:00'|'2027-03-01T19:00:00.1-05:00'|'2027-03-02T05:00:00+05:45'|{Times}"),
        Of("day", order => order.Day, "null|'2027-03-02'|'2027-03-10'|'2026-12-31'|'0001-01-01'|'9999-12-31'"),
        Of("start", order => order.Start, "'00:00:00'|'09:30:00'|'09:30'|'09:30:00.5'|'09:30:00.5000000'|'10:00:00'|'23:59:59.9999999'"),
        Of("took", order => order.Took, "null|'00:00:00'|'23:00:00'|'1.00:00:00'|'2.03:00:00'|'10.00:00:00'|'-00:30:00'|'-1.00:00:00'|'00:00:00.25'"),
        Of("stage", order => order.Stage, "'Open'|'Planned'|'planned'|'Done'|'Cancelled'|5|7"),
        Of("extras", order => order.Extras, "null|'None'|'Wrapped'|'Express'|'Wrapped, Insured'|'Insured, Wrapped'|'Insured, Express'|8"),
        Of("id", order => order.Id, "'00000000-0000-0000-0000-000000000000'|'f0000000-0000-0000-0000-00000000000a'|'F0000000-0000-0000-0000-00000000000A'|"
            + "'a0000000-ffff-0000-0000-000000000000'|'0a000000-0000-0000-8000-000000000000'"),
        Of("isPaid", order => order.IsPaid, "true|false"),
        Of("postcode", order => order.Postcode, "null|'01067'|'1067'|'9'|'10115'|'1.10'|'1.1'|'2027-03-02T00:00:00Z'|'2027-03-02T00:00:00.000Z'"),
        Of("count", order => order.Count, "null|0|3|12"),
        Of("place.rent", order => order.Place!.Rent, Decimals),
        Of("place.city", order => order.Place!.City, "null|'Rome'|'bonn'"),
        Of("place.since", order => order.Place!.Since, $"null|{Times}"),
    ];
}
