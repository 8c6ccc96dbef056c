using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Hosting;

/// <summary>The store and the objects of an app's server: a node, or the simulator's peer.</summary>
internal interface IServerObjects
{
    IJournal Journal { get; }

    SecretKey Identity { get; }

    /// <summary>Opens a stored object. A write through the handle completes after its commit.</summary>
    Task<ObjectHandle> OpenAsync(ContentHash id);
}
