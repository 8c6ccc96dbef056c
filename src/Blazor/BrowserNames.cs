using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Replicas;

namespace Hhs.Blazor;

/// <summary>Normalizes names with the browser's Unicode tables, so that they come out as on a desktop, also with InvariantGlobalization.</summary>
[SupportedOSPlatform("browser")]
internal static partial class BrowserNames
{
    public static void Install() => NameNormalizer.BrowserNormalize = Normalize;

    // It needs no module, because an app can name a collection before any module has loaded.
    [JSImport("globalThis.String.prototype.normalize.call")]
    private static partial string Normalize(string text, string form);
}
