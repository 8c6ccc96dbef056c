using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Loader;
using System.Runtime.Versioning;

namespace Hhs.Tab;

/// <summary>Supplies the login's assembly, which the worker of a page without a server leaves out of its download.</summary>
/// <remarks>Such a worker rarely needs it: a tab with a server can share its store, or the store can have had a login.</remarks>
[SupportedOSPlatform("browser")]
internal static partial class LoginAssembly
{
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The assembly was trimmed together with all others.")]
    public static void LoadOnFirstUse() => AssemblyLoadContext.Default.Resolving += (context, name) =>
        name.Name == "Hhs.Login" ? context.LoadFromStream(new MemoryStream(Download())) : null;

    [JSImport("downloadLogin", "worker")]
    private static partial byte[] Download();
}
