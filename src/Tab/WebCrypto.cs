using System.Runtime.InteropServices.JavaScript;
using Hhs.Model.Types.Authority;

namespace Hhs.Tab;

/// <summary>Verifies Ed25519 signatures in batches with the browser's WebCrypto, which is several times faster than the C# implementation.</summary>
/// <remarks>
/// The C# implementation defines which signatures are valid, and this class never accepts more than those.
/// If this class does not accept a signature, the C# implementation checks it again.
/// </remarks>
internal static partial class WebCrypto
{
    public static async Task<IReadOnlyList<SignatureClaim>> VerifyAsync(IReadOnlyList<SignatureClaim> claims)
    {
        var submitted = new List<SignatureClaim>(claims.Count);
        using var keys = new MemoryStream();
        using var signatures = new MemoryStream();
        using var messages = new MemoryStream();
        var lengths = new List<int>(claims.Count);
        foreach (var claim in claims)
        {
            if (claim.ReadSignature() is not { } signature || !Ed25519.MayDelegate(claim.Key, signature)) continue;
            byte[] message = claim.Message;
            submitted.Add(claim);
            keys.Write(claim.Key.Key.Span);
            signatures.Write(signature);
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
