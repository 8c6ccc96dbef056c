using System.Security.Cryptography;
using System.Text;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>The differences between a staging server and its original. The identity is the same, because the ids of the collections depend on it.</summary>
/// <remarks>The name is the value of <c>hhs.staging</c>, or null for the original. Source: docs/protocol/recovery.md#staging-servers.</remarks>
internal static class StagingServer
{
    /// <summary>Returns the user as devices see her. A device's store keeps its first user, so it syncs with only one of the servers.</summary>
    public static string UserFor(string? name, ContentHash user)
    {
        if (name is null) return $"{user}";
        string suffix = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(..SuffixBytes));
        return $"{user}{LoginMessage.Welcome.StagingSeparator}{suffix}";
    }

    /// <summary>Returns the key of marks, receipts and records. So not even a modified client can show them to the other server.</summary>
    public static SecretKey TokenKeyFor(string? name, SecretKey identity) =>
        name is null ? identity : SecretKey.FromSeed(new MemberSecret(identity).Derive("staging", Encoding.UTF8.GetBytes(name)));

    private const int SuffixBytes = 4;
}
