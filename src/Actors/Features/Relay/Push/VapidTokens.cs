using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Hhs.Actors;

/// <summary>Signs the tokens by which a push service knows the relay. Thread-safe. Source: RFC 8292.</summary>
/// <remarks>The key follows from the node's identity. So it outlasts restarts and restores, and all nodes of a cluster have it.</remarks>
internal sealed class VapidTokens
{
    private readonly ECParameters _key;
    private readonly string _subject;
    private readonly TimeProvider _clock;
    private readonly Dictionary<string, (string Value, DateTimeOffset SignedAt)> _byOrigin = new(StringComparer.Ordinal);

    public VapidTokens(SecretKey identity, string subject, TimeProvider clock)
    {
        (_subject, _clock) = (subject, clock);
        byte[] scalar = new MemberSecret(identity).Derive("web-push");
        scalar[0] &= 0x7F;   // This keeps it below the order of the curve.
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        (_key, PublicKey) = (key.ExportParameters(includePrivateParameters: true), PushCipher.PublicKeyOf(key));
    }

    public byte[] PublicKey { get; }

    /// <summary>Returns true for an address that the push services take as the token's subject.</summary>
    public static bool IsContact(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address is { Scheme: "https" } or { Scheme: "mailto", UserInfo.Length: > 0 }
        && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    /// <summary>Returns the operator's contact, or else the relay's site. Apple refuses the last resort, which serves a developer's machine.</summary>
    public static string SubjectOf(string? contact, IEnumerable<Uri> announced) =>
        contact ?? $"https://{announced.FirstOrDefault(address => address.HostNameType == UriHostNameType.Dns)?.IdnHost ?? "localhost"}";

    /// <summary>Returns the parameter of the header <c>Authorization: vapid</c> for a push service.</summary>
    public string For(string origin)
    {
        lock (_byOrigin)
        {
            var now = _clock.GetUtcNow();
            if (_byOrigin.TryGetValue(origin, out var token) && token.SignedAt <= now && now - token.SignedAt < RenewAfter) return token.Value;
            if (_byOrigin.Count >= OriginsMax) _byOrigin.Clear();
            return (_byOrigin[origin] = ($"t={Sign(origin, now + Lifetime)}, k={Base64Url.EncodeToString(PublicKey)}", now)).Value;
        }
    }

    private string Sign(string origin, DateTimeOffset expires)
    {
        var claims = Literal.Map.Of(("aud", origin), ("exp", expires.ToUnixTimeSeconds()), ("sub", _subject));
        string text = $"{Base64Url.EncodeToString("""{"typ":"JWT","alg":"ES256"}"""u8)}.{Base64Url.EncodeToString(JsonText.Write(claims))}";
        using var key = ECDsa.Create(_key);
        return $"{text}.{Base64Url.EncodeToString(key.SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256))}";
    }

    public const int OriginsMax = 256;

    // A token may last a day at most, and Apple wants no new one within an hour. The margins allow for a wrong clock.
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(12), RenewAfter = TimeSpan.FromHours(6);
}
