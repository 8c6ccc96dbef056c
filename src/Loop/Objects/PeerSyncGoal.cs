namespace Hhs.Loop;

/// <summary>Ends the wait for an object that is never in sync with its peers, because somebody keeps writing. Use it on the event loop.</summary>
/// <remarks>The device must get the entries that the peers had when they connected, and the peers must get those that the device has then.</remarks>
internal sealed class PeerSyncGoal(OpenObjects objects, ContentHash id)
{
    private Position? _ownHeads;
    private TimeSpan? _metAt;

    public bool IsMet()
    {
        if (objects.FindOpen(id) is not FullCopyDriver { HasCaughtUp: true, Group: null } driver) return false;
        if (objects.ProgressOf(id) is not { Peers: > 0, Unheard: 0 }) return false;
        _ownHeads ??= driver.Local.Replica.Log.Frontier;
        if (!driver.IsIncluded(_ownHeads, driver.ReceivedHeads)) return false;
        _metAt ??= objects.Loop.Now;
        return objects.Loop.Now - _metAt >= ConfirmDelay;
    }

    // Another peer may be about to join, or to answer an entry with a key.
    private static readonly TimeSpan ConfirmDelay = TimeSpan.FromSeconds(1);
}
