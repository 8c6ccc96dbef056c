using System.Globalization;
using System.Text.Json.Serialization;

namespace Hhs.CompanyApp;

/// <summary>An item of a business app: ten properties, and about 400 bytes of JSON. The app's check refuses a negative quantity.</summary>
public sealed record Item(
    string Title, string Sku, string Customer, string Address, string Notes, string Status, int Quantity, double Price, string Due, bool Done)
{
    /// <summary>Generates an item. Equal seeds give equal items.</summary>
    public static Item Of(int seed)
    {
        var random = new Random(seed);
        return new(
            Title: Text(random, words: 4),
            Sku: $"{random.NextInt64():X16}"[..12],
            Customer: Text(random, words: 2),
            Address: $"{random.Next(200)} {Text(random, words: 3)} {random.Next(10_000, 99_999)}",
            Notes: Text(random, words: 21),
            Status: Statuses[random.Next(Statuses.Length)],
            Quantity: random.Next(500),
            Price: random.Next(100_000) / 100.0,
            Due: new DateTime(2026, 1, 1).AddMinutes(random.Next(500_000)).ToString("s", CultureInfo.InvariantCulture),
            Done: false);
    }

    /// <summary>Generates items with the keys k0, k1 and so on.</summary>
    public static Dictionary<string, Item> Many(int count, int firstSeed) => Enumerable.Range(0, count).ToDictionary(i => $"k{i}", i => Of(firstSeed + i));

    // A few words are frequent, so the text compresses about as well as real text.
    private static string Text(Random random, int words) =>
        string.Join(' ', Enumerable.Range(0, words).Select(_ => Words[(int)(Math.Pow(random.NextDouble(), 3) * Words.Length)]));

    private static string[] GenerateWords()
    {
        var random = new Random(1);
        string Syllable() => $"{"bcdfghklmnprstvw"[random.Next(16)]}{"aeiou"[random.Next(5)]}";
        string Word() => string.Concat(Enumerable.Range(0, random.Next(2, 5)).Select(_ => Syllable()));
        return [.. Enumerable.Range(0, 5000).Select(_ => Word())];
    }

    private static readonly string[] Statuses = ["open", "planned", "waiting"];
    private static readonly string[] Words = GenerateWords();
}

/// <summary>The serializer that devices use.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Item))]
[JsonSerializable(typeof(Dictionary<string, Item>))]
public sealed partial class CompanyJson : JsonSerializerContext;
