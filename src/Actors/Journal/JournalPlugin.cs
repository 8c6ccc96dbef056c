using Akka.Configuration;
using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>
/// Base class for a store implementation that lives in another assembly, so that programs which do not use it need not reference its packages.
/// </summary>
/// <remarks>The plugin is loaded by its type name, as Akka's own plugins are.</remarks>
internal abstract class JournalPlugin
{
    public abstract IJournal Open(AkkaPersistenceSettings settings);

    /// <summary>Loads the plugin for a store in Akka.Persistence.</summary>
    /// <exception cref="ConfigurationException">The program does not reference Hhs.Cluster.</exception>
    internal static JournalPlugin AkkaPersistence()
    {
        if (Type.GetType(PluginTypeName, throwOnError: false) is { } type) return (JournalPlugin)Activator.CreateInstance(type)!;
        throw new ConfigurationException(
            "hhs.journal.provider = akka-persistence: this provider needs Hhs.Cluster, which is missing. Add that package, or choose sqlite or postgresql");
    }

    private const string PluginTypeName = "Hhs.Cluster.AkkaPersistencePlugin, Hhs.Cluster";
}
