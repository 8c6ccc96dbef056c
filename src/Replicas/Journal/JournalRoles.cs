using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The roles that a store can have beyond <see cref="IJournal"/>. An app's own store has none of them.</summary>
/// <remarks>
/// They are not members of <see cref="IJournal"/>, because an app may wrap a store in a generated proxy, which cannot implement internal members.
/// A node knows two more roles: see <c>NodeJournalRoles</c>.
/// </remarks>
internal static class JournalRoles
{
    extension(IJournal journal)
    {
        /// <summary>The role of every built-in store except <see cref="MemoryJournal"/>, or null.</summary>
        public IPersistentJournal? Persistent => journal as IPersistentJournal;

        /// <summary>The role of a node's SQLite, PostgreSQL or Akka.Persistence store, or null.</summary>
        public IDatabaseJournal? Database => journal as IDatabaseJournal;

        /// <summary>The role of the PostgreSQL store, or null.</summary>
        public IBatchJournal? Batches => journal as IBatchJournal;

        /// <summary>The role that every store of a page or app has.</summary>
        /// <exception cref="InvalidCastException">The store is of another kind.</exception>
        public IReplacingJournal Replacing => (IReplacingJournal)journal;
    }
}
