using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Hhs.Repository.Tests;

/// <summary>A package as NuGet has unpacked it, and what it says about its licence.</summary>
internal sealed partial class RestoredPackage(string folder, string[] files)
{
    private readonly XElement _metadata = XElement.Load(Path.Combine(folder, files.Single(file => file.EndsWith(".nuspec", StringComparison.Ordinal))));

    public string Name => $"{Text("id")} {Text("version")}";

    public string Copyright => Text("copyright") is { Length: > 0 } line ? line : $"Authors: {Text("authors")}";

    /// <summary>An SPDX expression; null if the licence is one of <see cref="Notices"/>.</summary>
    public string? Licence => Element("license") switch
    {
        null => LicencesByAddress.GetValueOrDefault(Name) ?? throw new InvalidOperationException($"{Name} names no licence: read {Text("licenseUrl")}"),
        var licence => (string?)licence.Attribute("type") == "expression" ? licence.Value : null,
    };

    /// <summary>Its own files of licences and notices.</summary>
    public IEnumerable<(string File, string Text)> Notices => files.Where(file => NoticeFile().IsMatch(file) || file == Text("license"))
        .Order(StringComparer.Ordinal)
        .Select(file => (file, File.ReadAllText(Path.Combine(folder, file))));

    /// <summary>The packages from which a project takes an assembly or a native library: no analyzers, and none that only name others.</summary>
    public static IEnumerable<RestoredPackage> Of(string project)
    {
        using var assets = JsonDocument.Parse(Repository.Read($"{project}/obj/project.assets.json"));
        string[] stores = [.. assets.RootElement.GetProperty("packageFolders").EnumerateObject().Select(store => store.Name)];
        foreach (var package in assets.RootElement.GetProperty("targets").GetProperty("net11.0").EnumerateObject())
        {
            if (package.Value.GetProperty("type").GetString() != "package" || !HasCode(package.Value)) continue;
            var library = assets.RootElement.GetProperty("libraries").GetProperty(package.Name);
            string folder = stores.Select(store => Path.Combine(store, library.GetProperty("path").GetString()!)).First(Directory.Exists);
            yield return new(folder, [.. library.GetProperty("files").EnumerateArray().Select(file => file.GetString()!)]);
        }
    }

    // NuGet writes _._ for a folder that is empty on purpose.
    private static bool HasCode(JsonElement package) => package.EnumerateObject()
        .Where(group => group.Name is "runtime" or "runtimeTargets" or "native")
        .Any(group => group.Value.EnumerateObject().Any(file => !file.Name.EndsWith("_._", StringComparison.Ordinal)));

    private XElement? Element(string name) => _metadata.Elements().Single().Elements().SingleOrDefault(element => element.Name.LocalName == name);

    private string Text(string name) => Element(name)?.Value.Trim() ?? "";

    // These packages give only the address of their licence. By version, so that an update makes somebody look again.
    private static readonly Dictionary<string, string> LicencesByAddress = new(StringComparer.Ordinal)
    {
        ["Ceen.Httpd 0.9.10"] = "MIT",
        ["Hyperion 0.12.2"] = "Apache-2.0",
    };

    [GeneratedRegex("licen[cs]e|notice|copying", RegexOptions.IgnoreCase)]
    private static partial Regex NoticeFile();
}
