using System.Numerics;
using System.Text;
using Hhs.Model.Identity;

namespace Hhs.Model.Tests.Identity;

public class Ed25519Tests
{
    // RFC 8032 section 7.1: tests 1, 2, 3 and "SHA(abc)".
    public static TheoryData<string, string, string, string> Rfc8032 => new()
    {
        {
            "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60",
            "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", "",
            "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e065224901555fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b"
        },
        {
            "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb",
            "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c", "72",
            "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"
        },
        {
            "c5aa8df43f9f837bedb7442f31dcb7b166d38535076f094b85ce3a2e0b4458f7",
            "fc51cd8e6218a1a38da47ed00230f0580816ed13ba3303ac5deb911548908025", "af82",
            "6291d657deec24024827e69c3abe01a30ce548a284743a445e3680d7db5ac3ac18ff9b538d16f290ae67f760984dc6594a7c15e9716ed28dc027beceea1ec40a"
        },
        {
            "833fe62409237b9d62ec77587520911e9a759cec1d19755b7da901b96dca3d42",
            "ec172b93ad5e563bf4932c70e1245034c35467ef2efd4d64ebf819683467e2bf",
            "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f",
            "dc2a4459e7369633a52b1bf277839a00201009a3efbf3ecb69bea2186c26b58909351fc9ac90b3ecfdfbc7c66431e0303dca179c138ac17ad9bef1177331a704"
        },
    };

    [Theory]
    [MemberData(nameof(Rfc8032))]
    public void Every_cryptography_library_and_the_ZIP_215_verifier_match_the_Ed25519_RFC_8032_vectors(
        string seed, string key, string message, string signature)
    {
        byte[] k = Convert.FromHexString(key), m = Convert.FromHexString(message), s = Convert.FromHexString(signature);
        foreach (var provider in CurveProvidersTests.Both)
        {
            byte[] derived = new byte[32], signed = new byte[64];
            provider.DerivePublicKey(Convert.FromHexString(seed), derived);
            provider.Sign(Convert.FromHexString(seed), k, m, signed);
            Assert.Equal(k, derived);
            Assert.Equal(s, signed);
            Assert.True(provider.Verify(k, m, s), provider.Name);
        }
        Assert.True(Zip215.Verify(k, m, s));
    }

    [Fact]
    public void Signatures_with_small_order_points_and_a_zero_scalar_are_accepted_as_ZIP_215_requires()
    {
        int accepted = 0;
        foreach (string a in EdgeSignatures.SmallOrder)
        {
            foreach (string r in EdgeSignatures.SmallOrder)
            {
                byte[] key = Convert.FromHexString(a), signature = [.. Convert.FromHexString(r), .. new byte[32]];
                Assert.True(Zip215.Verify(key, "Zcash"u8, signature), $"A {a} R {r}");
                Assert.True(Ed25519.Suite.Verify(key, "Zcash"u8, signature));
                accepted++;
            }
        }
        Assert.Equal(196, accepted);
    }

    [Fact, Trait("Category", "Long")]
    public void No_cryptography_library_accepts_a_small_order_or_mixed_order_signature_that_the_ZIP_215_verifier_refuses()
    {
        // Keys and R's with every torsion part, S right and wrong, and encodings that are not canonical.
        var random = new Random(215);
        int yes = 0, no = 0;
        for (int i = 0; i < 400; i++)
        {
            var (key, message, signature) = Mixed(random, i % 14, i / 14 % 14, honest: i % 3 != 0);
            bool exact = Zip215.Verify(key, message, signature);
            if (exact) yes++; else no++;
            foreach (var provider in CurveProvidersTests.Both)
            {
                if (provider.Verify(key, message, signature)) Assert.True(exact, $"{provider.Name}, case {i} of seed 215");
            }
        }
        Assert.True(yes > 100 && no > 100);
    }

