using Hhs.Protocols;

namespace Hhs.Cluster;

/// <summary>The binary formats of the batches between the sessions of one node and the objects of another.</summary>
internal static class BatchFormats
{
    public static readonly MessageFormat FromSessions = MessageFormat.Of<FromSessions>("from-sessions-1", Write, ReadFromSessions);

    public static readonly MessageFormat ToSessions = MessageFormat.Of<ToSessions>("to-sessions-1", Write, ReadToSessions);

    private static void Write(FromSessions batch, BinaryWriter to)
    {
        to.Put(batch.Messages, item =>
        {
            to.Write(item.Peer.Text);
            to.Put(item.Message.Topic);
            to.Write7BitEncodedInt64(item.Message.Route);
            to.Write7BitEncodedInt64(item.Message.Number);
            to.PutWithLength(item.Message.Message);
        });
        to.Put(batch.Leaves, item =>
        {
            to.Write(item.Peer.Text);
            to.Put(item.Leave.Topic);
            to.Write7BitEncodedInt64(item.Leave.Route);
        });
        to.Put(batch.Ended, peer => to.Write(peer.Text));
        to.Put(batch.Drained);
    }

    private static FromSessions ReadFromSessions(BinaryReader from)
    {
        var messages = from.ReadList(() => (ReadPeer(), ReadMessage()));
        var leaves = from.ReadList(() => (ReadPeer(), ReadLeave()));
        return new(messages, leaves, from.ReadList(ReadPeer), from.ReadDrained());

        PeerId ReadPeer() => new(from.ReadString());

        FromPeer ReadMessage() => new(from.ReadHash(), from.Read7BitEncodedInt64(), from.Read7BitEncodedInt64(), from.ReadWithLength());

        Leave ReadLeave() => new(from.ReadHash(), from.Read7BitEncodedInt64());
    }

    private static void Write(ToSessions batch, BinaryWriter to)
    {
        to.Put(batch.Processed, processed =>
        {
            to.Write7BitEncodedInt64(processed.Route);
            to.Write7BitEncodedInt64(processed.Number);
        });
        to.Put(batch.Messages, bundle =>
        {
            to.PutWithLength(bundle.Message);
            to.Put(bundle.To);
        });
    }

    private static ToSessions ReadToSessions(BinaryReader from) => new(
        from.ReadList(() => new Processed(from.Read7BitEncodedInt64(), from.Read7BitEncodedInt64())),
        from.ReadList(() => new ToPeers(from.ReadWithLength(), from.ReadReceivers())));
}
