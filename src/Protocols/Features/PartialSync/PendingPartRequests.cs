namespace Hhs.Protocols;

/// <summary>The pending partial sync requests of one peer.</summary>
internal sealed class PendingPartRequests
{
    /// <summary>The requests that wait for an earlier request to finish, or for the peer's send buffer to drain.</summary>
    public Queue<PartMessage> Waiting { get; } = new();

    /// <summary>The number of requests that were passed to the object and are not answered yet.</summary>
    public int Running { get; set; }

    /// <summary>Whether the peer has subscribed to new snapshots.</summary>
    public bool IsFollowing { get; set; }

    /// <summary>The latest signed snapshot, while it waits for the peer's send buffer to drain. Null if none is pending.</summary>
    public PartMessage? PendingClaim { get; set; }

    public int Count => Waiting.Count + Running;

    public void Clear()
    {
        Waiting.Clear();
        PendingClaim = null;
    }
}
