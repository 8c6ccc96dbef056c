using System.Buffers.Binary;
using System.Globalization;

namespace Hhs.Replicas;

/// <summary>Creates the secret of an access invitation, and reads the expiry time from it.</summary>
/// <remarks>
/// The time is part of the secret, because earlier releases refuse an invitation with any further field. They take it for random bytes.
/// A changed time gives another key, which no object knows. Source: docs/protocol/private.md#expiry.
/// </remarks>
internal static class InvitationSecret
{
    /// <summary>Returns a new secret. It has no expiry time if <paramref name="expires"/> is null, or ends after the year 9999.</summary>
    public static SecretKey Create(DateTimeOffset now, TimeSpan? expires)
    {
        Span<byte> seed = stackalloc byte[SecretKey.SeedBytes];
        SystemRandom.Instance.Fill(seed);
        if (expires is not { } lifetime || lifetime >= DateTimeOffset.FromUnixTimeSeconds(SecondsMax) - now) return SecretKey.FromSeed(seed);
        // Round up, so that an invitation never ends early.
        Span<byte> seconds = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(seconds, ((now + lifetime).ToUnixTimeMilliseconds() + 999) / 1000);
        seconds[^TimeBytes..].CopyTo(seed[RandomBytes..]);
        Mark.CopyTo(seed[^Mark.Length..]);
        return SecretKey.FromSeed(seed);
    }

    /// <summary>Returns the reason why an invitation has expired, or null if it has not.</summary>
    public static Reject? WhyExpired(SecretKey link, DateTimeOffset now)
    {
        if (EndOf(link) is not { } end || now.ToUnixTimeSeconds() < end) return null;
        string time = DateTimeOffset.FromUnixTimeSeconds(end).ToString("u", CultureInfo.InvariantCulture);
        return new(RejectCode.InvalidOperation, $"the invitation has expired at {time}: ask for a new one");
    }

    /// <summary>Returns the expiry time in seconds since 1970, or null if there is none.</summary>
    public static long? EndOf(SecretKey link)
    {
        Span<byte> seed = stackalloc byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        if (!seed.EndsWith(Mark)) return null;
        Span<byte> seconds = stackalloc byte[sizeof(long)];
        seed.Slice(RandomBytes, TimeBytes).CopyTo(seconds[^TimeBytes..]);
        return BinaryPrimitives.ReadInt64BigEndian(seconds);
    }

    /// <summary>Returns the bytes of a secret, for a message to its object.</summary>
    public static byte[] SeedOf(SecretKey link)
    {
        byte[] seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        return seed;
    }

    private static ReadOnlySpan<byte> Mark => "ends"u8;

    private const int RandomBytes = 23, TimeBytes = 5;
    private const long SecondsMax = 253_402_300_799;   // This is the end of the year 9999.
}
