using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests;

/// <summary>What is in the messages between two nodes.</summary>
internal static class Traffic
{
    /// <summary>The frontier and the entries of a packed message; null if it is another one.</summary>
    public static (EntriesMessage Message, Position Frontier, List<(Entry Entry, int Bytes)> Entries)? Packed(ReadOnlyMemory<byte> message) =>
        EntriesMessage.TryOpen(message, out var opened, out _) && opened.Kind != EntriesMessage.Headers && opened.TryRead(out var entries, out var frontier, out _) ? (opened, frontier, entries) : null;

    /// <summary>How many payloads the message brings.</summary>
    public static int PayloadsIn(ReadOnlyMemory<byte> message) =>
        message.Span.StartsWith("{\"type\":\"payload-msg\""u8) ? 1 : Packed(message)?.Entries.Count ?? 0;

    /// <summary>Whether it tells of the sender's frontier, and brings nothing.</summary>
    public static bool IsFrontier(ReadOnlyMemory<byte> message) =>
        message.Span.StartsWith("{\"type\":\"new-frontier\""u8) || (EntriesMessage.IsAnnouncement(message.Span) && Packed(message) is (_, _, { Count: 0 }));

    /// <summary>The message with other payloads, so that all its entries are others.</summary>
    public static byte[] WithPayloads(ReadOnlyMemory<byte> message, Func<Literal, Literal> change)
    {
        var (opened, frontier, entries) = Packed(message)!.Value;
        EntryText[] changed = [.. entries.Select(e => new EntryText(e.Entry.Header, JsonText.Write(change(e.Entry.Payload))))];
        var buffer = new JsonBuffer();
        if (opened.RequestId is { } id) EntriesWriter.WriteResponse(id, opened.Number, changed, buffer);
        else EntriesWriter.WriteAnnouncement(frontier, changed, buffer);
        return buffer.Written.ToArray();
    }

    /// <summary>The same in messages of one payload each.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> OneByOne(ReadOnlyMemory<byte> message)
    {
        if (Packed(message) is not var (opened, _, entries) || opened.RequestId is not { } id) return [message];
        var singles = new List<ReadOnlyMemory<byte>>();
        for (int i = 0; i < entries.Count; i++)
        {
            var buffer = new JsonBuffer();
            EntriesWriter.WriteResponse(id, opened.Number + entries.Count - 1 - i, [new(entries[i].Entry.Header, JsonText.Write(entries[i].Entry.Payload))], buffer);
            singles.Add(buffer.Written.ToArray());
        }
        return singles;
    }

    /// <summary>A line for a trace.</summary>
    public static string Describe(ReadOnlyMemory<byte> message) => Packed(message) is var (opened, frontier, entries)
        ? $"{(opened.RequestId is { } id ? $"answer {id}, {opened.Number} left" : $"news {frontier}")}, {entries.Count} entries {string.Join(' ', entries.Take(3).Select(e => e.Entry.Hash.Short))}"
        : Encoding.UTF8.GetString(message.Span[..Math.Min(message.Length, 60)]);
}
