using Akka.Configuration;
using Akka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;

namespace Hhs.Actors;

/// <summary>Converts the section <c>Hhs</c> of a .NET configuration to the HOCON section <c>hhs</c>.</summary>
/// <remarks>
/// A key such as <c>data-directory</c> may also be spelled <c>DataDirectory</c> or <c>data_directory</c>, because many shells allow no
/// hyphen in the name of an environment variable.
/// </remarks>
internal static class SectionConverter
{
    /// <summary>Returns the configuration itself if it is a section, and otherwise its section <c>Hhs</c>.</summary>
    public static IConfigurationSection SectionOf(IConfiguration configuration) => configuration as IConfigurationSection ?? configuration.GetSection("Hhs");

    /// <summary>Converts the section's keys. The section's own value is ignored, because it can come from an unrelated environment variable.</summary>
    /// <param name="section">The section.</param>
    /// <param name="reference">The defaults, which show the spelling and the shape of each key.</param>
    /// <exception cref="ConfigurationException">A key of one value has been given several.</exception>
    public static Config ToConfig(IConfiguration section, Config reference) =>
        Value(ObjectOf(section, reference.Root.GetObject().GetKey("hhs"), "hhs")).AtKey("hhs");

    /// <summary>Returns the section <c>hhs</c> of an app's HOCON, without the keys that the .NET section sets.</summary>
    /// <remarks>An app may have copied the .NET section into its HOCON, with spellings that only this class understands.</remarks>
    public static Config Except(Config hocon, IConfiguration section) =>
        HoconSections.FindHhs(hocon) is { } keys ? Value(Except(keys, section)).AtKey("hhs") : Config.Empty;

    private static HoconObject Except(HoconObject keys, IConfiguration section)
    {
        var result = new HoconObject();
        foreach (var (key, value) in keys.Items)
        {
            var child = section.GetChildren().FirstOrDefault(child => Normalize(child.Key) == Normalize(key));
            if (child is null) result.Items[key] = value;
            else if (value.IsObject() && Except(value.GetObject(), child) is { Items.Count: > 0 } rest) result.Items[key] = Value(rest);
        }
        return result;
    }

    private static HoconObject ObjectOf(IConfiguration section, HoconValue? reference, string path)
    {
        var result = new HoconObject();
        var known = reference is not null && reference.IsObject() ? reference.GetObject().Items : [];
        foreach (var child in section.GetChildren())
        {
            // .NET ignores the case of keys, and the reference lacks some of them, such as "cluster".
            string key = known.Keys.FirstOrDefault(k => Normalize(k) == Normalize(child.Key)) ?? child.Key.ToLowerInvariant();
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
