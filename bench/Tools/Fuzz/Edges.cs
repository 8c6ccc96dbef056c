using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace Hhs.Bench.Fuzz;

/// <summary>Edge coverage of instrumented code, as AFL counts it: a new edge, or one that is taken a new order of times, is a new place.</summary>
internal sealed unsafe class Edges
{
    private readonly byte* _counts = (byte*)NativeMemory.AllocZeroed(Size);
    private readonly byte[] _seen = new byte[Size];

    public Edges() => Trace.SharedMem = _counts;

    /// <summary>How many edges were taken by any input.</summary>
    public int Count => _seen.Count(orders => orders != 0);

    /// <summary>Whether something new was reached since the last call.</summary>
    public bool Take()
    {
        bool isNew = false;
        var words = new Span<ulong>(_counts, Size / sizeof(ulong));
        for (int word = 0; word < words.Length; word++)
        {
            if (words[word] == 0) continue;
            for (int i = word * sizeof(ulong); i < (word + 1) * sizeof(ulong); i++)
            {
                byte order = OrderOf(_counts[i]);
                isNew |= (_seen[i] | order) != _seen[i];
                _seen[i] |= order;
            }
        }
        words.Clear();
        Trace.PrevLocation = 0;
        return isNew;
    }

    private static byte OrderOf(byte count) => count switch { 0 => 0, 1 => 1, 2 => 2, 3 => 4, < 8 => 8, < 16 => 16, < 32 => 32, < 128 => 64, _ => 128 };

    private const int Size = 1 << 16;
}
