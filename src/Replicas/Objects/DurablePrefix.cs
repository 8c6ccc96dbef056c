using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>The durable prefix of an object's log: the entries that the journal has stored. Only these are acknowledged, shown or sent to peers.</summary>
/// <remarks>
/// The log in memory runs ahead of the disk. The object advances this prefix, and its gossip channel reads the prefix on another thread.
/// <see cref="DagLog"/> allows such reads for entries below a published count.
/// <para>
/// The log runs ahead because waiting for each entry of a chain costs one flush per entry: 100 entries a second if a flush takes 10 ms.
/// Appending only after the disk write would need an overlay of the graph and of every view, which duplicates the log's code.
/// Acknowledging before the disk write could lose changes that were reported as safe.
/// </para>
/// <para>
/// The gossip channel reads the log directly (decision 005). Walking the log by messages would fill the mailbox in which writes wait,
/// and pause the sync machine in the middle of a step. Immutable collections would allocate on every append.
/// One actor for both jobs would make a user's write wait behind the requests of peers.
/// </para>
/// </remarks>
internal sealed class DurablePrefix(Replica replica, PayloadStore payloads) : ISyncReplica
{
    private readonly DagLog _log = replica.Log;
    private readonly TipSet _tips = new();
    private volatile int _count;
    private volatile Position _frontier = Position.Empty;
    private volatile int[] _respelled = [];   // A full array is replaced by a larger copy, so that other threads can keep reading.
    private volatile int _respelledCount;

    /// <inheritdoc/>
    public ContentHash Id => replica.Id;

    /// <inheritdoc/>
    public int Count => _count;

    /// <inheritdoc/>
    public Position Frontier => _frontier;

    /// <inheritdoc/>
    public bool IsAttachment => _count > 0 && replica.Object is AttachmentObject;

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
    public bool TryGetHeader(ContentHash entry, [NotNullWhen(true)] out Header? header)
    {
        header = TryIndex(entry, out int index) ? _log.HeaderOf(index) : null;
        return header is not null;
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        json = default;
        return Contains(entry) && payloads.TryRead(entry, out json);
    }

    // Null while the rule set is unknown. An incoming entry may reveal the rule set, so the object must decide its JSON spelling.
    Spelling? ISyncReplica.Spelling => replica.IsRuleSetDecided ? replica.Spelling : null;

    ReadOnlySpan<int> ISyncReplica.Respelled
    {
        get
        {
            int count = _respelledCount;   // Read the count first: any array that is read afterwards has at least that many items.
            return _respelled.AsSpan(0, count);
        }
    }

    ContentHash ISyncReplica.HashAt(int index) => _log.HashOf(index);

    ReadOnlySpan<int> ISyncReplica.PrevAt(int index) => _log.PrevOf(index);

    bool ISyncReplica.TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => payloads.TryReadUncached(_log.HashOf(index), index, out json);
}
