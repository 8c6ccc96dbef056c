using System.Buffers.Binary;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Tracks which of this device's entries a peer has stored, and remembers that across restarts.</summary>
/// <remarks>
/// A peer announces only stored entries, so its heads are a receipt. The tracker saves the length of the log's prefix that needs no more receipts.
/// That costs a write to the store for each receipt, so it starts only when it is asked. In case of doubt, an entry is not delivered.
/// </remarks>
internal sealed class DeliveryTracker(LocalObject local)
{
    private readonly List<int> _undelivered = [];   // Covers the entries below _scanned.
    private volatile bool _isStarted;
    private IReadOnlyList<Position> _announced = [];
    private int _prefixLength, _scanned;
    private bool _needsSave;

    /// <summary>True if the driver must report the heads of its peers. Any thread may read it.</summary>
    public bool IsStarted => _isStarted;

    /// <summary>True if the driver must call <see cref="SaveIfDue"/>. That can change with each announcement and commit.</summary>
    public bool IsSaveDue => _needsSave && _prefixLength <= local.Durable.Count;

    public void Start()
    {
        if (_isStarted) return;
        _prefixLength = Load();
        _isStarted = true;
    }

    /// <summary>Returns false if the entry is only on this device, or unknown.</summary>
    public bool IsDelivered(ContentHash entry) => !Undelivered().Select(Log.HashOf).Contains(entry) && Log.Contains(entry);

    /// <summary>Returns the numbers of the entries that are only on this device.</summary>
    public IReadOnlyList<int> Undelivered()
    {
        Start();
        var confirmed = ConfirmedVersion();
        for (_scanned = Math.Max(_scanned, _prefixLength); _scanned < Log.Count; _scanned++)
        {
            if (local.MayBeOwn(_scanned)) _undelivered.Add(_scanned);
        }
        _undelivered.RemoveAll(entry => entry < _prefixLength || Log.Includes(confirmed, entry));
        return _undelivered;
    }

    /// <summary>Takes the latest heads of all connected peers.</summary>
    public void OnAnnounced(IReadOnlyList<Position> heads)
    {
        if (heads.Count == 0 || heads.SequenceEqual(_announced)) return;
        _announced = heads;
        Advance();
    }

    /// <summary>Skips the entries that a peer has sent, which begin at the given log index.</summary>
    public void OnReceived(int first)
    {
        if (!_isStarted || _prefixLength != first) return;
        _needsSave |= Enumerable.Range(first, Log.Count - first).Any(local.MayBeOwn);
        _prefixLength = Log.Count;
    }

    /// <summary>Extends the prefix. Call it after a commit, which may have stored heads that were announced earlier.</summary>
    public void Advance()
    {
        if (_announced.Count == 0) return;
        DagVersion? confirmed = null;
        for (; _prefixLength < local.Durable.Count; _prefixLength++)
        {
            if (!local.MayBeOwn(_prefixLength)) continue;
            confirmed ??= ConfirmedVersion();
            if (!Log.Includes(confirmed, _prefixLength)) break;
            _needsSave = true;
        }
    }

    public void SaveIfDue()
    {
        if (!IsSaveDue) return;
        _needsSave = false;
        try
        {
            local.Journal.PutSetting(Setting, Encode(_prefixLength));
        }
        catch (JournalException)
        {
            // The next commit reports a failing store, and peers repeat their heads after a restart.
        }
    }

    private DagLog Log => local.Replica.Log;

    private string Setting => StoreKeys.Delivered + local.Replica.Id;

    private DagVersion ConfirmedVersion()
    {
        HashSet<int> known = [];
        foreach (var head in _announced.SelectMany(heads => heads))
        {
            if (Log.TryIndex(head, out int entry) && entry >= _prefixLength) known.Add(entry);
        }
        return known.Count == 0 ? DagVersion.Empty : Log.VersionOf([.. known]);
    }

    private int Load()
    {
        if (!local.Journal.TryGetSetting(Setting, out var saved) || !BinaryPrimitives.TryReadInt32BigEndian(saved.Span, out int length)) return 0;
        return length > 0 && length <= Log.Count && saved.Span.SequenceEqual(Encode(length)) ? length : 0;
    }

    // The hash of the prefix's last entry reveals a log that was repaired since.
    private byte[] Encode(int length)
    {
        byte[] number = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(number, length);
        return [.. number, .. Log.HashOf(length - 1).ToBytes()];
    }

    /// <summary>Query for <see cref="IsDelivered"/>, which the state machine of a full copy answers.</summary>
    public sealed record Query(ContentHash Entry) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new Reject(RejectCode.InvalidOperation, "only a full copy tracks deliveries");
    }
}
