using Hhs.Model.Hashing;

namespace Hhs.Groups.Tests;

/// <summary>The random choices of one history.</summary>
internal sealed class Dice(int seed)
{
    private readonly Random _random = new(seed);

    public int Below(int bound) => _random.Next(bound);

    public bool Chance(int percent) => Below(100) < percent;

    public T Of<T>(params T[] choices) => choices[Below(choices.Length)];

    public T Pick<T>(IEnumerable<T> choices) => Of([.. choices]);

    /// <summary>Returns one of the choices, or else the fallback.</summary>
    public T Pick<T>(IEnumerable<T> choices, T fallback) => choices.ToArray() is [_, ..] all ? Of(all) : fallback;

    /// <summary>Returns a choice with a chance that is proportional to its weight.</summary>
    public T Weighted<T>(params (int Weight, T Choice)[] choices) => Pick(choices.SelectMany(each => Enumerable.Repeat(each.Choice, each.Weight)));

    public byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }

    public ContentHash Hash() => ContentHash.FromDigest(Bytes(ContentHash.SizeBytes));
}
