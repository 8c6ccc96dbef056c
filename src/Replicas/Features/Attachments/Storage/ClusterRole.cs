namespace Hhs.Replicas;

/// <summary>Role of an attachment manager: it either does the background work, or forwards its events to the manager that does.</summary>
/// <remarks>
/// In a cluster, only one node's manager does the background work. If a forwarded event is lost, the daily scan makes up for it.
/// In a short-lived command-line process, the manager neither works in the background nor forwards events.
/// </remarks>
internal sealed class ClusterRole(AttachmentManagerSetup setup)
{
    private volatile bool _isStarted;

    /// <summary>Whether this manager does the background work.</summary>
    public bool IsStarted => _isStarted;

    /// <summary>Whether this manager forwards its events to another node.</summary>
    public bool IsForwarding => !_isStarted && setup.Forward is not null;

    public void Start() => _isStarted = true;

    /// <summary>
    /// Forwards an event to the cluster node that does the background work for attachments. Returns false if that is this node, or if there is no cluster.
    /// </summary>
    public bool TryForward(AttachmentEvent kind, ContentHash id, long size = 0)
    {
        if (_isStarted || setup.Forward is not { } forward) return false;
        forward(kind, id, size);
        return true;
    }
}
