using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Lets the login at an app's server control the writes and the lifetime of objects. All methods are called on the event loop.</summary>
internal interface IObjectHooks
{
    /// <summary>Returns the signing key for an object, or null to refuse writes to it.</summary>
    SecretKey? WriterOf(ContentHash id);

    /// <summary>Called before each read or write of an object. If it returns true, it has taken over the action that submits the request later.</summary>
    bool TryHoldRequest(ContentHash id, Action submit);

    /// <summary>Called before a permitted write to a full copy. It may append entries, and returns the commands to write.</summary>
    IReadOnlyList<IObjectCommand> BeforeWrite(LocalObject local, IReadOnlyList<IObjectCommand> commands);

    /// <summary>Called before an undo, revert or restore is written. If it returns a reason, the request is refused.</summary>
    Reject? BeforeUndo(LocalObject local, ObjectProtocol.ApplyAll request);

    /// <summary>Called after a sync input of an object, such as new entries or a message from a peer.</summary>
    void OnSyncActivity(ContentHash id);

    /// <summary>Called before an object is unloaded. If it returns false, the object stays loaded for now.</summary>
    bool TryRelease(ContentHash id);

    /// <summary>Called before the app deletes an object. If it returns a reason, the deletion is refused.</summary>
    Reject? BeforeDelete(ContentHash id);

    /// <summary>Called when the peer stops, after the last commit and before the objects are closed.</summary>
    void BeforeStop();
}
