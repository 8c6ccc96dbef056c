using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Settings;
using Microsoft.Extensions.Configuration;

namespace Hhs.Hosting;

/// <summary>Reads a node's settings from a section of the host's configuration, and from the HOCON of the app's actor system. The section wins.</summary>
internal static class HostConfiguration
{
    /// <param name="section">A section with the keys of reference.conf.</param>
    /// <param name="hocon">The configuration of the app's actor system, if the node runs in it.</param>
    /// <param name="onIgnored">Gets each key of the HOCON that is ignored, because it would replace the section's store or identity.</param>
    /// <exception cref="ConfigurationException">A key is unknown, or a value is invalid. The message names the key.</exception>
    public static HhsSettings Read(IConfiguration section, Config hocon, Action<string> onIgnored)
    {
        var own = SectionConverter.ToConfig(section, HhsSettings.Reference);
        var app = SectionConverter.Except(hocon, section);
        foreach (string key in KeysOfTheStore(own).Where(app.HasPath))
        {
            string standard = HhsSettings.Reference.GetString(key);
            if (string.Equals(app.GetString(key), standard, StringComparison.OrdinalIgnoreCase)) continue;
            onIgnored(key);
            own = own.WithFallback($"{key} = \"{standard}\"");
        }
        var all = own.WithFallback(app);
        return HhsSettings.FromConfig(all.WithFallback(PluginSection(all, hocon)));
    }

    // Earlier releases ignored the HOCON. An app whose section leads to a store must keep that store, although the section leaves these keys out.
    private static IEnumerable<string> KeysOfTheStore(Config section)
    {
        bool isOnPostgres = string.Equals(section.GetString("hhs.journal.provider"), "postgresql", StringComparison.OrdinalIgnoreCase);
        if (isOnPostgres && section.HasPath("hhs.journal.postgresql.connection-string")) yield return "hhs.journal.postgresql.schema";
        if (new ConfigReader(section).Path("hhs.data-directory") is not { } folder) yield break;
        if (File.Exists(Path.Combine(folder, JournalStore.FileName))) yield return "hhs.journal.provider";
        if (File.Exists(IdentityFile.PathOf(new() { DataDirectory = folder }))) yield return "hhs.identity-file";
    }

    // The store on Akka.Persistence runs its own actor system, which must not get the app's extensions, serializers or other journals.
    private static Config PluginSection(Config settings, Config hocon)
    {
        string plugin = settings.WithFallback(HhsSettings.Reference).GetString("hhs.journal.akka-persistence.plugin");
        return string.IsNullOrEmpty(plugin) ? Config.Empty : HoconSections.Only(hocon, plugin);
    }
}
