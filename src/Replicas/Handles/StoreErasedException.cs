namespace Hhs.Replicas;

/// <summary>Ends the calls and streams of a browser's peer after a sign-out. Live lists remove their rows when they get it.</summary>
internal sealed class StoreErasedException() : ObjectDisposedException(null, "The user has signed out, or the browser's store was deleted.");
