using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Durable prefix of an object's log: the only part that is shown, acknowledged or gossiped.</summary>
/// <remarks>
/// The object's log runs ahead of the disk; this is its prefix that the journal has. The object advances it, its gossip
/// channel reads it on another thread: the log allows that for entries below a published number, see <see cref="DagLog"/>.
/// <para>Why the log runs ahead: waiting for each entry of a chain takes a flush each, a hundred a second on a disk that flushes in 10 ms. Appending after
/// the write needs an overlay of the graph and of every view, which is the log written twice. Acknowledging first loses what people were told is
/// safe.</para>
/// <para>Why the channel reads it directly (decision 005): a walk by messages would fill the mailbox in which writes wait, and stop the sync machine in the
/// middle of a step. Immutable collections would allocate on every append. One actor for both would put peers' requests before a user's write.</para>
/// </remarks>
internal sealed class DurableReplica(Replica replica, PayloadStore payloads) : ISyncReplica
{
    private readonly DagLog _log = replica.Log;
    private readonly TipSet _tips = new();
    private volatile int _count;
    private volatile Position _frontier = Position.Empty;
    private volatile int[] _respelled = [];   // replaced where it is full, so that others can go on reading
    private volatile int _respelledCount;

    /// <inheritdoc/>
    public ContentHash Id => replica.Id;

    /// <inheritdoc/>
    public int Count => _count;

    /// <inheritdoc/>
    public Position Frontier => _frontier;

    /// <inheritdoc/>
    public bool IsAttachment => _count > 0 && replica.Object is AttachmentObject;

    /// <summary>The frontier as a version of the log. For the object's own use.</summary>
    public DagVersion Version
    {
        get
        {
            if (_count < _log.Count) return _log.VersionOf(_tips.Entries);
            _log.FrontierVersion.Names ??= _frontier;
            return _log.FrontierVersion;
        }
    }

    /// <summary>The journal has all entries up to this number. For the object's own use.</summary>
    public void AdvanceTo(int count)
    {
        if (_count == 0 && count == _log.Count) foreach (int tip in _log.FrontierVersion.Tips) _tips.Add(tip, [], _log);   // just opened: no need to walk it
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

    // Until the rules are found, the entry itself can tell them: then the object decides.
    Spelling? ISyncReplica.Spelling => replica.AreRulesFound ? replica.Spelling : null;

    ReadOnlySpan<int> ISyncReplica.Respelled
    {
        get
        {
            int count = _respelledCount;   // first: whatever array comes after has so many
            return _respelled.AsSpan(0, count);
        }
    }

    ContentHash ISyncReplica.HashAt(int index) => _log.HashOf(index);

    ReadOnlySpan<int> ISyncReplica.PrevAt(int index) => _log.PrevOf(index);

    bool ISyncReplica.TryReadPayloadAt(int index, out ReadOnlyMemory<byte> json) => payloads.TryReadNext(_log.HashOf(index), index, out json);
}