    [Fact, Trait("Category", "Long")]
    public void The_ZIP_215_verifier_matches_a_naive_implementation_on_mixed_order_points()
    {
        var random = new Random(8032);
        for (int i = 0; i < 60; i++)
        {
            bool honest = i % 2 == 0;
            var (key, message, signature) = Mixed(random, random.Next(14), random.Next(14), honest);
            bool slow = SlowCurve.Verify(key, message, signature);
            Assert.True(slow == Zip215.Verify(key, message, signature), $"case {i} of seed 8032");
            Assert.Equal(honest, slow);
        }
    }

    [Fact]
    public void Ed25519_point_decoding_accepts_the_same_encodings_as_a_naive_implementation()
    {
        var random = new Random(25519);
        var encoding = new byte[32];
        int points = 0;
        for (int i = 0; i < 400; i++)
        {
            random.NextBytes(encoding);
            // Every fourth lies at the top of the range, where y is p or more.
            if (i % 4 == 0) { encoding.AsSpan(1, 30).Fill(0xFF); encoding[0] = (byte)(0xE0 + random.Next(32)); encoding[31] |= 0x7F; }
            bool decodes = SlowCurve.Decode(encoding) is not null;
            if (decodes) points++;
            Assert.True(decodes == EdwardsPoint.TryDecode(encoding, out _), $"case {i} of seed 25519");
        }
        Assert.InRange(points, 100, 300);
    }

    [Fact]
    public void A_signature_whose_scalar_is_not_below_the_group_order_is_refused()
    {
        var key = SecretKey.FromSeed(Convert.FromHexString("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb"));
        var signature = key.Sign("m"u8);
        var s = new BigInteger(signature.AsSpan(32), isUnsigned: true);
        for (int times = 1; times <= 15; times++)
        {
            byte[] shifted = [.. signature[..32], .. SlowCurve.Bytes(s + (times * SlowCurve.L))];
            Assert.False(Ed25519.Suite.Verify(key.PublicKey.Key.Span, "m"u8, shifted));
        }
        byte[] identity = Convert.FromHexString(EdgeSignatures.SmallOrder[0]);
        Assert.False(Ed25519.Suite.Verify(identity, "m"u8, [.. identity, .. SlowCurve.Bytes(SlowCurve.L)]));
    }

    [Fact]
    public void The_Ed25519_scalar_check_accepts_only_values_below_the_group_order()
    {
        foreach (var (offset, below) in new[] { (-2, true), (-1, true), (0, false), (1, false) })
            Assert.Equal(below, Zip215.IsScalar(SlowCurve.Bytes(SlowCurve.L + offset)));
        Assert.True(Zip215.IsScalar(new byte[32]));
        var random = new Random(252);
        var bytes = new byte[32];
        for (int i = 0; i < 1000; i++)
        {
            random.NextBytes(bytes);
            bytes[31] = (byte)random.Next(0x12);
            Assert.True(Zip215.IsScalar(bytes) == new BigInteger(bytes, isUnsigned: true) < SlowCurve.L, $"case {i} of seed 252");
        }
    }

    [Fact]
    public void The_ZIP_215_verifier_accepts_scalars_at_both_ends_of_their_range()
    {
        // R = [S]B - [k]A for S = 0, 1, L-1, L-2: k depends on R, so A = identity takes k out of the equation.
        byte[] identity = Convert.FromHexString(EdgeSignatures.SmallOrder[0]);
        foreach (var s in new[] { 0, 1, SlowCurve.L - 1, SlowCurve.L - 2, BigInteger.Pow(2, 252), BigInteger.Pow(2, 252) - 1 })
        {
            byte[] r = SlowCurve.Encode(SlowCurve.Multiply(s, SlowCurve.Base));
            Assert.True(Zip215.Verify(identity, "m"u8, [.. r, .. SlowCurve.Bytes(s)]));
            Assert.False(Zip215.Verify(identity, "m"u8, [.. r, .. SlowCurve.Bytes(s == 1 ? 2 : 1)]));
        }
    }

