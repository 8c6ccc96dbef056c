using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Random choices that a seed repeats.</summary>
internal sealed class Dice(int seed) : Random(Scramble(seed)), IRandomSource
{
    public bool OneIn(int count) => Next(count) == 0;

    public T Pick<T>(params IReadOnlyList<T> items) => items[Next(items.Count)];

    public T[] Shuffled<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => Next())];

    /// <summary>Leaves out some items, and repeats others. A rare combination is likelier in a history with few kinds of entries.</summary>
    public T[] Weighted<T>(params IReadOnlyList<T> items) =>
        [Pick(items), .. items.SelectMany(item => Enumerable.Repeat(item, Pick(0, 0, 0, 1, 1, 4)))];

    public ContentHash Hash() => ContentHash.Of(BitConverter.GetBytes(NextInt64()));

    public void Fill(Span<byte> bytes) => NextBytes(bytes);

    // Random gives similar sequences for neighbouring seeds.
    private static int Scramble(int seed) => BitConverter.ToInt32(ContentHash.Of(BitConverter.GetBytes(seed)).ToBytes());
}
