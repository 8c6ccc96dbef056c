using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Tracker;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Holds the key that a tracker must prove. If the tracker's address names a key, that key is expected.
/// Otherwise the key from the first contact is saved in the store, and is expected from then on (trust on first use).
/// </summary>
internal sealed class TrackerKeys
{
    private readonly IJournal _journal;
    private readonly string _setting;

    public TrackerKeys(IJournal journal, TrackerAddress tracker)
    {
        _journal = journal;
        _setting = StoreKeys.TrackerKey + tracker.Endpoint.OriginalString.TrimEnd('/');
        IsPinned = tracker.KeyId is not null;
        Expected = tracker.KeyId ?? ReadStored();
    }

    /// <summary>The key that the tracker must prove, or null if any key is accepted.</summary>
    public KeyId? Expected { get; private set; }

    /// <summary>True if the key came from the tracker's address instead of from the first contact.</summary>
    public bool IsPinned { get; }

    /// <summary>Saves the key as the tracker's expected key. Returns false and does nothing if a key is already expected.</summary>
    public bool TryPin(KeyId key)
    {
        if (Expected is not null) return false;
        _journal.PutSetting(_setting, Encoding.ASCII.GetBytes(key.ToString()));
        Expected = key;
        return true;
    }

    private KeyId? ReadStored() =>
        _journal.TryGetSetting(_setting, out var value) && KeyId.TryParse(Encoding.ASCII.GetString(value.Span), out var key) ? key : null;
}
