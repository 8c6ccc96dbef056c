using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Groups;

namespace Hhs.Tab;

/// <summary>Verifies the signatures of groups, and computes X25519 for their keys, with the browser's WebCrypto.</summary>
[SupportedOSPlatform("browser")]
internal sealed partial class WebBatchCrypto : BatchCrypto
{
    public override async Task VerifyAsync(IReadOnlyList<SignatureCheck> checks)
    {
        var valid = await WebCrypto.SelectValidAsync(checks, check => (check.Key, check.Signature, check.Message)).ConfigureAwait(false);
        foreach (var check in valid) check.MarkValid();
    }

    public override async Task<byte[]?> MultiplyAllAsync(byte[] scalar, byte[] points)
    {
        byte[] products = new byte[points.Length];
        return await TryMultiplyAllAsync(scalar, points, products).ConfigureAwait(false) ? products : null;
    }

    [JSImport("multiplyAll", ScriptModules.Crypto)]
    private static partial Task<bool> TryMultiplyAllAsync(byte[] scalar, byte[] points, [JSMarshalAs<JSType.MemoryView>] ArraySegment<byte> products);
}
