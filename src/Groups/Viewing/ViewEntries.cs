using System.Buffers.Binary;
using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>The <see cref="DagLog"/> of a <see cref="ViewLog"/>. It gives writes their numbers and frames their versions, but decides no order.</summary>
/// <remarks>
/// It has three chains, each in the order of arrival: the writes of others, this device's writes, and the markers of the frames.
/// An own write also follows the others' writes so far. So the winners against it are sought among those that arrived later.
/// </remarks>
internal sealed class ViewEntries : IPayloadSource
{
    private readonly List<LoggedWrite?> _writes = [null];
    private readonly byte[] _salt = new byte[ContentHash.SizeBytes];
    private int _lastOwn, _lastOther, _lastMarker;

    public ViewEntries(ContentHash groupId, IRandomSource random)
    {
        random.Fill(_salt);
        Log.AppendOnLinks(groupId, [], []);
    }

    public DagLog Log { get; } = new();

    /// <summary>Returns null for the first entry and for a marker.</summary>
    public LoggedWrite? this[int entry] => _writes[entry];

    public LoggedWrite? Find(ContentHash id) => Log.TryIndex(id, out int entry) ? _writes[entry] : null;

    /// <summary>Returns a write's entry, after appending it if necessary.</summary>
    public LoggedWrite Add(KnownWrite known, GroupSpace space)
    {
        var write = known.Write;
        if (Find(write.Id) is { } logged)
        {
            logged.Known = known;
            return logged;
        }
        int entry = Log.AppendOnLinks(write.Id, write.IsOwn ? WriteHeads() : [_lastOther], [.. space.TagsOf(write.Transaction)]);
        if (write.IsOwn) _lastOwn = entry;
        else _lastOther = entry;
        _writes.Add(new(known, entry, space.Maps));
        return _writes[entry]!;
    }

    /// <summary>Appends a marker with a new hash, and returns its version.</summary>
    /// <param name="hasWrites">True if the version also has all writes so far.</param>
    public DagVersion AddMarker(bool hasWrites)
    {
        Span<byte> hash = stackalloc byte[ContentHash.SizeBytes];
        _salt.CopyTo(hash);
        BinaryPrimitives.WriteInt32LittleEndian(hash, BinaryPrimitives.ReadInt32LittleEndian(hash) ^ Log.Count);
        _lastMarker = Log.AppendOnLinks(ContentHash.FromDigest(hash), [_lastMarker], MarkerTags);
        _writes.Add(null);
        return hasWrites && _lastOwn + _lastOther > 0 ? Log.VersionOf([.. WriteHeads(), _lastMarker]) : Log.VersionOf(_lastMarker);
    }

    public Literal.Map PayloadOf(ContentHash entry) => entry == Log.HashOf(0) ? Create : Find(entry)?.Known.Write.Transaction ?? SpacePayloads.Seal;

    private int[] WriteHeads() => _lastOwn == 0 ? [_lastOther] : _lastOwn > _lastOther ? [_lastOwn] : [_lastOwn, _lastOther];

    private static readonly Literal.Map Create = NativeCreate.Of(GroupSpace.Id, seed: "");
    private static readonly Tag[] MarkerTags = [ReplicatedSpace.SealTag];
}
