using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The stored list of the objects that the operator of a members-only relay has admitted.</summary>
/// <remarks>
/// An object stays on the list when it expires, so that a member can upload it again.
/// An upgrade gives an object a <i>partner</i>: the group of a space, or the space whose owner has brought a group.
/// </remarks>
internal sealed class AdmittedObjects
{
    private readonly IJournal _journal;
    private readonly Dictionary<ContentHash, ContentHash?> _partners = [];
    private readonly HashSet<ContentHash> _unsaved = [];
    private bool _isStartSaved;

    /// <param name="journal">The relay's store.</param>
    /// <param name="storedBefore">The objects to admit if the relay has carried everybody's data until now.</param>
    public AdmittedObjects(IJournal journal, IEnumerable<ContentHash> storedBefore)
    {
        _journal = journal;
        foreach (var (name, text) in journal.Settings(StoreKeys.RelayAdmitted))
        {
            if (!ContentHash.TryParse(name.AsSpan(StoreKeys.RelayAdmitted.Length), out var id)) continue;
            _partners[id] = ContentHash.TryParse(Encoding.UTF8.GetString(text.Span), out var partner) ? partner : null;
        }
        _isStartSaved = journal.TryGetSetting(StoreKeys.RelayMembersOnly, out _);
        if (_isStartSaved) return;
        foreach (var id in storedBefore.Where(id => _partners.TryAdd(id, null))) _unsaved.Add(id);
        Save();
    }

    public IReadOnlyCollection<ContentHash> Ids => _partners.Keys;

    /// <summary>Records that a relay carries everybody's data. Its next start as a members-only relay then admits what it has stored.</summary>
    public static void NoteOpenRelay(IJournal journal)
    {
        if (journal.TryGetSetting(StoreKeys.RelayMembersOnly, out _)) journal.PutSetting(StoreKeys.RelayMembersOnly, null);
    }

    public bool Contains(ContentHash id) => _partners.ContainsKey(id);

    public ContentHash? PartnerOf(ContentHash id) => _partners.GetValueOrDefault(id);

    public void Put(ContentHash id, ContentHash? partner)
    {
        _partners[id] = partner;
        _unsaved.Add(id);
        Save();
    }

    /// <summary>Returns false if the object was not admitted.</summary>
    public bool Remove(ContentHash id)
    {
        if (!_partners.Remove(id)) return false;
        _unsaved.Add(id);
        Save();
        return true;
    }

    /// <summary>Stores the changes that are not stored yet.</summary>
    public void Save()
    {
        try
        {
            foreach (var id in _unsaved.ToArray())
            {
                if (Contains(id)) _journal.PutSetting(StoreKeys.RelayAdmitted + id, Encoding.UTF8.GetBytes($"{PartnerOf(id)}"));
                else _journal.PutSetting(StoreKeys.RelayAdmitted + id, null);
                _unsaved.Remove(id);
            }
            if (!_isStartSaved) _journal.PutSetting(StoreKeys.RelayMembersOnly, ReadOnlyMemory<byte>.Empty);
            _isStartSaved = true;
        }
        catch (JournalException)
        {
            // A relay with a full store must keep running. The next sweep tries again.
        }
    }
}
