using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Ends a removed or demoted device's wait for the upload of void changes and their files. Use it on the event loop.</summary>
/// <remarks>Peers take only a limited amount of such changes, and do not say when they stop. So the upload gets a fixed time.</remarks>
internal sealed class RemovedDeviceWait(OpenObjects objects, ContentHash id, Action warn)
{
    private TimeSpan? _waitingSince;
    private bool _hasWarned;

    /// <summary>Call it repeatedly while entries or files are not uploaded. It warns when it first returns true.</summary>
    /// <param name="files">The files that no peer has, or none while entries are missing.</param>
    public bool IsOver(IReadOnlyList<ContentHash> files)
    {
        if (objects.FindOpen(id) is not FullCopyDriver { HasCaughtUp: true } driver) return false;
        _waitingSince ??= objects.Loop.Now;
        if (objects.Loop.Now - _waitingSince < UploadTime) return false;
        // This is decided at each call, because the device can get its right back.
        if (!IsRemovedWithVoidChanges(driver.Local) && !AreOfVoidTransactions(files, driver.Local)) return false;
        if (!_hasWarned) warn();
        _hasWarned = true;
        return true;
    }

    // Other members do not download the files of a transaction whose author had lost the right to write.
    private static bool AreOfVoidTransactions(IReadOnlyList<ContentHash> files, LocalObject local)
    {
        if (files.Count == 0 || local.ContentsAt(local.VisibleVersion) is not (ReplicatedSpace space, var at)) return false;
        var state = space.Settle(at).State;
        var finder = new ReferenceFinder(files);
        foreach (int entry in state.Unauthorized.Keys.Where(state.Open.ContainsKey)) finder.SearchIgnored(space.Scope, entry);
        return finder.FoundIds.IsSupersetOf(files);
    }

    // A device that has only revoked itself keeps waiting, because that entry must arrive.
    private static bool IsRemovedWithVoidChanges(LocalObject local)
    {
        if (local.Status is not ObjectProtocol.Status { Access: MemberAccess.Ended } status) return false;
        if (status.OnlyHere > 0) return true;
        var members = local.Members!;
        var authors = local.Replica.Log.FrontierVersion.Tips.ToArray().Select(members.Outer.AuthorOf);
        return !authors.Except(members.Keys.Select(key => key.Id)).All(new CurrentMembers(members.Outer).Contains);
    }

    private static readonly TimeSpan UploadTime = TimeSpan.FromSeconds(5);
}
