using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Hhs.Tab;

/// <summary>Verifies Ed25519 signatures in batches with the browser's WebCrypto, which is several times faster than the C# implementation.</summary>
/// <remarks>
/// The C# implementation defines which signatures are valid, and this class never accepts more than those.
/// If this class does not accept a signature, the C# implementation checks it again.
/// </remarks>
[SupportedOSPlatform("browser")]
internal static partial class WebCrypto
{
    public static Task<IReadOnlyList<SignatureClaim>> VerifyAsync(IReadOnlyList<SignatureClaim> claims) =>
        SelectValidAsync(claims, claim => claim.ReadSignature() is { } signature ? (claim.Key, signature, claim.Message) : (claim.Key, default, []));

    /// <summary>Returns the items whose signatures the browser accepts. It is not asked about a weak one.</summary>
    public static async Task<IReadOnlyList<T>> SelectValidAsync<T>(
        IReadOnlyList<T> items, Func<T, (PublicKey Key, ReadOnlyMemory<byte> Signature, byte[] Message)> read)
    {
        var submitted = new List<T>(items.Count);
        using var keys = new MemoryStream();
        using var signatures = new MemoryStream();
        using var messages = new MemoryStream();
        var lengths = new List<int>(items.Count);
        foreach (var item in items)
        {
            var (key, signature, message) = read(item);
            if (!Ed25519.MayDelegate(key, signature.Span)) continue;
            submitted.Add(item);
            keys.Write(key.Key.Span);
            signatures.Write(signature.Span);
            messages.Write(message);
            lengths.Add(message.Length);
        }
        string verdicts = await VerifyAsync(keys.ToArray(), signatures.ToArray(), messages.ToArray(), [.. lengths]).ConfigureAwait(false);
        return [.. submitted.Where((_, i) => i < verdicts.Length && verdicts[i] == '1')];
    }

    /// <summary>Returns '1' for each valid signature and '0' for each other signature, or an empty string if the browser lacks Ed25519.</summary>
    /// <remarks>The keys, the signatures and the messages are each concatenated into one array.</remarks>
    [JSImport("verify", ScriptModules.Crypto)]
    private static partial Task<string> VerifyAsync(byte[] keys, byte[] signatures, byte[] messages, int[] lengths);
}
