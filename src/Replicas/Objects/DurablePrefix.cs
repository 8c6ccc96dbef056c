using System.Diagnostics;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>The durable prefix of an object's log: the entries that the journal has stored. Only these are acknowledged, shown or sent to peers.</summary>
/// <remarks>
/// The log in memory can have further entries that are not on disk yet.
/// The object's thread advances this prefix, and the sync code (the gossip channel) reads it on another thread.
/// <see cref="DagLog"/> allows such reads for entries below a published count.
/// <para>Entries go into the log in memory before they are stored, so that the next entry can build on them at once.
/// Waiting for the disk each time would allow only 100 entries a second if a flush takes 10 ms.
/// Keeping unstored entries outside the log would need an overlay of the graph and of every view, which duplicates the log's code.
/// Acknowledging before the disk write could lose changes that were reported as safe.</para>
/// <para>The sync code reads the log directly (decision 005), because the alternatives are worse.
/// Reading by messages would fill the mailbox in which writes wait, and pause the sync state machine in the middle of a step.
/// Immutable collections would allocate on every append.
/// One actor for both writing and syncing would make a user's write wait behind the requests of peers.</para>
/// </remarks>
internal sealed class DurablePrefix(Replica replica, PayloadStore payloads) : ISyncReplica
{
    private readonly DagLog _log = replica.Log;
    private readonly TipSet _tips = new();
    private volatile int _count;
    private volatile Position _frontier = Position.Empty;
    // The indices of the durable entries whose payloads are hashed as RFC 8785 JSON instead of the default form.
    // When the array is full, a larger copy replaces it, so other threads can read without a lock.
    private volatile int[] _respelled = [];
    private volatile int _respelledCount;

    /// <inheritdoc/>
    public ContentHash Id => replica.Id;

    /// <inheritdoc/>
    public int Count => _count;

    /// <inheritdoc/>
    public Position Frontier => _frontier;

    /// <inheritdoc/>
    public bool IsAttachment => _count > 0 && replica.Object is AttachmentObject;

    public bool NeedsAllowList => replica.Object is OpaqueObject opaque && RdbTypes.Contains(opaque.TypeId);

    /// <summary>True if the object is a group, and its create entry is durable.</summary>
    public bool IsGroup => _count > 0 && replica.Object is GroupObject;

    /// <summary>The heads of the durable entries, as a version of the log. Use it only on the object's own thread.</summary>
    public DagVersion Version
    {
        get
        {
            if (_count < _log.Count) return _log.VersionOf(_tips.Entries);
            _log.FrontierVersion.CachedPosition ??= _frontier;
            return _log.FrontierVersion;
        }
    }

    /// <summary>Marks the first <paramref name="count"/> entries of the log as durable. Call it only on the object's own thread.</summary>
    public void AdvanceTo(int count)
    {
        if (count < _count || count > _log.Count) throw new UnreachableException($"the durable prefix cannot move from {_count} to {count} entries");
        // A log that was just loaded is durable as a whole, so take its heads without walking it.
        if (_count == 0 && count == _log.Count) foreach (int tip in _log.FrontierVersion.Tips) _tips.Add(tip, [], _log);
        else for (int entry = _count; entry < count; entry++) _tips.Add(entry, _log.PrevOf(entry), _log);
        for (; _respelledCount < replica.Respelled.Count && replica.Respelled[_respelledCount] < count; _respelledCount++)
        {
            if (_respelledCount == _respelled.Length)
            {
                int[] larger = new int[Math.Max(4, 2 * _respelledCount)];
                _respelled.CopyTo(larger, 0);
                _respelled = larger;
            }
            _respelled[_respelledCount] = replica.Respelled[_respelledCount];
        }
        _count = count;
        _frontier = _log.IsOfBase(0) ? _log.PositionOf(_tips.Entries) : _tips.Position;
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash entry) => TryIndex(entry, out _);

    /// <inheritdoc/>
    public bool TryIndex(ContentHash entry, out int index) => _log.TryIndex(entry, out index) && index < _count;

    /// <inheritdoc/>
    public Header HeaderAt(int index) => _log.HeaderOf(index);

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        json = default;
        return Contains(entry) && payloads.TryRead(entry, out json);
    }

    Spelling? ISyncReplica.Spelling => replica.Rules.Spelling;

    ReadOnlySpan<int> ISyncReplica.Respelled
    {
        get
        {
            // Read the count before the array. Another thread may replace the array with a larger one, so only this order guarantees that
            // the array has at least `count` items.
            int count = _respelledCount;
            return _respelled.AsSpan(0, count);
        }
    }

    ContentHash ISyncReplica.HashAt(int index) => _log.HashOf(index);

    ReadOnlySpan<int> ISyncReplica.PrevAt(int index) => _log.PrevOf(index);

    bool ISyncReplica.TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => payloads.TryReadUncached(_log.HashOf(index), index, out json);
}
