using Microsoft.Extensions.Configuration;

namespace Hhs.Hosting;

/// <summary>The section <c>GroupApp</c> of the app's configuration. It is read at each request, so an edit shows after a reload.</summary>
internal sealed class GroupAppSettings(IConfiguration section)
{
    public string Title => section["Title"]?.Trim() is { Length: > 0 } title ? title : "Our group";

    /// <summary>The app's own policy for the page, the empty string for none, or null for the default.</summary>
    public string? ContentSecurityPolicy => section["ContentSecurityPolicy"];

    /// <summary>The folder of hhs.js. It is read only at the start.</summary>
    public string WebFolder => Path.GetFullPath(section["WebFolder"] ?? Path.Combine(AppContext.BaseDirectory, "hhs-web"));
}
