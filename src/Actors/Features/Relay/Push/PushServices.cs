namespace Hhs.Actors;

/// <summary>The list of push services. Members choose the endpoints, so this list alone keeps the relay from posting to other servers.</summary>
internal sealed class PushServices(IReadOnlyList<string> entries)
{
    /// <summary>Returns true for a host, a host after <c>*.</c>, and an origin, each as browsers spell it.</summary>
    public static bool IsValid(string entry)
    {
        if (entry.Contains("://", StringComparison.Ordinal)) return AddressOf($"{entry}/") is { } origin && OriginOf(origin) == entry;
        string host = entry.StartsWith("*.", StringComparison.Ordinal) ? entry[2..] : entry;
        return host.Contains('.', StringComparison.Ordinal) && AddressOf($"https://{host}/")?.Host == host;
    }

    public static string OriginOf(Uri address) => $"{address.Scheme}://{address.Authority}";

    /// <summary>Returns an endpoint's address and the entry that allows it, or null if none does.</summary>
    public (Uri Address, string Service)? Find(string endpoint) =>
        AddressOf(endpoint) is { } address && entries.FirstOrDefault(entry => Allows(entry, address)) is { } service ? (address, service) : null;

    // The text must begin with the origin as .NET has understood it. That leaves no room for user info, or for a second reading of the host.
    private static Uri? AddressOf(string text)
    {
        if (text.AsSpan().ContainsAnyExceptInRange('!', '~') || text.AsSpan().ContainsAny('\\', '#')) return null;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("https" or "http")) return null;
        return text.StartsWith($"{OriginOf(address)}/", StringComparison.Ordinal) ? address : null;
    }

    private static bool Allows(string entry, Uri address)
    {
        if (entry == OriginOf(address)) return true;
        if (address is not { Scheme: "https", IsDefaultPort: true }) return false;
        if (!entry.StartsWith("*.", StringComparison.Ordinal)) return address.Host == entry;
        return address.HostNameType == UriHostNameType.Dns && address.Host.EndsWith(entry[1..], StringComparison.Ordinal);
    }
}
