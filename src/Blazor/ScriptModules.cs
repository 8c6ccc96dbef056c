using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Groups;
using Hhs.Tab;

// The classes that this project shares with src/Tab find the names of their modules in their own namespace.
namespace Hhs.Blazor;

/// <summary>Loads the package's scripts, once for each page.</summary>
[SupportedOSPlatform("browser")]
internal static partial class ScriptModules
{
    private static Task? _loading;

    /// <exception cref="JournalException">A script is missing. A browser remembers that until the page is reloaded.</exception>
    public static Task LoadAsync() => _loading ??= ImportAsync();

    private static async Task ImportAsync()
    {
        using var document = JSHost.GlobalThis.GetPropertyAsJSObject("document")!;
        var address = new Uri(new(document.GetPropertyAsString("baseURI")!), "_content/Hhs.Blazor/imports.js");
        try
        {
            await JSHost.ImportAsync(Entry, address.AbsoluteUri).ConfigureAwait(false);
        }
        catch (JSException failure)
        {
            string advice = "Reload the page. If that does not help, check the page's <base href>, and that the server has the folder _content.";
            throw new JournalException(JournalFault.InputOutput, $"The scripts of Hhs.Blazor cannot be loaded from {address}. {advice}", failure);
        }
        Install();
        HostCrypto.Installed = new ScriptCrypto();
        BatchCrypto.Installed = new WebBatchCrypto();
    }

    [JSImport("install", Entry)] private static partial void Install();

    // The names under which imports.js registers its functions. All libraries of an app share one table of such names.
    public const string Crypto = "Hhs.Blazor.crypto", Files = "Hhs.Blazor.files", Stores = "Hhs.Blazor.stores", Tabs = "Hhs.Blazor.tabs";

    private const string Entry = "Hhs.Blazor";
}
