using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>A copy of an object that lives in memory and accepts every payload.</summary>
internal sealed class MemoryReplica(ContentHash id) : ISyncReplica
{
    private readonly Dictionary<ContentHash, int> _indices = [];
    private readonly List<Header> _headers = [];
    private readonly List<byte[]> _payloads = [];
    private readonly HashSet<ContentHash> _tips = [];
    private Position? _frontier = Position.Empty;

    public static Literal.Map CreatePayload { get; } = Literal.Map.Of(("action", "create"), ("type", "test"));

    public static Header CreateHeader { get; } = new(CanonicalJson.Hash(CreatePayload), Position.Empty);

    public bool IsAttachment { get; set; }

    public bool NeedsAllowList { get; set; }

    /// <summary>A copy that holds the create entry and nothing else.</summary>
    public static MemoryReplica Fresh(Spelling spelling = Spelling.Ours)
    {
        var replica = new MemoryReplica(CreateHeader.Hash) { Spelling = spelling };
        replica.Add(CreateHeader, CreatePayload);
        return replica;
    }

    private readonly List<int> _respelled = [];

    public ContentHash Id { get; } = id;

    /// <summary>How new payloads are spelled, and which are taken.</summary>
    public Spelling Spelling { get; init; }

    Spelling? ISyncReplica.Spelling => Spelling;

    ReadOnlySpan<int> ISyncReplica.Respelled => _respelled.ToArray();

    public int Count => _headers.Count;

    /// <summary>A frontier from before the latest entries, as one is that was read while another thread appended.</summary>
    public Position? EarlierFrontier { get; set; }

    public Position Frontier => Counted(EarlierFrontier ?? (_frontier ??= Position.Of([.. _tips])));

    /// <summary>How often the heads or the presence of an entry were read. It measures the work of a sync machine.</summary>
    public long Reads { get; private set; }

    public IEnumerable<ContentHash> Entries => _headers.Select(h => h.Hash);

    public bool Contains(ContentHash entry) => Counted(_indices.ContainsKey(entry));

    public bool TryIndex(ContentHash entry, out int index) => Counted(_indices.TryGetValue(entry, out index));

    public Header HeaderAt(int index) => _headers[index];

    public bool TryGetHeader(ContentHash entry, [NotNullWhen(true)] out Header? header)
    {
        header = TryIndex(entry, out int index) ? _headers[index] : null;
        return header is not null;
    }

    public bool TryReadPayload(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        json = TryIndex(entry, out int index) ? _payloads[index] : default(ReadOnlyMemory<byte>);
        return !json.IsEmpty;
    }

    /// <summary>Appends an entry whose predecessors are here; false when it already was.</summary>
    public bool Add(Header header, Literal payload)
    {
        foreach (var prev in header.PrevEntryHashes) Assert(Contains(prev), "a predecessor is missing");
        Assert(CanonicalJson.IsHashOf(header.PayloadHash, payload, Spelling), "the payload is another's");
        if (!_indices.TryAdd(header.Hash, _headers.Count)) return false;
        if (CanonicalJson.Hash(payload) != header.PayloadHash) _respelled.Add(_headers.Count);
        _headers.Add(header);
        _payloads.Add(JsonText.Write(payload));
        foreach (var prev in header.PrevEntryHashes) _tips.Remove(prev);
        _tips.Add(header.Hash);
        _frontier = null;
        return true;
    }

    /// <summary>Writes a new entry on top of a position, by default the frontier.</summary>
    public Header Write(string what, Position? at = null) => Write(Literal.Map.Of(("action", "add"), ("element", what)), at);

    /// <summary>Writes a new entry on top of a position, by default the frontier.</summary>
    public Header Write(Literal payload, Position? at = null)
    {
        var header = new Header(CanonicalJson.Hash(payload, Spelling), at ?? Frontier);
        Add(header, payload);
        return header;
    }

    private T Counted<T>(T result)
    {
        Reads++;
        return result;
    }

    private static void Assert(bool holds, string otherwise)
    {
        if (!holds) throw new InvalidOperationException(otherwise);
    }
}
