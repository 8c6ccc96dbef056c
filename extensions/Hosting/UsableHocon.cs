using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Hhs.Hosting;

/// <summary>Leaves the unknown keys and invalid values out of an app's HOCON. Earlier releases did not read it, so working apps can have them.</summary>
internal static class UsableHocon
{
    /// <summary>Returns the keys that <paramref name="read"/> accepts together.</summary>
    /// <param name="hocon">The app's section <c>hhs</c>.</param>
    /// <param name="read">Throws if its settings are invalid.</param>
    /// <param name="onInvalid">Gets each other key, and the reason.</param>
    public static Config Filter(Config hocon, Action<Config> read, Action<string, string> onInvalid)
    {
        if (hocon.IsEmpty || WhyInvalid(hocon, read) is null) return hocon;
        var usable = Config.Empty;
        var pending = Split([], hocon.Root).ToList();
        // A value can depend on a later one, as a provider does on its connection string. So try again until no further key fits.
        int added;
        do added = pending.RemoveAll(part => TryAdd(part.Config));
        while (added > 0);

        // If this throws, the mistake is outside the HOCON.
        read(usable);
        foreach (var (key, config) in pending) onInvalid(key, WhyInvalid(usable.WithFallback(config), read)!);
        return usable;

        bool TryAdd(Config part)
        {
            var more = new Config(new HoconRoot(usable.WithFallback(part).Root));
            if (WhyInvalid(more, read) is not null) return false;
            usable = more;
            return true;
        }
    }

    private static IEnumerable<(string Key, Config Config)> Split(string[] path, HoconValue value)
    {
        // A relay's settings count only together, because it would serve everybody without its mistyped allow list.
        if (value.IsObject() && path is not ["hhs", "relay"])
            return value.GetObject().Items.SelectMany(item => Split([.. path, item.Key], item.Value));
        var root = Enumerable.Reverse(path).Aggregate(value, (inner, key) => inner.AtKey(key).Root);
        return [(string.Join('.', path), new Config(new HoconRoot(root)))];
    }

    private static string? WhyInvalid(Config hocon, Action<Config> read)
    {
        try
        {
            read(hocon);
            return null;
        }
        // Akka throws exceptions of many types for a value of the wrong shape.
        catch (Exception wrong)
        {
            return wrong.Message;
        }
    }
}
