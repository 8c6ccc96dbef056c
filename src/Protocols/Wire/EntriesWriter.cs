namespace Hhs.Protocols;

/// <summary>An entry prepared for sending: its hash, its predecessors, and its payload as JSON text.</summary>
internal readonly record struct EntryText(ContentHash Name, Position Prev, ReadOnlyMemory<byte> Json)
{
    /// <summary>
    /// Whether the payload's hash is computed from the canonical JSON of RFC 8785, and this library's earlier JSON format would give a different hash.
    /// </summary>
    public bool IsRespelled { get; init; }

    public EntryText(Header header, ReadOnlyMemory<byte> json) : this(header.Hash, header.PrevEntryHashes, json) { }
}

/// <summary>Encodes <see cref="EntriesMessage"/> messages.</summary>
internal static class EntriesWriter
{
    /// <summary>
    /// Writes a message that announces a frontier, and also carries the given entries, if any.
    /// The receiver is expected to have each predecessor that is not in the message.
    /// </summary>
    public static void WriteAnnouncement(Position frontier, IReadOnlyList<EntryText> entries, JsonBuffer to)
    {
        to.Add(EntriesMessage.Announcement);
        WritePayloads(entries, WriteStructure(entries, frontier, to), to);
    }

    /// <summary>Like <see cref="WriteAnnouncement"/>, but includes the hash of each head. The heads can then be read without the entries.</summary>
    public static void WriteAnnouncementWithHashes(Position frontier, IReadOnlyList<EntryText> entries, JsonBuffer to)
    {
        to.Add(EntriesMessage.Announcement);
        WritePayloads(entries, WriteStructure(entries, frontier, to, includesHeads: true), to);
    }

    /// <summary>Returns the message of <see cref="WriteAnnouncement"/> as a new array.</summary>
    public static byte[] EncodeAnnouncement(Position frontier, IReadOnlyList<EntryText> entries)
    {
        var buffer = new JsonBuffer();
        WriteAnnouncement(frontier, entries, buffer);
        return buffer.Written.ToArray();
    }

    /// <summary>Returns whether the request id fits into a packed response, which requires 16 lowercase hexadecimal digits.</summary>
    public static bool IsPackableRequestId(string requestId) =>
        requestId.Length == 2 * EntriesMessage.RequestIdBytes && requestId.All(char.IsAsciiHexDigitLower);

    /// <summary>Writes one message of a response with entries, including the number of entries that remain.</summary>
    /// <remarks>With <paramref name="includesHeads"/>, the hashes of the message's latest entries can be read without parsing the entries.</remarks>
    public static void WriteResponse(string requestId, int remaining, IReadOnlyList<EntryText> entries, JsonBuffer to, bool includesHeads = false)
    {
        WritePrefix(EntriesMessage.Response, requestId, remaining, to);
        WritePayloads(entries, WriteStructure(entries, null, to, includesHeads), to);
    }

    /// <summary>Writes a batch of headers, which are given newest first.</summary>
    public static void WriteHeaders(string requestId, int sequence, IReadOnlyList<NamedHeader> headers, JsonBuffer to)
    {
        WritePrefix(EntriesMessage.Headers, requestId, sequence, to);
        Header[] ascending = [.. headers.Select(h => h.Header).Reverse()];
        WriteStructure([.. ascending.Select(header => new EntryText(header, default))], null, to);
        foreach (var header in ascending) to.AddHash(header.PayloadHash);
    }

    private static void WritePrefix(byte kind, string requestId, int number, JsonBuffer to)
    {
        to.Add(kind);
        to.Add(Convert.FromHexString(requestId));
        Varint.Write(number, to);
    }

    // Writes the predecessors of each entry, and the frontier if there is one.
    // Returns the hashes of the entries that are mentioned but not included in the message.
    private static List<ContentHash> WriteStructure(IReadOnlyList<EntryText> entries, Position? frontier, JsonBuffer to, bool includesHeads = false)
    {
        var numbers = new Dictionary<ContentHash, int>(entries.Count + 1);
        for (int i = 0; i < entries.Count; i++) numbers.Add(entries[i].Name, i);
        // Entries outside this message get the numbers -1, -2, and so on.
        // The compact encoding for chains requires that entry n follows entry n - 1. With this numbering, that also works for entry 0.
        var outside = new List<ContentHash>();
        foreach (var entry in entries) AssignNumbers(entry.Prev);
        if (frontier is not null) AssignNumbers(frontier);
        // No entry of the message has a head as its predecessor, so a head's number can change.
        if (includesHeads) foreach (var head in frontier ?? HeadsOf(entries)) MoveOutside(head);

        Varint.Write(outside.Count, to);
        foreach (var name in outside) to.AddHash(name);
        Varint.Write(entries.Count, to);
        for (int at = 0; at < entries.Count; at++)
        {
            int chained = 0;
            while (at + chained < entries.Count && IsChained(at + chained)) chained++;
            Varint.Write(chained, to);
            at += chained;
            if (at < entries.Count) WriteReferences(entries[at].Prev, at);
        }
        if (frontier is not null) WriteReferences(frontier, entries.Count);
        return outside;

        void AssignNumbers(Position names)
        {
            foreach (var name in names.Hashes) if (numbers.TryAdd(name, ~outside.Count)) outside.Add(name);
        }

        void MoveOutside(ContentHash name)
        {
            if (numbers[name] < 0) return;
            numbers[name] = ~outside.Count;
            outside.Add(name);
        }

        bool IsChained(int at) => entries[at].Prev is { Count: 1 } prev && numbers[prev[0]] == at - 1;

        void WriteReferences(Position names, int before)
        {
            Varint.Write(names.Count, to);
            foreach (var name in names.Hashes) Varint.Write(before - numbers[name], to);
        }
    }

    private static IEnumerable<ContentHash> HeadsOf(IReadOnlyList<EntryText> entries) =>
        entries.Select(entry => entry.Name).Except(entries.SelectMany(entry => entry.Prev));

    private static void WritePayloads(IReadOnlyList<EntryText> entries, List<ContentHash> outside, JsonBuffer to)
    {
        if (entries.Count == 0) return;
        var texts = new TextPacker(outside.Count + entries.Count);
        // Allocate the buffer for all payloads and their marker bytes at once, because growing it in steps would allocate twice as much.
        // A single entry needs only one allocation anyway.
        if (entries.Count > 1) texts.Reserve(entries.Sum(entry => entry.Json.Length + 2));
        foreach (var name in outside) texts.RegisterHash(name);
        foreach (var entry in entries)
        {
            texts.Add(entry.IsRespelled ? (byte[])[EntriesMessage.RespelledMark, .. entry.Json.Span] : entry.Json);
            texts.RegisterHash(entry.Name);
        }
        to.Add(texts.ToArray());
    }
}
