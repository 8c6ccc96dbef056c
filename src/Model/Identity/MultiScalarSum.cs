using System.Numerics;

namespace Hhs.Model.Identity;

/// <summary>Computes a sum of curve points, each multiplied by a scalar, with Pippenger's bucket method.</summary>
/// <remarks>
/// Each scalar is split into digits of a few bits. For each digit position, the points with the same digit are added into one bucket.
/// Summing all buckets, each multiplied by its digit, then takes two additions per bucket. Use it only on public data, because
/// the running time depends on the scalars. Source: Pippenger, "On the evaluation of powers and related problems" (1976).
/// </remarks>
internal sealed class MultiScalarSum
{
    private readonly int _width;
    private readonly EdwardsPoint[] _points;
    private readonly EdwardsPoint.Addend[] _addends;
    // The digits of all scalars, grouped by digit position and then by point, because `Total` reads one position at a time.
    private readonly sbyte[] _digits;
    private int _count;
    private int _places;

    /// <summary>Creates an empty sum with capacity for <paramref name="termsMax"/> terms.</summary>
    public MultiScalarSum(int termsMax)
    {
        _width = termsMax switch { < 32 => 4, < 128 => 5, < 400 => 6, _ => 7 };
        (_points, _addends) = (new EdwardsPoint[termsMax], new EdwardsPoint.Addend[termsMax]);
        _digits = new sbyte[termsMax * PlacesMax];
    }

    private int PlacesMax => (FactorBits / _width) + 1;

    /// <summary>Adds the point multiplied by <paramref name="scalar"/>, which must be below 2^253.</summary>
    public void Add(in EdwardsPoint point, BigInteger scalar)
    {
        Span<byte> bytes = stackalloc byte[FactorBits / 8];
        scalar.TryWriteBytes(bytes, out _, isUnsigned: true);
        int carry = 0, half = 1 << (_width - 1);
        for (int place = 0; place < PlacesMax; place++)
        {
            int digit = Zip215.Bits(bytes, place * _width, _width) + carry;
            carry = digit > half ? 1 : 0;
            digit -= carry << _width;
            _digits[(place * _points.Length) + _count] = (sbyte)digit;
            if (digit != 0 && place >= _places) _places = place + 1;
        }
        _points[_count] = point;
        _addends[_count++] = point.ToAddend();
    }

    /// <summary>Computes the sum of all terms.</summary>
    public EdwardsPoint Total()
    {
        var buckets = new EdwardsPoint[(1 << (_width - 1)) + 1];
        var isFilled = new bool[buckets.Length];
        var total = EdwardsPoint.Identity;
        for (int place = _places - 1; place >= 0; place--)
        {
            for (int i = 0; i < _width; i++) total = total.Double();
            Array.Clear(isFilled);
            var digits = _digits.AsSpan(place * _points.Length, _count);
            for (int i = 0; i < digits.Length; i++)
            {
                int digit = digits[i];
                if (digit == 0) continue;
                int bucket = Math.Abs(digit);
                if (isFilled[bucket]) buckets[bucket] = digit > 0 ? buckets[bucket].Add(_addends[i]) : buckets[bucket].Subtract(_addends[i]);
                else (buckets[bucket], isFilled[bucket]) = (digit > 0 ? _points[i] : -_points[i], true);
            }
            total = total.Add(SumOf(buckets, isFilled).ToAddend());
        }
        return total;
    }

    // Computes n * b[n] + ... + 1 * b[1] by adding up running sums. Bucket i is contained in i of the running sums.
    private static EdwardsPoint SumOf(EdwardsPoint[] buckets, bool[] isFilled)
    {
        EdwardsPoint partial = EdwardsPoint.Identity, sum = EdwardsPoint.Identity;
        bool isEmpty = true;
        for (int i = buckets.Length - 1; i > 0; i--)
        {
            if (isFilled[i]) (partial, isEmpty) = (isEmpty ? buckets[i] : partial.Add(buckets[i].ToAddend()), false);
            if (!isEmpty) sum = sum.Add(partial.ToAddend());
        }
        return sum;
    }

    private const int FactorBits = 256;
}
