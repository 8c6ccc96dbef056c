using Akka.Configuration;
using Akka.Configuration.Hocon;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;

namespace Hhs.Hosting;

/// <summary>Reads a node's settings from a section of the host's configuration. The section has the keys of reference.conf.</summary>
/// <remarks>
/// A key such as <c>data-directory</c> may also be spelled <c>DataDirectory</c> or <c>data_directory</c>, because many shells allow no
/// hyphen in the name of an environment variable.
/// </remarks>
internal static class HostConfiguration
{
    /// <summary>Reads the node's settings from a configuration section.</summary>
    /// <exception cref="ConfigurationException">A key is unknown, or a value is invalid. The message names the key.</exception>
    public static HhsSettings Read(IConfiguration section)
    {
        var all = ObjectOf(section, HhsSettings.Reference.Root.GetObject().GetKey("hhs"), "hhs");
        return HhsSettings.FromConfig(Value(all).AtKey("hhs"));
    }

    private static HoconObject ObjectOf(IConfiguration section, HoconValue? reference, string path)
    {
        var result = new HoconObject();
        var known = reference is not null && reference.IsObject() ? reference.GetObject().Items : [];
        foreach (var child in section.GetChildren())
        {
            string key = known.Keys.FirstOrDefault(k => Normalize(k) == Normalize(child.Key)) ?? child.Key;
            if (ElementOf(child, known.GetValueOrDefault(key), $"{path}.{key}") is { } element) result.Items[key] = Value(element);
        }
        return result;
    }

    // Converts one key of the .NET configuration to Akka's HOCON format. The .NET configuration has only strings.
    // So the key's default value in reference.conf decides whether the key is a section, an array or a single value.
    private static IHoconElement? ElementOf(IConfigurationSection section, HoconValue? reference, string path)
    {
        if (reference is null || reference.IsObject())
            return section.Value is { Length: > 0 } text ? new HoconLiteral { Value = text } : ObjectOf(section, reference, path);
        if (!reference.IsString()) return ArrayOf(section);
        if (section.GetChildren().Any()) throw new ConfigurationException($"{path} is one value, and neither a section nor an array");
        if (section.Value is not { } value) return null;
        // .NET's JSON configuration provider returns booleans as "True" and "False", but Akka's configuration needs them in lower case.
        return new HoconLiteral { Value = value is "True" or "False" ? value.ToLowerInvariant() : value };
    }

    // Converts a configuration key to an array. Besides the indexed form key:0, key:1, a plain value is accepted as an array of one item.
    // Empty strings are skipped, because .NET represents an empty array that way.
    private static HoconArray ArrayOf(IConfigurationSection section)
    {
        var array = new HoconArray();
        foreach (string? item in section.GetChildren().Select(child => child.Value).Prepend(section.Value))
            if (!string.IsNullOrEmpty(item)) array.Add(Value(new HoconLiteral { Value = item }));
        return array;
    }

    private static HoconValue Value(IHoconElement element)
    {
        var value = new HoconValue();
        value.AppendValue(element);
        return value;
    }

    private static string Normalize(string key) => key.Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();
}
