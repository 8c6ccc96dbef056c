using Akka.Configuration;
using Akka.Configuration.Hocon;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;

namespace Hhs.Hosting;

/// <summary>Reads a node's settings from a section of the host's configuration. The section has the keys of reference.conf.</summary>
/// <remarks>A key may also be spelled <c>DataDirectory</c> or <c>data_directory</c>, because many shells allow no hyphen in a variable name.</remarks>
internal static class HostConfiguration
{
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

    // The host's configuration has only strings, so reference.conf decides whether a key is a section, an array or a single value.
    private static IHoconElement? ElementOf(IConfigurationSection section, HoconValue? reference, string path)
    {
        if (reference is null || reference.IsObject())
            return section.Value is { Length: > 0 } text ? new HoconLiteral { Value = text } : ObjectOf(section, reference, path);
        if (!reference.IsString()) return ArrayOf(section);
        if (section.GetChildren().Any()) throw new ConfigurationException($"{path} is one value, and neither a section nor an array");
        if (section.Value is not { } value) return null;
        // The JSON configuration provider capitalizes true and false.
        return new HoconLiteral { Value = value is "True" or "False" ? value.ToLowerInvariant() : value };
    }

    // A single value needs no index after its key. An empty array arrives as an empty string.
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
