using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Journal;

namespace Hhs.Cluster;

/// <summary>Factory of <see cref="AkkaPersistenceJournal"/>. It is loaded by its type name when the settings select this store.</summary>
internal sealed class AkkaPersistencePlugin : JournalPlugin
{
    public override IJournal Open(AkkaPersistenceSettings settings) =>
        settings.Validate() is { } why ? throw new ConfigurationException($"hhs.journal.akka-persistence.{why}") : new AkkaPersistenceJournal(settings);
}
