using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Hhs.Actors;

/// <summary>Finds unknown keys under <c>hhs</c>, because HOCON silently accepts a mistyped key.</summary>
internal static class UnknownKeys
{
    /// <summary>Throws if a section has a key that the reference configuration lacks.</summary>
    /// <param name="given">The configuration to check.</param>
    /// <param name="reference">The configuration that has all valid keys.</param>
    /// <param name="section">The path of the section to check.</param>
    /// <param name="file">The file name of the reference configuration, for the message.</param>
    /// <exception cref="ConfigurationException">A key of the section is not in the reference, or a section was given a plain value.</exception>
    public static void ThrowIfAny(Config given, Config reference, string section = "hhs", string file = "reference.conf")
    {
        if (Section(given, section) is null && given.HasPath(section))
            throw new ConfigurationException($"{section} must be a section: {section} {{ ... }}");
        if (Section(given, section) is { } givenSection && Section(reference, section) is { } known) Compare(givenSection, known, section, file);
    }

    // The check for unknown keys skips this section. Its keys belong to the optional package Hhs.Cluster, which reads them itself.
    private const string ClusterSection = "hhs.cluster";

    private static HoconObject? Section(Config config, string name)
    {
        var found = config.Root;
        foreach (string part in name.Split('.')) found = found is not null && found.IsObject() ? found.GetChildObject(part) : null;
        return found is not null && found.IsObject() ? found.GetObject() : null;
    }

    private static void Compare(HoconObject given, HoconObject known, string path, string file)
    {
        foreach (var (key, value) in given.Items)
        {
            string full = $"{path}.{key}";
            if (full == ClusterSection) continue;
            if (!known.Items.TryGetValue(key, out var expected))
            {
                string settings = string.Join(", ", known.Items.Keys.Order(StringComparer.Ordinal));
                throw new ConfigurationException($"{full} is not a setting: {file} lists them all. Settings there: {settings}");
            }
            if (expected.IsObject() && !value.IsObject() && key != "dispatcher")
                throw new ConfigurationException($"{full} must be a section: {full} {{ ... }}");
            // The keys of a dispatcher belong to Akka, so they are not checked.
            if (value.IsObject() && expected.IsObject() && key != "dispatcher") Compare(value.GetObject(), expected.GetObject(), full, file);
        }
    }
}
