using Hhs.Actors.Journal;

namespace Hhs.Loop;

/// <summary>The open store of an app: a folder, or a database of a browser.</summary>
internal interface IAppStore
{
    IJournal Journal { get; }

    /// <summary>The space that the store may still use; null if unknown.</summary>
    long? FreeBytes { get; }

    /// <summary>Deletes the store. Call it after the peer has stopped.</summary>
    Task EraseAsync();

    /// <summary>Lets others open the store, after its pending writes have been committed or have failed. It does not throw.</summary>
    Task CloseAsync();
}
