using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>A compressed list of integers. A regular block of values, such as 7, 7, 7 or 4, 5, 6, is stored as just its start and step.</summary>
/// <remarks>
/// The log keeps several numbers for each entry in such lists. With a single writer, those numbers are regular. The list is not thread-safe.
/// </remarks>
internal struct RunLengthList
{
    private Part[]? _parts;   // Each block holds PartLength values.

    private struct Part
    {
        public int[]? Items;   // Null while the values are First, First + Step, First + 2 * Step and so on.
        public int First, Step;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly bool TrySet(int at, int value)
        {
            if (Items is not { } items) return value == unchecked(First + (Step * at));
            if (at == items.Length) return false;
            items[at] = value;
            return true;
        }
    }

    public int Count { get; private set; }

    public readonly int this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            ref readonly var part = ref _parts![index >> PartBits];
            int at = index & (PartLength - 1);
            return part.Items is { } items ? items[at] : part.First + (part.Step * at);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(int value)
    {
        int at = Count & (PartLength - 1);
        if (at < 2 || !_parts![Count >> PartBits].TrySet(at, value)) AddSlowly(at, value);
        else Count++;
    }

    /// <summary>Adds <paramref name="count"/> values that start at <paramref name="first"/> and rise by <paramref name="step"/>.</summary>
    public void AddRun(int first, int step, int count)
    {
        for (int i = 0; i < count;)
        {
            int value = first + (step * i);
            if ((Count & (PartLength - 1)) == 0 && count - i >= PartLength)
            {
                AddPart(value, step);
                Count += PartLength;
                i += PartLength;
            }
            else
            {
                Add(value);
                i++;
            }
        }
    }

    // Handles the first two values of a part, which define it, and the values that need a new array.
    private void AddSlowly(int at, int value)
    {
        if (at == 0)
        {
            AddPart(value, 0);
            Count++;
            return;
        }
        ref var part = ref _parts![Count++ >> PartBits];
        if (part.Items is null)
        {
            if (at == 1) part.Step = unchecked(value - part.First);
            if (value == unchecked(part.First + (part.Step * at))) return;
            part.Items = new int[Math.Min(PartLength, at * 2)];
            for (int i = 0; i < at; i++) part.Items[i] = part.First + (part.Step * i);
        }
        else if (at == part.Items.Length)
        {
            Array.Resize(ref part.Items, Math.Min(PartLength, at * 2));
        }
        part.Items[at] = value;
    }

    private void AddPart(int first, int step)
    {
        int part = Count >> PartBits;
        if (_parts is null) _parts = new Part[1];
        else if (part == _parts.Length) Array.Resize(ref _parts, part * 2);
        _parts[part] = new() { First = first, Step = step };
    }

    private const int PartBits = 8;
    private const int PartLength = 1 << PartBits;
}