    public static TheoryData<bool, string, string, string> Published => [.. EdgeSignatures.Published];

    [Theory]
    [MemberData(nameof(Published))]
    public void Published_edge_case_signatures_get_the_verdicts_of_ZIP_215(bool accepted, string key, string message, string signature)
    {
        byte[] k = Convert.FromHexString(key), m = Convert.FromHexString(message), s = Convert.FromHexString(signature);
        Assert.Equal(accepted, Zip215.Verify(k, m, s));
        Assert.Equal(accepted, Ed25519.Suite.Verify(k, m, s));
        Assert.Equal(accepted, SlowCurve.Verify(k, m, s));
        Assert.All(CurveProvidersTests.Both, p => Assert.True(accepted || !p.Verify(k, m, s), p.Name));
    }

    [Fact]
    public void Cofactored_signatures_get_the_same_verdicts_as_in_TypeScript()
    {
        var zip215 = CryptoVectors.Root.GetProperty("zip215");
        int cases = 0;
        foreach (var c in zip215.GetProperty("cases").EnumerateArray())
        {
            byte[] key = zip215.Hex("publicKeyHex"), message = Encoding.UTF8.GetBytes(c.Text("messageUtf8")), signature = zip215.Hex("signatureHex");
            Assert.Equal(c.GetProperty("hhs3").GetBoolean(), Ed25519.Suite.Verify(key, message, signature));
            cases++;
        }
        Assert.Equal(16, cases);
    }

    [Fact]
    public void All_verifiers_accept_random_signatures_and_refuse_them_after_a_bit_flip()
    {
        var random = new Random(1);
        for (int i = 0; i < 300; i++)
        {
            byte[] seed = new byte[32], message = new byte[random.Next(200)];
            random.NextBytes(seed);
            random.NextBytes(message);
            var secret = SecretKey.FromSeed(seed);
            byte[] key = secret.PublicKey.Key.ToArray(), signature = secret.Sign(message);
            foreach (var provider in CurveProvidersTests.Both)
            {
                var signed = new byte[64];
                provider.Sign(seed, key, message, signed);
                Assert.Equal(signature, signed);
            }
            bool whole = i % 2 == 0;
            if (!whole)
            {
                byte[] victim = (i % 3) switch { 0 => key, 1 => signature, _ => message.Length > 0 ? message : signature };
                victim[random.Next(victim.Length)] ^= (byte)(1 << random.Next(8));
            }
            Assert.True(Zip215.Verify(key, message, signature) == whole, $"case {i} of seed 1");
            Assert.All(CurveProvidersTests.Both, p => Assert.True(p.Verify(key, message, signature) == whole, $"{p.Name}, case {i} of seed 1"));
        }
    }

    [Fact, Trait("Category", "Long")]
    public void Strict_verification_additionally_refuses_exactly_small_order_keys_and_noncanonical_points()
    {
        var random = new Random(255);
        int passed = 0;
        for (int i = 0; i < 14 * 14 * 3; i++)
        {
            var (key, message, signature) = Mixed(random, i % 14, i / 14 % 14, honest: i % 5 != 0);
            var a = SlowCurve.Decode(key)!.Value;
            bool isWeak = !IsOnlySpelling(key) || !IsOnlySpelling(signature[..32]) || SlowCurve.Encode(SlowCurve.Multiply(8, a)).SequenceEqual(Convert.FromHexString(EdgeSignatures.SmallOrder[0]));
            Assert.True(isWeak == WeakSignature.IsWeak(key, signature), $"case {i} of seed 255");

            var owner = new PublicKey("ed25519", key);
            bool strict = !isWeak && Zip215.Verify(key, message, signature);
            Assert.Equal(strict, owner.TryVerify(message, signature, refusesWeak: true, out _));
            if (strict) passed++;
        }
        Assert.InRange(passed, 100, 500);
        Assert.False(WeakSignature.IsWeak(new byte[31], new byte[64]) || WeakSignature.IsWeak(new byte[32], new byte[63]));

        static bool IsOnlySpelling(byte[] point) => SlowCurve.Encode(SlowCurve.Decode(point)!.Value).SequenceEqual(point);
    }

