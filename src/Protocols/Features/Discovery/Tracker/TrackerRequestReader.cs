using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;

namespace Hhs.Protocols;

/// <summary>Parser of tracker requests. Any invalid part makes the whole request invalid.</summary>
internal ref struct TrackerRequestReader
{
    private Reject _why;

    public bool TryRead(ReadOnlySpan<byte> utf8, [NotNullWhen(true)] out TrackerRequest? request, out Reject why)
    {
        request = null;
        if (LiteralReader.TryRead(utf8, TrackerLimits.RequestBytesMax, out var json, out _why))
        {
            if (json is Literal.Map map) request = ReadRequest(map);
            else Fail("not a JSON object");
        }
        why = _why;
        return request is not null;
    }

    private TrackerRequest? ReadRequest(Literal.Map map)
    {
        switch (map.Text("type"))
        {
            case "announce": return ReadAnnounce(map);
            case "leave": return TryReadTopics(map, out var left) && TryReadInstance(map, out string? instance)
                ? new TrackerRequest.Leave(left) { Instance = instance }
                : null;
            case "query": return TryReadTopics(map, out var asked) && TryReadSchemes(map, out var schemes) ? new TrackerRequest.Query(asked, schemes) : null;
            case null: Fail("no type"); return null;
            default: Fail("a type that is not known", RejectCode.Unsupported); return null;
        }
    }

    private TrackerRequest.Announce? ReadAnnounce(Literal.Map map)
    {
        if (!TryReadList(map, "entries", TrackerLimits.TopicsMax, out var items)) return null;
        var entries = new AnnouncedTopic[items.Length];
        for (int i = 0; i < entries.Length; i++)
        {
            if (items[i] is not Literal.Map entry) { Fail("an entry is not a JSON object"); return null; }
            if (!TryReadTopic(entry["topic"], out string topic)) return null;
            if (!TryReadTtl(entry["ttl"], out double ttl)) { Fail("an entry without ttl"); return null; }
            entries[i] = new(topic, ttl);
        }
        return TryReadPeer(map["peer"], out var peer) && TryReadInstance(map, out string? instance) ? new(entries, peer) { Instance = instance } : null;
    }

    private bool TryReadPeer(Literal? item, [NotNullWhen(true)] out TrackerPeer? peer)
    {
        peer = null;
        if (item is not Literal.Map map || !KeyId.TryParse(map.Text("keyId"), out var keyId)) return Fail("no peer with a key id");
        if (!TryReadList(map, "addresses", TrackerLimits.AddressesMax, out var items)) return false;
        var addresses = new string[items.Length];
        for (int i = 0; i < addresses.Length; i++)
        {
            if (items[i] is not Literal.String { Value: var text } || !DialAddress.IsValid(text)) return Fail("an address is invalid");
            addresses[i] = text;
        }
        peer = new(keyId, addresses);
        return true;
    }

    private bool TryReadTopics(Literal.Map map, out string[] topics)
    {
        topics = [];
        if (!TryReadList(map, "topics", TrackerLimits.TopicsMax, out var items)) return false;
        var read = new string[items.Length];
        for (int i = 0; i < read.Length; i++) if (!TryReadTopic(items[i], out read[i])) return false;
        topics = read;
        return true;
    }

    private bool TryReadSchemes(Literal.Map map, out string[] schemes)
    {
        schemes = [];
        if (!map.Has("schemes")) return true;
        if (!TryReadList(map, "schemes", TrackerLimits.SchemesMax, out var items)) return false;
        var read = new string[items.Length];
        for (int i = 0; i < read.Length; i++)
        {
            if (items[i] is not Literal.String { Value: var text } || !DialAddress.IsScheme(text)) return Fail("a scheme is invalid");
            read[i] = text;
        }
        schemes = read;
        return true;
    }

    private bool TryReadInstance(Literal.Map map, out string? instance)
    {
        instance = map.Text("instance");
        if (!map.Has("instance") || instance is { Length: >= 1 and <= TrackerLimits.InstanceCharsMax }) return true;
        _why = TrackerResponse.BadInstance;
        return false;
    }

    private bool TryReadTopic(Literal? item, out string topic)
    {
        topic = (item as Literal.String)?.Value ?? "";
        if (topic.Length == 0) return Fail("a topic is empty or not a string");
        if (Encoding.UTF8.GetByteCount(topic) <= TrackerLimits.TopicBytesMax) return true;
        return Fail($"a topic of more than {TrackerLimits.TopicBytesMax} bytes", RejectCode.OverLimit);
    }

    private bool TryReadList(Literal.Map map, string field, int maxCount, out ReadOnlySpan<Literal> items)
    {
        items = map[field] is Literal.Array array ? array.Items : default;
        if (map[field] is not Literal.Array) return Fail($"{field} is not an array");
        return items.Length <= maxCount || Fail($"{items.Length} {field}, at most {maxCount} allowed", RejectCode.OverLimit);
    }

    // Reads an announcement's time to live. Like the TypeScript implementation, it accepts a number written as a string.
    // Unlike that implementation, it rejects a missing or invalid value, instead of letting the announcement live forever.
    private static bool TryReadTtl(Literal? item, out double ttl)
    {
        ttl = (item as Literal.Number)?.Value ?? double.NaN;
        if (item is Literal.String text && !double.TryParse(text.Value, Decimal, CultureInfo.InvariantCulture, out ttl)) return false;
        return double.IsFinite(ttl);
    }

    private bool Fail(string detail, RejectCode code = RejectCode.Malformed)
    {
        _why = new(code, $"tracker request: {detail}");
        return false;
    }

    private const NumberStyles Decimal = NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign;
}
