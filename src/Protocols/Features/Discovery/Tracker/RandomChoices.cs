using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Hhs.Protocols;

/// <summary>Random numbers, shuffles and draws, based on a source of random bytes.</summary>
internal sealed class RandomChoices(IRandomSource random)
{
    /// <summary>Returns a random number that is at least 0 and less than the bound. It uses 64 random bits, so the modulo bias is negligible.</summary>
    public int Below(int bound)
    {
        Span<byte> bytes = stackalloc byte[8];
        random.Fill(bytes);
        return (int)(BinaryPrimitives.ReadUInt64LittleEndian(bytes) % (ulong)bound);
    }

    /// <summary>Returns a random number that is at least 0 and less than 1.</summary>
    public double Fraction() => Below(1 << 30) / (double)(1 << 30);

    public void Shuffle<T>(List<T> items)
    {
        var span = CollectionsMarshal.AsSpan(items);
        for (int i = span.Length - 1; i > 0; i--)
        {
            int other = Below(i + 1);
            (span[i], span[other]) = (span[other], span[i]);
        }
    }

    /// <summary>Removes a random item from the list and returns it. The order of the remaining items may change.</summary>
    public T Draw<T>(List<T> items)
    {
        int at = Below(items.Count);
        var drawn = items[at];
        items[at] = items[^1];
        items.RemoveAt(items.Count - 1);
        return drawn;
    }
}
