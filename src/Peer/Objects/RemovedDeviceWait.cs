using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Objects;

/// <summary>Ends a removed device's wait for the upload of void changes and their files. Use it on the event loop.</summary>
/// <remarks>Peers take only a limited amount of such changes, and do not say when they stop. So the upload gets a fixed time.</remarks>
internal sealed class RemovedDeviceWait(OpenObjects objects, ContentHash id, Action warn)
{
    private TimeSpan? _waitingSince;
    private bool _isOver;

    /// <summary>Call it repeatedly while entries or files are not uploaded. It warns when it first returns true.</summary>
    public bool IsOver()
    {
        if (_isOver) return true;
        if (objects.FindOpen(id) is not FullCopyDriver { HasCaughtUp: true } driver) return false;
        _waitingSince ??= objects.Loop.Now;
        _isOver = objects.Loop.Now - _waitingSince >= UploadTime && IsRemovedWithVoidChanges(driver.Local);
        if (_isOver) warn();
        return _isOver;
    }

    // A device that has only revoked itself keeps waiting, because that entry must arrive.
    private static bool IsRemovedWithVoidChanges(LocalObject local)
    {
        if (local.Status is not ObjectProtocol.Status { Access: MemberAccess.Ended } status) return false;
        if (status.OnlyHere > 0) return true;
        var members = local.Members!;
        var authors = local.Replica.Log.FrontierVersion.Tips.ToArray().Select(members.Sealed.AuthorOf);
        return !authors.Except(members.Keys.Select(key => key.Id)).All(new CurrentMembers(members.Sealed).Contains);
    }

    private static readonly TimeSpan UploadTime = TimeSpan.FromSeconds(5);
}