    [Fact]
    public void An_Ed25519_signature_is_weak_if_its_y_coordinate_is_not_below_the_field_prime()
    {
        byte[] key = SecretKey.FromSeed(new byte[32]).PublicKey.Key.ToArray();
        for (int low = 0xE0; low <= 0xFF; low++)
        {
            byte[] y = [(byte)low, .. Enumerable.Repeat((byte)0xFF, 30), 0x7F], lower = [.. y[..7], 0xFE, .. y[8..]];
            Assert.Equal(low >= 0xED, WeakSignature.IsWeak(key, [.. y, .. new byte[32]]));
            Assert.False(WeakSignature.IsWeak(key, [.. lower, .. new byte[32]]));
        }
    }

    [Theory]
    [InlineData(31, 64)]
    [InlineData(33, 64)]
    [InlineData(0, 0)]
    [InlineData(32, 63)]
    [InlineData(32, 65)]
    public void Keys_and_signatures_of_the_wrong_length_are_refused(int keyBytes, int signatureBytes)
    {
        Assert.False(Ed25519.Suite.Verify(new byte[keyBytes], "m"u8, new byte[signatureBytes]));
        Assert.False(Zip215.Verify(new byte[keyBytes], "m"u8, new byte[signatureBytes]));
    }

    // A = aB + T_i, R = rB + T_j, S = r + ka: right for the equation with the factor 8. A pure torsion part keeps its encoding,
    // canonical or not. A dishonest one has S one too high.
    private static (byte[] Key, byte[] Message, byte[] Signature) Mixed(Random random, int torsionOfA, int torsionOfR, bool honest)
    {
        var message = new byte[random.Next(40)];
        random.NextBytes(message);
        BigInteger a = RandomScalar(random), r = RandomScalar(random);
        bool pureA = random.Next(4) == 0, pureR = random.Next(4) == 0;
        byte[] tA = Convert.FromHexString(EdgeSignatures.SmallOrder[torsionOfA]), tR = Convert.FromHexString(EdgeSignatures.SmallOrder[torsionOfR]);
        if (pureA) a = 0;
        if (pureR) r = 0;
        byte[] key = pureA ? tA : SlowCurve.Encode(SlowCurve.Add(SlowCurve.Multiply(a, SlowCurve.Base), SlowCurve.Decode(tA)!.Value));
        byte[] rBytes = pureR ? tR : SlowCurve.Encode(SlowCurve.Add(SlowCurve.Multiply(r, SlowCurve.Base), SlowCurve.Decode(tR)!.Value));
        var s = SlowCurve.ModL(r + (SlowCurve.HashToScalar(rBytes, key, message) * a) + (honest ? 0 : 1));
        return (key, message, [.. rBytes, .. SlowCurve.Bytes(s)]);
    }

    private static BigInteger RandomScalar(Random random)
    {
        var bytes = new byte[40];
        random.NextBytes(bytes);
        return SlowCurve.ModL(new BigInteger(bytes, isUnsigned: true));
    }

    [Fact]
    public void Only_signatures_with_a_reduced_scalar_and_a_strong_Ed25519_key_may_be_verified_by_another_library()
    {
        var (key, _, signature) = EdgeSignatures.Honest;

        Assert.True(Ed25519.MayDelegate(key, signature));
        Assert.False(Ed25519.MayDelegate(new("other", key.Key.Span), signature));
        Assert.False(Ed25519.MayDelegate(new(key.Suite, key.Key.Span[1..]), signature));
        Assert.False(Ed25519.MayDelegate(key, signature.AsSpan(1)));
        Assert.All(EdgeSignatures.Unreduced.Concat(EdgeSignatures.Weak), edge => Assert.False(Ed25519.MayDelegate(edge.Key, edge.Signature)));
    }
}
