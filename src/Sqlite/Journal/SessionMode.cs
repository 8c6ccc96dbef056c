namespace Hhs.Sqlite;

/// <summary>The access that a <see cref="SqliteSession"/> has to its database.</summary>
internal enum SessionMode
{
    /// <summary>Reads and writes, and creates the database if it does not exist.</summary>
    ReadWriteCreate,
    /// <summary>Reads and writes an existing database.</summary>
    ReadWrite,
    /// <summary>Reads an existing database.</summary>
    ReadOnly,
}
