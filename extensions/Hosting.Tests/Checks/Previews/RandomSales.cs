using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>Makes honest and forged items for <see cref="ApprovedItemTests"/>. Most forged values are valid, so that many writes reach the check.</summary>
internal sealed class RandomSales(int seed)
{
    private readonly Random _random = new(seed);
    private int _firstKey;

    /// <summary>The keys in use. Ann has not written the last one yet.</summary>
    public string[] Keys => [$"k{_firstKey}", $"k{_firstKey + 1}"];

    public void UseNewKey() => _firstKey++;

    public T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    public Sale HonestSale() => new(Pick("pen", "ink"), Pick(1, 7.5));

    /// <summary>Returns a whole item as JSON.</summary>
    public Literal ForgedItem()
    {
        if (_random.Next(10) == 0) return Json(Pick("5", "true", "null", "{}"));
        var item = Literal.Map.Of(("article", "pen"));
        foreach (var (name, value) in Enumerable.Range(0, _random.Next(3)).Select(_ => ForgedProperty())) item = item.With(name, value);
        return item;
    }

    /// <summary>Returns an operation on the record that stores a map.</summary>
    public Literal.Map ForgedOperation()
    {
        string main = $"{Pick(Keys)}/";
        var (name, value) = ForgedProperty();
        return _random.Next(10) switch
        {
            0 => RecordPayloads.Remove(main),
            1 => RecordPayloads.Remove(main + name),
            2 or 3 => RecordPayloads.Set((main, ForgedItem())),
            4 => RecordPayloads.Set((main, ForgedItem()), (main + name, value)),
            5 => RecordPayloads.Set((main, true), (main + "article", "ink"), (main + name, value)),
            6 => RecordPayloads.Set((main, true), (main + "stock", Pick(-1, 1)), (main + "stock/+", Pick("-1", "1"))),
            _ => RecordPayloads.Set((main + name, value)),
        };
    }

    private (string Name, Literal Value) ForgedProperty()
    {
        string[] choice = Pick(Properties);
        return (choice[0], Json(Pick(choice[1..])));
    }

    // Each row has a name, followed by its values.
    private static readonly string[][] Properties =
    [
        ["discount", "5", "100"],
        ["discount", "100", "'100'", "{'absent':true}"],
        ["hours", "8", "'8.0'", "25", "'NaN'", "'-Infinity'"],
        ["stock", "3", "-5"],
        ["line", "{'count':2}", "{'count':2,'twice':4}", "{'count':2,'twice':0}", "{'count':2,'Count':9}"],
        ["article", "'ink'", "'cap'", "null", "7"],
        ["Discount", "100"],
        ["junk", "true"],
    ];

    // Ann's app leaves the discount out, so her writes do not overwrite a value that Eve has planted.
    internal sealed record Sale(string Article, double Hours = 0, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Discount = null)
    {
        public int Stock { get; init => field = Math.Max(value, 0); }

        public Line? Line { get; init; }
    }

    internal sealed record Line(int Count)
    {
        public int Twice => Count * 2;
    }

    internal sealed record Till(MapMember<Sale> Orders, LogMember<Sale> Sold, ListMember<Sale> Queue);
}
