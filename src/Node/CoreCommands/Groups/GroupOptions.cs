using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The arguments and options that several commands about groups have.</summary>
internal static class GroupOptions
{
    public static Argument<string> Target() => new("GROUP") { Description = "Name, id, or the first 6 or more characters of an id" };

    public static Option<string?> Sealer(string byDefault = "this device") => new("--sealer")
    {
        Description = $"The node that makes writes final: the address that 'hhs relay' prints, or its key id. Default: {byDefault}",
        HelpName = "PEER",
    };

    /// <summary>Returns the value of <see cref="Sealer"/> as the library takes it.</summary>
    public static string? ParseSealer(string? text)
    {
        if (text is null) return null;
        return KeyId.TryParse(NameNormalizer.Clean(text), out var key) ? $"{key}" : $"{Peers.Parse([text])[0]}";
    }

    /// <summary>Returns the given peers, and the sealer if it is an address.</summary>
    public static string[] PeersWith(string[] peers, string? sealer) => sealer is null || KeyId.TryParse(sealer, out _) ? peers : [.. peers, sealer];
}
