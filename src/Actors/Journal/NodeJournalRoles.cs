using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>The roles of a store that only a node uses. <see cref="JournalRoles"/> has the others.</summary>
internal static class NodeJournalRoles
{
    extension(IJournal journal)
    {
        /// <summary>The role of the PostgreSQL and Akka.Persistence stores, or null.</summary>
        public IServerStore? Server => journal as IServerStore;

        /// <summary>The SQLite store, or null. No other store commits on the caller's thread, or needs the node to compact it.</summary>
        public SqliteJournal? Sqlite => journal as SqliteJournal;
    }
}
