using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.Wire;

public class EntriesMessageTests
{
    [Fact]
    public void Random_entry_graphs_keep_their_hashes_in_a_round_trip_through_compressed_sync_messages()
    {
        var random = new Random(7);
        for (int run = 0; run < 200; run++)
        {
            var replica = MemoryReplica.Fresh();
            for (int i = random.Next(1, 60); i > 0; i--)
            {
                ContentHash[] prev = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => replica.HeaderAt(Math.Max(0, replica.Count - 1 - random.Next(5))).Hash)];
                replica.Write($"{i} of {run}", random.Next(3) == 0 ? Position.Of(prev) : null);
            }
            int from = random.Next(replica.Count);
            var sent = TextsOf(replica, from);
            var (message, entries, frontier) = Read(News(replica.Frontier, sent));
            Assert.Null(message.RequestId);
            Assert.Equal(replica.Frontier, frontier);
            Assert.Equal(sent.Select(e => e.Name), entries.Select(e => e.Hash));
            (message, entries, _) = Read(Answer("0123456789abcdef", 5, sent));
            Assert.Equal(("0123456789abcdef", 5), (message.RequestId, message.Number));
            Assert.Equal(sent.Select(e => e.Name), entries.Select(e => e.Hash));

            var heads = Position.Of([.. sent.Select(e => e.Name).Except(sent.SelectMany(e => e.Prev))]);
            byte[] withHeads = Answer("0123456789abcdef", 5, sent, includesHeads: true);
            Assert.Equal(sent.Select(e => e.Name), Read(withHeads).Entries.Select(e => e.Hash));
            Assert.Equal(heads, Position.Of([.. Read(withHeads).Message.ReadOwnHeads()]));
            Assert.Equal(heads, Position.Of([.. message.ReadOwnHeads()]));

            var walked = sent.Reverse().Select(e => replica.HeaderAt(replica.TryIndex(e.Name, out int index) ? index : -1)).Select(h => new NamedHeader(h.Hash, h)).ToArray();
            var buffer = new JsonBuffer();
            EntriesWriter.WriteHeaders("0123456789abcdef", 2, walked, buffer);
            Assert.True(EntriesMessage.TryOpen(buffer.Written.ToArray(), out var batch, out _));
            Assert.True(batch.TryReadHeaders(out var headers, out _));
            Assert.Equal(walked.Select(h => (h.Hash, h.Header.PayloadHash)), headers.Select(h => (h.Hash, h.Header.PayloadHash)));
        }
    }

    [Fact]
    public void The_first_entry_of_an_object_round_trips_through_a_compressed_sync_message()
    {
        var replica = MemoryReplica.Fresh();
        Assert.Equal(replica.Id, Assert.Single(Read(Answer("0123456789abcdef", 0, TextsOf(replica, 0))).Entries).Hash);
    }

    [Fact]
    public void Compressed_entry_messages_have_the_documented_byte_format()
    {
        var replica = MemoryReplica.Fresh();
        var entry = replica.Write("x");
        byte[] bytes = News([entry.Hash], TextsOf(replica, 1));
        // news; one hash from outside, which the one entry stands on; the frontier is one entry, the last
        Assert.Equal((byte[])[1, 1, .. replica.Id.ToBytes(), 1, 1, 1, 1], bytes[..38]);
        Assert.Equal((byte[])[1, 1, .. replica.Id.ToBytes(), 0, 1, 1], News([replica.Id], []));
        Assert.Equal((byte[])[2, 0x01, 0x23, 0x45, 0x67, 0x89, 0xab, 0xcd, 0xef, 0xac, 0x02, 0, 0], Answer("0123456789abcdef", 300, []));
    }

    [Fact]
    public void Small_consecutive_entries_compress_to_at_most_20_bytes_each()
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i < 1_000; i++) replica.Write($"element number {i}, about as long as a short chat message");
        Assert.InRange(News(replica.Frontier, TextsOf(replica, 1)).Length / 1_000, 1, 20);
    }

    [Fact]
    public void Parsing_refuses_compressed_sync_messages_with_inconsistent_counts_or_excessive_sizes()
    {
        Refused(RejectCode.Malformed, [1, 0xff, 0xff, 0xff, 0xff, 0x07]);   // two thousand million hashes
        Refused(RejectCode.OverLimit, [1, 0, 0x81, 0x20]);   // 4,097 entries
        Refused(RejectCode.Malformed, [1, 0, 1, 1, 0]);   // the first stands on one before it, and there is none
        Refused(RejectCode.Malformed, [1, 0, 0, 1, 1]);   // a tip that is nowhere
        Refused(RejectCode.Malformed, [1, 0, 0, 0, 9]);   // more after the end
        Refused(RejectCode.Malformed, [2, 1, 2, 3]);
        Refused(RejectCode.OverLimit, new byte[WireLimits.MessageBytesMax + 1]);
        // three million spaces in a few thousand bytes
        Refused(RejectCode.OverLimit, Answer("0123456789abcdef", 0, [new(MemoryReplica.CreateHeader, new byte[3 << 20].Select(_ => (byte)' ').ToArray())]));
    }

    private static void Refused(RejectCode code, byte[] bytes)
    {
        Assert.False(EntriesMessage.TryOpen(bytes, out var message, out var why) && message.TryRead(out _, out _, out why));
        Assert.Equal(code, why.Code);
    }

    private static (EntriesMessage Message, List<Entry> Entries, Position Frontier) Read(byte[] bytes)
    {
        Assert.True(EntriesMessage.TryOpen(bytes, out var message, out var why), why.ToString());
        Assert.True(message.TryRead(out var entries, out var frontier, out why), why.ToString());
        return (message, [.. entries.Select(e => e.Entry)], frontier);
    }

    internal static EntryText[] TextsOf(MemoryReplica replica, int from) =>
        [.. replica.Entries.Skip(from).Select(hash => replica.TryGetHeader(hash, out var header) && replica.TryReadPayload(hash, out var json) ? new EntryText(header, json) : default)];

    internal static byte[] News(Position frontier, EntryText[] entries)
    {
        var buffer = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(frontier, entries, buffer);
        return buffer.Written.ToArray();
    }

    internal static byte[] Answer(string requestId, int left, EntryText[] entries, bool includesHeads = false)
    {
        var buffer = new JsonBuffer();
        EntriesWriter.WriteResponse(requestId, left, entries, buffer, includesHeads);
        return buffer.Written.ToArray();
    }
}
