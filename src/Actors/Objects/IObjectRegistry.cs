using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>The calls with which <see cref="ObjectOwnership"/> starts and stops this node's objects. They run on the registry's thread.</summary>
internal interface IObjectRegistry
{
    /// <summary>The registry's clock.</summary>
    TimeSpan Now { get; }

    /// <summary>Returns true if the object has an actor.</summary>
    bool IsActive(ContentHash id);

    /// <summary>Begins to serve a stored object that has no actor. With a summary, the object starts passivated. Otherwise it is loaded.</summary>
    void Serve(ContentHash id, ObjectSummary? summary);

    /// <summary>
    /// Stops serving an object. If the object has an actor, the registry calls <see cref="ObjectOwnership.TryContinueRelease"/> when that has stopped.
    /// </summary>
    void StopServing(ContentHash id);
}
