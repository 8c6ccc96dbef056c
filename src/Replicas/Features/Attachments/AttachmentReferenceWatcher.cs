using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Detects references to attachments in an object's new entries.
/// Before those entries are stored, it saves a marker that the object must be scanned for references. Afterwards it notifies the host.
/// </summary>
/// <param name="local">The object.</param>
/// <param name="setup">The services that the host provides.</param>
internal sealed class AttachmentReferenceWatcher(LocalObject local, ObjectMachineSetup setup)
{
    private int _checkedCount = local.Replica.Log.Count;   // The number of entries that have been checked.
    private int _searchedCount = local.Replica.Log.Count;   // The same for the contents of a private object, which only a member checks.
    private int _decrypted;   // The number of attachment references decrypted so far in a private object.
    // Notify the host after each commit until this many entries are on disk, which covers the last reference found. Null if no notification is due.
    private int? _notifyUntil;
    private bool? _isMember;
    private bool _isMarked;

    /// <summary>Returns true if the driver postpones a read of a private object's contents, and calls it later. Null if it never does.</summary>
    public Func<Action, bool>? TryDeferRead { get; set; }

    /// <summary>Checks the entries that were just added to the replica for attachment references. Call it before they are written to the store.</summary>
    public void OnAdmitted()
    {
        int count = local.Replica.Log.Count, newCount = count - _checkedCount;
        _checkedCount = count;
        if (newCount == 0 || !HasNewReferences(newCount)) return;
        _notifyUntil = count;
        Mark();
    }

    /// <summary>Notifies the host of any references that were found. Call it after entries have become durable.</summary>
    /// <param name="isMember">For a private object, whether this device is known to be a member.</param>
    public void OnStored(bool isMember)
    {
        if (isMember && _isMember != true)
        {
            _isMember = true;
            if (HasDecryptedMore()) _notifyUntil = local.Replica.Log.Count;
        }
        if (_notifyUntil is null) return;
        if (local.Durable.Count >= _notifyUntil) _notifyUntil = null;
        Mark();
        setup.OnAttachmentReferences?.Invoke(local.Replica.Id);
    }

    private bool HasNewReferences(int newCount)
    {
        if (local.Replica.Object is AttachmentObject) return false;
        if (local.Replica.Object is PrivateObject encrypted)
        {
            // Only members can decrypt references. Membership is cached, because a relay would otherwise query its store for each entry.
            // A command-line process is not notified when the device becomes a member, so it does not trust a cached "no".
            if (_isMember is null || (setup.IsOffline && _isMember == false)) _isMember = local.HasJoined;
            return _isMember.Value && (HasDecryptedMore() || MayRestoreReferences(encrypted, newCount));
        }
        var unstored = local.Unstored;
        for (int i = Math.Max(0, unstored.Count - newCount); i < unstored.Count; i++)
            if (ReferenceMarkers.MayContainReference(unstored[i].Payload.Span)) return true;
        return false;
    }

    // A scan skips the late writes of a removed member. They count again once her removal is undone or overruled.
    private bool MayRestoreReferences(PrivateObject encrypted, int newCount) =>
        Enumerable.Range(local.Replica.Log.Count - newCount, newCount).Any(encrypted.IsRevocation)
        && ReferenceMarkers.Has(local.Journal, local.Replica.Id);

    // Returns whether more attachment references have been decrypted since the last call.
    // They may be in old entries whose decryption key has only just arrived.
    private bool HasDecryptedMore()
    {
        int first = _searchedCount;
        _searchedCount = local.Replica.Log.Count;
        if (local.Members!.Outline is { } outline && !outline.MayHaveNew(first, MayContainReference)) return false;
        if (TryDeferRead?.Invoke(CheckDecrypted) != true) return HasMoreMentions();
        Mark();   // The entries are stored before the check, and the page may close in between.
        return false;
    }

    private void CheckDecrypted()
    {
        if (HasMoreMentions())
        {
            _notifyUntil = local.Replica.Log.Count;
            OnStored(isMember: true);
        }
        else if (_decrypted == 0) RemoveNeedlessMarker();
    }

    // The marker would make later starts open the object for a scan.
    // It stays in a store with attachments, because the search before a deletion also marks objects that have an id in a string.
    private void RemoveNeedlessMarker()
    {
        try
        {
            if (!ReferenceMarkers.Has(local.Journal, local.Replica.Id) || AttachmentIndex.All(local.Journal).Count > 0) return;
            _isMarked = false;
            ReferenceMarkers.Remove(local.Journal, local.Replica.Id);
        }
        catch (JournalException)
        {
            // A marker that stays costs only time.
        }
    }

    private bool HasMoreMentions()
    {
        int before = _decrypted;
        _decrypted = local.Members!.AttachmentMentions;
        return _decrypted > before;
    }

    private static bool MayContainReference(Literal.Map content) => ReferenceMarkers.MayContainReference(JsonText.Write(content));

    private void Mark()
    {
        try
        {
            if (!_isMarked) ReferenceMarkers.Set(local.Journal, local.Replica.Id);
            // An object without stored entries looks deleted, so the attachment manager may remove its scan marker.
            // So keep setting the marker until an entry is stored.
            _isMarked = local.Durable.Count > 0;
        }
        catch (JournalException)
        {
            // The scan marker could not be saved. Ignore that, because the store will probably refuse the entries too.
            // If it accepts them, this class and the attachment manager both try to set the marker again.
        }
    }
}
