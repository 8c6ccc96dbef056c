using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// A small key file outside the store, which can be destroyed independently of the database. Its methods throw <see cref="JournalException"/>.
/// </summary>
internal interface IKeyFile
{
    /// <summary>The file's name, for messages.</summary>
    string Name { get; }

    /// <summary>Returns the file's bytes, or an empty array if the file is missing. The result is truncated if the file is far too long.</summary>
    byte[] Read();

    /// <summary>Replaces the file's contents. They are durable when the call returns.</summary>
    void Write(byte[] key);

    /// <summary>Overwrites, flushes and deletes the file. A missing file is no error.</summary>
    void Erase();
}
