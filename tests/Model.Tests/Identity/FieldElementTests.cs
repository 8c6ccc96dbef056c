using System.Numerics;

namespace Hhs.Model.Tests.Identity;

public class FieldElementTests
{
    private static readonly BigInteger P = BigInteger.Pow(2, 255) - 19;

    private static FieldElement Of(BigInteger value)
    {
        var bytes = new byte[32];
        Assert.True(value.TryWriteBytes(bytes, out _, isUnsigned: true));
        return FieldElement.FromBytes(bytes);
    }

    [Fact]
    public void Multiplying_unreduced_field_elements_matches_BigInteger_arithmetic()
    {
        var random = new Random(51);
        var most = BigInteger.Pow(2, 255) - 1;   // every limb full
        BigInteger[] values = [0, 1, P - 1, P, P + 1, most, most - (BigInteger.One << 51), .. Enumerable.Range(0, 60).Select(_ =>
        {
            var bytes = new byte[32];
            random.NextBytes(bytes);
            return new BigInteger(bytes, isUnsigned: true) & most;
        })];
        foreach (var a in values)
        {
            var x = Of(a) + Of(a) + Of(a);   // the widest factor that a point's formulas make
            Assert.True((x.Square() - Of(9 * a * a % P)).IsZero, $"the square of 3 * {a}");
            foreach (var b in values)
            {
                var y = Of(b) + Of(b) + Of(b);
                Assert.True((x * y - Of(9 * a * b % P)).IsZero, $"3 * {a} times 3 * {b}");
            }
        }
    }
}
