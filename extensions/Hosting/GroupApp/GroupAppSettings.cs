using Microsoft.Extensions.Configuration;

namespace Hhs.Hosting;

/// <summary>The section <c>GroupApp</c> of the app's configuration. It is read at each request, so an edit shows after a reload.</summary>
internal sealed class GroupAppSettings(IConfiguration section)
{
    public string Title => section["Title"]?.Trim() is { Length: > 0 } title ? title : "Our group";

    /// <summary>The page's policy, or the empty string for none.</summary>
    public string ContentSecurityPolicy => section["ContentSecurityPolicy"] ?? OnlyOwnScripts;

    /// <summary>The folder of hhs.js. It is read only at the start.</summary>
    public string WebFolder => Path.GetFullPath(section["WebFolder"] ?? Path.Combine(AppContext.BaseDirectory, "hhs-web"));

    // A script in the page can read the group and the user's keys. Pictures, styles and connections stay free, because apps and invitations name other sites.
    private const string OnlyOwnScripts = "script-src 'self' 'wasm-unsafe-eval'; object-src 'none'; base-uri 'none'";
}
