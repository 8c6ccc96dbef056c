using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Packing;

namespace Hhs.Protocols.Wire;

/// <summary>An entry to be sent: its name, what it stands on, and its payload's JSON text.</summary>
internal readonly record struct EntryText(ContentHash Name, Position Prev, ReadOnlyMemory<byte> Json)
{
    /// <summary>Whether the payload is hashed as RFC 8785 spells it, and would have another hash in the former spelling.</summary>
    public bool IsRespelled { get; init; }

    public EntryText(Header header, ReadOnlyMemory<byte> json) : this(header.Hash, header.PrevEntryHashes, json) { }
}

/// <summary>Writer of <see cref="EntriesMessage"/>s.</summary>
internal static class EntriesWriter
{
    /// <summary>Our frontier, and entries that lead to it; of those the peer is to have all that they stand on.</summary>
    public static void News(Position frontier, IReadOnlyList<EntryText> entries, JsonBuffer to)
    {
        to.Add(EntriesMessage.News);
        Texts(entries, Shape(entries, frontier, to), to);
    }

    /// <summary>Whether a request of this id can be answered by entries: ours have 16 hexadecimal digits.</summary>
    public static bool CanAnswer(string requestId) => requestId.Length == 2 * EntriesMessage.RequestIdBytes && requestId.All(char.IsAsciiHexDigitLower);

    /// <summary>Part of the answer to a request for entries.</summary>
    public static void Answer(string requestId, int left, IReadOnlyList<EntryText> entries, JsonBuffer to)
    {
        Open(EntriesMessage.Answer, requestId, left, to);
        Texts(entries, Shape(entries, null, to), to);
    }

    /// <summary>A batch of headers, the last first.</summary>
    public static void Headers(string requestId, int sequence, IReadOnlyList<NamedHeader> headers, JsonBuffer to)
    {
        Open(EntriesMessage.Headers, requestId, sequence, to);
        Header[] ascending = [.. headers.Select(h => h.Header).Reverse()];
        Shape([.. ascending.Select(header => new EntryText(header, default))], null, to);
        foreach (var header in ascending) to.AddHash(header.PayloadHash);
    }

    private static void Open(byte kind, string requestId, int number, JsonBuffer to)
    {
        to.Add(kind);
        to.Add(Convert.FromHexString(requestId));
        Varint.Write(number, to);
    }

    // What the entries stand on; answers the names that are not theirs.
    private static List<ContentHash> Shape(IReadOnlyList<EntryText> entries, Position? frontier, JsonBuffer to)
    {
        var numbers = new Dictionary<ContentHash, int>(entries.Count + 1);
        for (int i = 0; i < entries.Count; i++) numbers.Add(entries[i].Name, i);
        // What is outside is numbered backwards, -1, -2, ..., so that the first entry stands on the number before it, like the rest of a chain.
        var outside = new List<ContentHash>();
        foreach (var entry in entries) Number(entry.Prev);
        if (frontier is not null) Number(frontier);

        Varint.Write(outside.Count, to);
        foreach (var name in outside) to.AddHash(name);
        Varint.Write(entries.Count, to);
        for (int at = 0; at < entries.Count; at++)
        {
            int chained = 0;
            while (at + chained < entries.Count && IsChained(at + chained)) chained++;
            Varint.Write(chained, to);
            at += chained;
            if (at < entries.Count) References(entries[at].Prev, at);
        }
        if (frontier is not null) References(frontier, entries.Count);
        return outside;

        void Number(Position names)
        {
            foreach (var name in names.Hashes) if (numbers.TryAdd(name, ~outside.Count)) outside.Add(name);
        }

        bool IsChained(int at) => entries[at].Prev is { Count: 1 } prev && numbers[prev[0]] == at - 1;

        void References(Position names, int before)
        {
            Varint.Write(names.Count, to);
            foreach (var name in names.Hashes) Varint.Write(before - numbers[name], to);
        }
    }

    private static void Texts(IReadOnlyList<EntryText> entries, List<ContentHash> outside, JsonBuffer to)
    {
        if (entries.Count == 0) return;
        var texts = new TextPacker(outside.Count + entries.Count);
        // With their marks; growing by steps would allocate twice as much. An attachment's piece comes alone, and needs none of it.
        if (entries.Count > 1) texts.Reserve(entries.Sum(entry => entry.Json.Length + 2));
        foreach (var name in outside) texts.Know(name);
        foreach (var entry in entries)
        {
            texts.Add(entry.IsRespelled ? (byte[])[EntriesMessage.RespelledMark, .. entry.Json.Span] : entry.Json);
            texts.Know(entry.Name);
        }
        to.Add(texts.ToArray());
    }
}
