using System.Numerics;
using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>All readers must agree on which keys the roster admits, and on their boxes. Browser.Tests checks the browsers.</summary>
public sealed class X25519EdgeTests
{
    [Fact]
    public void Libsodium_computes_the_products_of_the_edge_vectors()
    {
        var sodium = SodiumProvider.TryLoad(SodiumProvider.Library);
        Assert.SkipWhen(sodium is null, "libsodium does not load here");
        CheckProducts(sodium!);
    }

    [Fact]
    public void BouncyCastle_computes_the_products_of_the_edge_vectors() => CheckProducts(new BouncyCastleProvider());

    [Fact]
    public void A_point_is_usable_exactly_if_it_is_canonical_and_its_product_is_not_zero() => Assert.All(X25519Edge.All, edge =>
    {
        byte[] point = Convert.FromHexString(edge.Point);
        bool isCanonical = new BigInteger(point, isUnsigned: true) < BigInteger.Pow(2, 255) - 19;
        Assert.Equal(isCanonical && edge.Outcome != X25519Edge.Refused, edge.IsUsable);
        Assert.Equal(edge.IsUsable, BoxKeyRules.IsUsablePoint(point));
    });

    private static void CheckProducts(ICurveProvider provider) => Assert.All(X25519Edge.All, edge =>
    {
        byte[] product = new byte[32];
        bool isAccepted = provider.Multiply(Convert.FromHexString(edge.Scalar), Convert.FromHexString(edge.Point), product);
        Assert.Equal(edge.Outcome, isAccepted ? Convert.ToHexStringLower(product) : X25519Edge.Refused);
    });
}
