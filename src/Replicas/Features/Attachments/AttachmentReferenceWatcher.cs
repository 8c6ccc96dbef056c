using Hhs.Actors.Journal;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>
/// Detects references to attachments in an object's new entries. It marks the object before the entries are stored, and notifies the host afterwards.
/// </summary>
/// <param name="local">The object.</param>
/// <param name="setup">The services that the host provides.</param>
internal sealed class AttachmentReferenceWatcher(LocalObject local, ObjectMachineSetup setup)
{
    private int _checkedCount = local.Replica.Log.Count;   // The number of entries that have been checked.
    private int _decrypted;   // The number of attachment references decrypted so far in a private object.
    private int? _notifyUntil;   // The host is notified until this many entries are durable.
    private bool? _isMember;
    private bool _isMarked;

    /// <summary>Checks the newly admitted entries. Call it before they are written to the journal.</summary>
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
        if (local.Replica.Object is SealedObject)
        {
            // Cache the membership, because a relay would otherwise query its store for each entry.
            // A short-lived command checks again: it does no member maintenance, so it is never notified that it has joined.
            if (_isMember is null || (setup.IsOffline && _isMember == false)) _isMember = local.HasJoined;
            return _isMember.Value && HasDecryptedMore();
        }
        var unstored = local.Unstored;
        for (int i = Math.Max(0, unstored.Count - newCount); i < unstored.Count; i++)
            if (ReferenceMarkers.MayContainReference(unstored[i].Payload.Span)) return true;
        return false;
    }

    // This also counts references in older entries whose key has only just arrived.
    private bool HasDecryptedMore()
    {
        int before = _decrypted;
        _decrypted = local.Members!.AttachmentMentions;
        return _decrypted > before;
    }

    private void Mark()
    {
        try
        {
            if (!_isMarked) ReferenceMarkers.Set(local.Journal, local.Replica.Id);
            // Until the object is stored, the attachment manager treats its mark as that of a dropped object, so the mark must be set again.
            _isMarked = local.Durable.Count > 0;
        }
        catch (JournalException)
        {
            // The store will probably refuse the entries too. If not, the mark is retried after they are stored, and by the attachment manager.
        }
    }
}
