using Hhs.Actors.Journal;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Watch for references to attachments in one object's new entries: marks the object before they are stored, and tells afterwards.</summary>
/// <param name="local">The object.</param>
/// <param name="setup">Its surroundings.</param>
internal sealed class ReferenceWatch(LocalObject local, ReplicaSetup setup)
{
    private int _seen = local.Replica.Log.Count;   // entries
    private int _decrypted;   // mentions in a private object
    private int? _tellAt;   // count of durable entries
    private bool? _isMember;
    private bool _isMarked;

    /// <summary>Entries are admitted, and about to go to the journal.</summary>
    public void Admitted()
    {
        int count = local.Replica.Log.Count, news = count - _seen;
        _seen = count;
        if (news == 0 || !Mentions(news)) return;
        _tellAt = count;
        Mark();
    }

    /// <summary>Entries are durable.</summary>
    /// <param name="isMember">Whether this device is known to have come into the object, if that is private.</param>
    public void Stored(bool isMember)
    {
        if (isMember && _isMember != true)
        {
            _isMember = true;
            if (HasDecryptedMore()) _tellAt = local.Replica.Log.Count;
        }
        if (_tellAt is null) return;
        if (local.Durable.Count >= _tellAt) _tellAt = null;
        Mark();
        setup.MayName?.Invoke(local.Replica.Id);
    }

    private bool Mentions(int news)
    {
        if (local.Replica.Object is AttachmentObject) return false;
        if (local.Replica.Object is SealedObject)
        {
            // A relay would ask its store each time. A short command does no upkeep, so Stored never hears that it has come in.
            if (_isMember is null || (setup.IsAlone && _isMember == false)) _isMember = local.IsTended;
            return _isMember.Value && HasDecryptedMore();
        }
        var unstored = local.Unstored;
        for (int i = Math.Max(0, unstored.Count - news); i < unstored.Count; i++) if (NamingMarks.AreCalledFor(unstored[i].Payload.Span)) return true;
        return false;
    }

    // Also entries that were here before, and whose key has come now.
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
            if (!_isMarked) NamingMarks.Set(local.Journal, local.Replica.Id);
            _isMarked = local.Durable.Count > 0;   // until the object is stored, the keeper takes its mark for that of a dropped one
        }
        catch (JournalException)
        {
            // The entries will be refused, too. Otherwise it is tried again when they are stored, and by the keeper.
        }
    }
}
