using Akka.Configuration;

namespace Hhs.Actors.Journal;

/// <summary>A store that is not in this assembly, since it needs packages that most programs do without.</summary>
/// <remarks>Found by its name, as Akka finds its own plugins.</remarks>
internal abstract class JournalPlugin
{
    public abstract IJournal Open(AkkaPersistenceSettings settings);

    /// <summary>The store in Akka.Persistence.</summary>
    /// <exception cref="ConfigurationException">The program has none.</exception>
    internal static JournalPlugin AkkaPersistence()
    {
        if (Type.GetType(Name, throwOnError: false) is { } type) return (JournalPlugin)Activator.CreateInstance(type)!;
        throw new ConfigurationException(
            "hhs.journal.provider = akka-persistence: this program is without Hhs.Cluster, which has it. Add that package, or choose sqlite or postgresql");
    }

    private const string Name = "Hhs.Cluster.Journal.AkkaPersistencePlugin, Hhs.Cluster";
}
