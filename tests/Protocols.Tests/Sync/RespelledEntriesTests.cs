using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Entries whose payloads are hashed as RFC 8785 spells them.</summary>
public sealed class RespelledEntriesTests
{
    private static readonly Literal
        Long = new Literal.Array([.. Enumerable.Range(0, 12).Select(i => (Literal)i)]),
        Swapped = new Literal.Array([.. new[] { 0, 1, 4, 5, 6, 7, 8, 9, 10, 11, 2, 3 }.Select(i => (Literal)i)]);

    private static MemoryReplica Copy(params Literal[] elements)
    {
        var copy = MemoryReplica.Fresh(Spelling.Rfc8785);
        foreach (var element in elements) copy.Write(element);
        return copy;
    }

    private static byte[] News(MemoryReplica copy, Literal? instead = null)
    {
        var buffer = new JsonBuffer();
        var entries = new List<EntryText>();
        foreach (var name in copy.Entries.Skip(1))
        {
            Assert.True(copy.TryGetHeader(name, out var header) && copy.TryReadPayload(name, out _));
            copy.TryReadPayload(name, out var json);
            entries.Add(instead is null ? new(header, json) { IsRespelled = true } : new(header, JsonText.Write(instead)));
        }
        EntriesWriter.WriteAnnouncement(copy.Frontier, entries, buffer);
        return buffer.Written.ToArray();
    }

    [Fact]
    public void Entries_hashed_by_RFC_8785_sync_between_nodes()
    {
        var from = new Host(Copy("one\ntwo", Long, "plain"));
        var peer = from.Join("to", takesEntries: true);
        from.Hear(peer, new SyncMessage.HeaderRequest("0123456789abcdef", from.Replica.Id, from.Replica.Frontier, [from.Replica.Id],
            MaxHeaders: 100, AutoPayload: true) { Packed = true });
        var entries = new List<Entry>();
        foreach (var message in from.SentEntries(peer).Where(message => message.RequestId is not null))
        {
            Assert.True(message.TryRead(out var read, out _, out var why), why.ToString());
            entries.AddRange(read.Select(one => one.Entry));
        }
        Assert.Equal(from.Replica.Entries.Skip(1), entries.Select(entry => entry.Hash));

        var to = new Host(Copy());
        to.Hear(to.Join("from", takesEntries: true), News(Copy("one\ntwo", Long)));
        Assert.Equal(from.Replica.Entries.Take(3), to.Replica.Entries);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_different_payload_with_the_same_hash_is_refused_and_the_right_one_is_fetched_from_another_peer(bool packed)
    {
        var copy = Copy(Long);
        var host = new Host(Copy());
        var liar = host.Join("liar", takesEntries: packed);
        if (packed) host.Hear(liar, News(copy, instead: Swapped));
        else
        {
            host.Hear(liar, copy.Frontier());
            string request = host.Sent<SyncMessage.HeaderRequest>(liar).RequestId;
            host.ServeHeaders(liar, copy, request, auto: true);
            host.Hear(liar, new SyncMessage.PayloadResponseMeta(request, 1));
            host.Hear(liar, new SyncMessage.PayloadMsg(request, 0, copy.Frontier[0], Swapped));
        }
        Assert.Equal(1, host.Replica.Count);
        Assert.Equal((0, RejectCode.OtherVersion), (host.ChargeOf(liar), Assert.Single(host.Notes).Code));

        var honest = host.Join("honest");
        host.Hear(honest, copy.Frontier());
        host.Answer(honest, copy);
        host.Pass(TimeSpan.FromMinutes(1));
        host.Answer(honest, copy);
        Assert.Equal(Long, Assert.Single(host.Offered).Payload);
        Assert.Equal(copy.Entries, host.Replica.Entries);
    }

    [Fact]
    public void A_native_object_refuses_and_penalizes_entries_hashed_by_RFC_8785()
    {
        var host = new Host();
        var liar = host.Join("liar", takesEntries: true);
        host.Hear(liar, News(Copy("one\ntwo")));
        Assert.Equal((1, Penalties.HashMismatch), (host.Replica.Count, host.ChargeOf(liar)));
    }

    [Fact]
    public void A_fetched_create_payload_is_accepted_in_either_canonical_form()
    {
        var payload = Literal.Map.Of(("type", "x"), ("of", Long), ("seed", "a\nb"));
        foreach (var spelling in new[] { Spelling.D3c0937, Spelling.Rfc8785 })
        {
            var create = Entry.Make(payload, Position.Empty, spelling);
            var fetch = new InitFetch(create.Hash, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));
            var peer = new PeerId("peer");
            fetch.Advance(new SyncInput.PeerJoined(peer, PeerKind.Native, TimeSpan.Zero));
            var buffer = new JsonBuffer();
            new SyncMessage.InitResponse(create.Hash, payload).Write(buffer);
            var found = fetch.Advance(new SyncInput.MessageArrived(peer, buffer.Written.ToArray(), TimeSpan.Zero)).OfType<SyncEffect.Found>();
            Assert.Equal(create.Header.PayloadHash, Assert.Single(found).Create.Header.PayloadHash);
        }
    }
}
