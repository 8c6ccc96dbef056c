using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Hhs.Actors;

/// <summary>Picks sections from an app's HOCON.</summary>
/// <remarks>If an app converts its .NET configuration to HOCON, an unrelated environment variable <c>HHS</c> turns <c>hhs</c> into a plain value.</remarks>
internal static class HoconSections
{
    /// <summary>Returns the keys of <c>hhs</c>, or null if there is no such section.</summary>
    public static HoconObject? FindHhs(Config config) => ValueOf(config) is { } value && value.IsObject() ? value.GetObject() : null;

    public static bool HasPlainHhs(Config config) => ValueOf(config) is { } value && !value.IsObject();

    /// <summary>Removes <c>hhs</c> if it is a plain value, which would hide the defaults of all keys.</summary>
    public static Config WithoutPlainHhs(Config config)
    {
        if (!HasPlainHhs(config)) return config;
        var others = config.Root.GetObject().Items.Where(item => item.Key != "hhs");
        return others.Aggregate(Config.Empty, (all, item) => all.WithFallback(item.Value.AtKey(item.Key)));
    }

    /// <summary>Returns one section of a configuration, at the same path.</summary>
    public static Config Only(Config config, string path) => Move(config, path, path);

    /// <summary>Returns one section of a configuration, at another path.</summary>
    public static Config Move(Config config, string from, string to) =>
        config.HasPath(from) ? to.Split('.').Reverse().Aggregate(config.GetConfig(from), (section, key) => section.Root.AtKey(key)) : Config.Empty;

    private static HoconValue? ValueOf(Config config) => config.IsEmpty ? null : config.Root.GetChildObject("hhs");
}
