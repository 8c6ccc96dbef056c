using Hhs.Actors.Journal;
using Hhs.Actors.Settings;

namespace Hhs.Hosting;

/// <summary>Decides which mistakes in an app's settings must fail the start, because ignoring them would lose data or drop a protection.</summary>
internal static class EssentialSettings
{
    /// <summary>Returns the reason if a restart would lose the node's data or key, and the app has not asked for that. Otherwise returns null.</summary>
    public static string? WhyNotDurable(HhsSettings settings) => settings switch
    {
        { DataDirectory: not null } or { Store: not null } => null,
        { Journal.Provider: JournalProvider.Sqlite } =>
            "Hhs:data-directory is not set, so all data would be lost when the app stops. Set it to a folder that survives deployments. "
            + "For a test or a demo, set Hhs:journal:provider to memory",
        { Journal.Provider: not JournalProvider.Memory, Identity: null, IdentityPath: null } =>
            "The server's private key would be lost when the app stops, and its database is of no use without that key. "
            + "Set Hhs:data-directory or Hhs:identity-file to a place that survives deployments",
        _ => null,
    };

    /// <summary>Returns true if the node would lack a store or a protection that the app has tried to set.</summary>
    /// <param name="key">The path of an unknown or invalid key. It may be misspelled.</param>
    /// <param name="settings">The node's settings from all sources, without that key.</param>
    public static bool IsMissing(string key, HhsSettings settings)
    {
        if (key.Split('.') is not [_, var section, ..] path) return false;
        // Without its allow list and quotas, a relay serves everybody.
        if (Resembles(section, "relay") || Means("relay.allow")) return settings.Relay.Enabled || settings.Relay.Blind;
        if (section.StartsWith("data", StringComparison.OrdinalIgnoreCase) || Means("data-directory") || Means("journal.provider"))
            return WhyNotDurable(settings) is not null;
        if (Means("staging")) return settings.Staging is null;
        if (Means("restored")) return settings.Restored is null;
        if (Means("mesh.refuse-original")) return !settings.RefuseOriginal;
        if (Means("introduce")) return settings.Introduce;
        return Means("times") && settings.Times;

        // The key may also lack its section.
        bool Means(string setting)
        {
            string given = string.Concat(path[1..]);
            return Resembles(given, setting) || Resembles(given, setting.Split('.')[^1]);
        }
    }

    // Two names share a variant if one letter is missing, added, wrong or misplaced.
    private static bool Resembles(string given, string name) => VariantsOf(given).Intersect(VariantsOf(name)).Any();

    private static IEnumerable<string> VariantsOf(string name)
    {
        string letters = string.Concat(name.Where(char.IsLetter)).ToLowerInvariant();
        return Enumerable.Range(0, letters.Length).Select(index => letters.Remove(index, 1)).Append(letters);
    }
}
