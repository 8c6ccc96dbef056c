using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Objects;

/// <summary>Ends the wait for the upload of changes that this device's removal has made void. Use it on the event loop.</summary>
/// <remarks>Peers take only a limited amount of such changes, and do not say when they stop. So the upload gets a fixed time.</remarks>
internal sealed class RemovedDeviceWait(OpenObjects objects, ContentHash id, Action warn)
{
    private TimeSpan? _waitingSince;
    private bool _isOver;

    public bool IsOver()
    {
        if (_isOver) return true;
        if (objects.FindOpen(id) is not FullCopyDriver { HasCaughtUp: true } driver) return false;
        if (objects.ProgressOf(id) is not { Peers: > 0, Untaken: > 0 }) return false;
        _waitingSince ??= objects.Loop.Now;
        _isOver = objects.Loop.Now - _waitingSince >= UploadTime && driver.Local.Status is ObjectProtocol.Status { OnlyHere: > 0 };
        if (_isOver) warn();
        return _isOver;
    }

    private static readonly TimeSpan UploadTime = TimeSpan.FromSeconds(5);
}
